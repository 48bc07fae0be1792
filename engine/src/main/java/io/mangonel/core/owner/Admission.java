package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.space.StoreSpace;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Bounds the number of running jobs. A user may have lower bounds. When a job ends, the user with
 * the fewest running jobs goes next, and that user's session with the fewest starts its oldest
 * waiting one. Small jobs never wait and do not count.
 */
final class Admission {
  /** A job in line. */
  private record Place(long order, JobId job, String user, long runningMax)
      implements Comparable<Place> {
    private static final Comparator<Place> ORDER =
        Comparator.comparingLong(Place::order).thenComparing(Place::job);

    @Override
    public int compareTo(Place other) {
      return ORDER.compare(this, other);
    }
  }

  private final OwnerLimits limits;
  private final StoreSpace space = new StoreSpace();
  private final Map<JobId, String> running = new TreeMap<>(); // It holds the session of each job.
  private final Map<String, Integer> runningOf = new TreeMap<>();
  private final NavigableMap<String, TreeSet<Place>> waitingOf = new TreeMap<>();
  private final Map<JobId, Place> waiting = new TreeMap<>();
  private final Map<String, Integer> runningOfUser = new TreeMap<>();

  Admission(OwnerLimits limits) {
    this.limits = limits;
  }

  /** Returns how full the store is. A store that is short of space takes no new jobs. */
  StoreSpace space() {
    return space;
  }

  private static String asker(JobRequest request) {
    return request.principal() + '\0' + request.session();
  }

  /** Lets a planned job run or wait. A job that has already begun goes on. */
  void enter(Job job, boolean begun) {
    if (job.small || running.containsKey(job.id) || waiting.containsKey(job.id)) {
      return;
    }
    var place =
        new Place(
            job.order, job.id, job.request.principal(), job.request.limit(JobRequest.RUNNING_JOBS));
    if (begun || hasRoom(job.request)) {
      run(place, asker(job.request));
    } else {
      waiting.put(job.id, place);
      waitingOf.computeIfAbsent(asker(job.request), _ -> new TreeSet<>()).add(place);
    }
  }

  /**
   * Gives a user's waiting jobs the limit of a new one, if that is higher, so that it does not
   * overtake them. Returns the jobs that may run then.
   */
  List<JobId> raiseLimit(JobRequest newest) {
    String user = newest.principal();
    long runningMax = newest.limit(JobRequest.RUNNING_JOBS);
    boolean any = false;
    for (TreeSet<Place> places : waitingOf.subMap(user + '\0', user + '\1').values()) {
      if (places.first().runningMax < runningMax) {
        List<Place> raised =
            places.stream()
                .map(old ->
                    new Place(old.order, old.job, user, Math.max(old.runningMax, runningMax)))
                .toList();
        places.clear();
        places.addAll(raised);
        any = true;
      }
    }
    List<JobId> started = new ArrayList<>();
    while (any && hasRoom(user, runningMax)) {
      Optional<JobId> next = next();
      if (next.isEmpty()) {
        break;
      }
      started.add(next.get());
    }
    return started;
  }

  /**
   * A job keeps its place while it is planned again, so a job for that plan could wait for ever.
   */
  private boolean hasRoom(JobRequest request) {
    return request.settings().containsKey(JobRequest.FOR_NEW_PLAN)
        || hasRoom(request.principal(), request.limit(JobRequest.RUNNING_JOBS));
  }

  private boolean hasRoom(String user, long runningMax) {
    return running.size() < limits.runningJobsMax()
        && runningOfUser.getOrDefault(user, 0) < runningMax;
  }

  private void run(Place place, String asker) {
    running.put(place.job, asker);
    runningOfUser.merge(place.user, 1, Integer::sum);
    runningOf.merge(asker, 1, Integer::sum);
  }

  /** Returns whether the job would not have to wait in line if it were not small. */
  boolean letsRun(Job job) {
    return running.containsKey(job.id) || hasRoom(job.request);
  }

  boolean waits(JobId job) {
    return waiting.containsKey(job);
  }

  /** Returns why another job that is not small would find no place in line. */
  Optional<String> refusal(JobRequest request) {
    String user = request.principal();
    if (hasRoom(request)) {
      return Optional.empty();
    }
    long own = waiting.values().stream().filter(place -> place.user.equals(user)).count();
    if (own >= request.limit(JobRequest.QUEUED_JOBS)) {
      return Optional.of(
          "you have reached your limits: %d of your jobs run and %d wait (see SHOW LIMITS); try again later"
              .formatted(runningOfUser.getOrDefault(user, 0), own));
    }
    // A line that others have filled still has one place for each user.
    boolean first = request.hasLogin() && own == 0 && !waiting.isEmpty();
    return first || waiting.size() < limits.queuedJobsMax()
        ? Optional.empty()
        : Optional.of(
            "the scheduler is full: %d jobs run and %d wait (--running-jobs, --queued-jobs); try again later"
                .formatted(running.size(), waiting.size()));
  }

  /** Removes an ended or discarded job. Returns the job that may run in its place. */
  Optional<JobId> leave(Job job) {
    Place place = waiting.remove(job.id);
    if (place != null) {
      remove(place, asker(job.request));
    }
    String asker = running.remove(job.id);
    if (asker != null) {
      runningOf.computeIfPresent(asker, (_, count) -> count == 1 ? null : count - 1);
      runningOfUser.computeIfPresent(
          job.request.principal(), (_, count) -> count == 1 ? null : count - 1);
    }
    return running.size() < limits.runningJobsMax() ? next() : Optional.empty();
  }

  private void remove(Place place, String asker) {
    TreeSet<Place> places = waitingOf.get(asker);
    if (places != null) {
      places.remove(place);
      if (places.isEmpty()) {
        waitingOf.remove(asker);
      }
    }
  }

  private Optional<JobId> next() {
    Comparator<Map.Entry<String, TreeSet<Place>>> fewestRunning =
        Comparator.comparingInt(
            entry -> runningOfUser.getOrDefault(entry.getValue().first().user, 0));
    var first =
        waitingOf.entrySet().stream()
            .filter(entry ->
                hasRoom(entry.getValue().first().user, entry.getValue().first().runningMax))
            .min(
                fewestRunning
                    .thenComparingInt(entry -> runningOf.getOrDefault(entry.getKey(), 0))
                    .thenComparing(entry -> entry.getValue().first()));
    if (first.isEmpty()) {
      return Optional.empty();
    }
    Place place = first.get().getValue().first();
    waiting.remove(place.job);
    String asker = first.get().getKey();
    remove(place, asker);
    run(place, asker);
    return Optional.of(place.job);
  }

  void encode(RecordWriter out) {
    out.list(running.keySet(), (o, job) -> o.text(job.value()));
    out.list(waiting.keySet(), (o, job) -> o.text(job.value()));
    space.encode(out);
  }
}
