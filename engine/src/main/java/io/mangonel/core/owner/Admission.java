package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.StageSpec;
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
import java.util.stream.Stream;

/**
 * Bounds the number of running jobs, and the files of their shuffles. A user may have lower bounds.
 * When a job ends, the user with the fewest running jobs goes next, and that user's session with
 * the fewest starts its oldest waiting one. Of the wide jobs, only the one whose user has the
 * fewest files competes. Small jobs never wait and do not count.
 */
final class Admission {
  /** What a job in line waits for. */
  enum Wait {
    NOTHING,
    PLACE,
    SHUFFLE_ROOM
  }

  /**
   * A job that runs or is in line.
   *
   * @param files what it takes of the {@link ShuffleRoom} while it runs
   */
  private record Place(long order, JobId job, JobRequest request, long runningMax, long files)
      implements Comparable<Place> {
    private static final Comparator<Place> ORDER =
        Comparator.comparingLong(Place::order).thenComparing(Place::job);

    String user() {
      return request.principal();
    }

    String asker() {
      return user() + '\0' + request.session();
    }

    /** A session's wide jobs have a line of their own, so that they hold up no narrow one. */
    String line() {
      return asker() + (files > 0 ? "\0wide" : "\0narrow");
    }

    Place withLimitOfAtLeast(long other) {
      return new Place(order, job, request, Math.max(runningMax, other), files);
    }

    @Override
    public int compareTo(Place other) {
      return ORDER.compare(this, other);
    }
  }

  private final OwnerLimits limits;
  private final StoreSpace space = new StoreSpace();
  private final ShuffleRoom shuffles;
  private final Map<JobId, Place> running = new TreeMap<>();
  private final Map<String, Integer> runningOf = new TreeMap<>();
  private final Map<String, Integer> runningOfUser = new TreeMap<>();
  private final Map<String, Integer> wideRunningOf = new TreeMap<>();
  private final Map<JobId, Place> waiting = new TreeMap<>();
  private final NavigableMap<String, TreeSet<Place>> lines = new TreeMap<>();

  Admission(OwnerLimits limits) {
    this.limits = limits;
    this.shuffles = new ShuffleRoom(limits, space);
  }

  /** Returns how full the store is. A store that is short of space takes no new jobs. */
  StoreSpace space() {
    return space;
  }

  /** Notes the store's size. Returns the jobs that may run because it has more room. */
  List<JobId> measured(Event.StoreMeasured store) {
    space.measured(store.usedBytes(), store.quotaBytes(), store.takesNothing());
    return startWaiting();
  }

  /**
   * Lets a job run with this plan, or wait. A job that has already begun goes on. One with a new
   * plan keeps its place, unless that plan is wider and finds no room.
   *
   * @return the jobs that may run in what its former plan took
   */
  List<JobId> enter(Job job, List<StageSpec> stages, boolean begun) {
    boolean ran = running.containsKey(job.id);
    Optional<Place> former = remove(job.id);
    if (former.isEmpty() && job.small) {
      return List.of();
    }
    long runningMax = former.map(Place::runningMax).orElseGet(() -> runningMax(job.request));
    var place = new Place(job.order, job.id, job.request, runningMax, shuffles.weigh(stages));
    boolean stays =
        ran && (place.files <= former.orElseThrow().files || shuffles.isOpenTo(job.request));
    if (begun || stays || hasRoom(place)) {
      run(place);
    } else {
      await(place);
    }
    return former.isEmpty() ? List.of() : startWaiting();
  }

  /**
   * Gives a user's waiting jobs the limit of a new one, if that is higher, so that it does not
   * overtake them. Returns the jobs that may run then.
   */
  List<JobId> raiseLimit(JobRequest newest) {
    String user = newest.principal();
    long runningMax = runningMax(newest);
    var lower = new ArrayList<Place>();
    for (TreeSet<Place> places : lines.subMap(user + '\0', user + '\1').values()) {
      if (places.first().runningMax < runningMax) {
        lower.addAll(places);
      }
    }
    for (Place place : lower) {
      remove(place.job);
      await(place.withLimitOfAtLeast(runningMax));
    }
    return lower.isEmpty() ? List.of() : startWaiting();
  }

  private static long runningMax(JobRequest request) {
    return request.limit(JobRequest.RUNNING_JOBS);
  }

  private boolean hasRoom(Place place) {
    return hasRoom(place.request, place.runningMax, place.files);
  }

  /**
   * A job keeps its place while it is planned again, so a job for that plan could wait for ever.
   */
  private boolean hasRoom(JobRequest request, long runningMax, long files) {
    return request.settings().containsKey(JobRequest.FOR_NEW_PLAN)
        || (running.size() < limits.runningJobsMax()
            && runningOfUser.getOrDefault(request.principal(), 0) < runningMax
            && (files == 0 || shuffles.isOpenTo(request)));
  }

  private void run(Place place) {
    running.put(place.job, place);
    runningOfUser.merge(place.user(), 1, Integer::sum);
    runningOf.merge(place.asker(), 1, Integer::sum);
    if (place.files > 0) {
      wideRunningOf.merge(place.asker(), 1, Integer::sum);
      shuffles.add(place.user(), place.files);
    }
  }

  private void await(Place place) {
    waiting.put(place.job, place);
    lines.computeIfAbsent(place.line(), _ -> new TreeSet<>()).add(place);
  }

  /** Returns whether a job that is in no line would not have to wait with these stages. */
  boolean letsRun(Job job, List<StageSpec> stages) {
    long files = shuffles.weigh(stages);
    return running.containsKey(job.id)
        ? files == 0 || shuffles.isOpenTo(job.request)
        : hasRoom(job.request, runningMax(job.request), files);
  }

  boolean waits(JobId job) {
    return waiting.containsKey(job);
  }

  Wait waitOf(JobId job) {
    Place place = waiting.get(job);
    if (place == null) {
      return Wait.NOTHING;
    }
    return place.files > 0 && !shuffles.isOpenTo(place.request) ? Wait.SHUFFLE_ROOM : Wait.PLACE;
  }

  /** Returns why another job that is not small would find no place in line. */
  Optional<String> refusal(JobRequest request, List<StageSpec> stages) {
    String user = request.principal();
    if (hasRoom(request, runningMax(request), shuffles.weigh(stages))) {
      return Optional.empty();
    }
    long own = waiting.values().stream().filter(place -> place.user().equals(user)).count();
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

  /** Removes an ended or discarded job. Returns the jobs that may run in its place. */
  List<JobId> leave(Job job) {
    return remove(job.id).isPresent() ? startWaiting() : List.of();
  }

  private Optional<Place> remove(JobId job) {
    Place waited = waiting.remove(job);
    if (waited != null) {
      lines.computeIfPresent(
          waited.line(),
          (_, places) -> {
            places.remove(waited);
            return places.isEmpty() ? null : places;
          });
      return Optional.of(waited);
    }
    Place ran = running.remove(job);
    if (ran != null) {
      runningOf.computeIfPresent(ran.asker(), (_, count) -> count == 1 ? null : count - 1);
      runningOfUser.computeIfPresent(ran.user(), (_, count) -> count == 1 ? null : count - 1);
      if (ran.files > 0) {
        wideRunningOf.computeIfPresent(ran.asker(), (_, count) -> count == 1 ? null : count - 1);
        shuffles.add(ran.user(), -ran.files);
      }
    }
    return Optional.ofNullable(ran);
  }

  /** Starts jobs until no line's first has room, and returns them. */
  private List<JobId> startWaiting() {
    var started = new ArrayList<JobId>();
    for (Optional<Place> next = next(); next.isPresent(); next = next()) {
      remove(next.get().job);
      run(next.get());
      started.add(next.get().job);
    }
    return started;
  }

  private Optional<Place> next() {
    if (lines.isEmpty() || running.size() >= limits.runningJobsMax()) {
      return Optional.empty();
    }
    List<Place> able = lines.values().stream().map(TreeSet::first).filter(this::hasRoom).toList();
    // Wide jobs take turns among themselves, or a user with one narrow job would always be last.
    Optional<Place> wide =
        able.stream()
            .filter(place -> place.files > 0)
            .min(
                Comparator.<Place>comparingLong(place -> shuffles.filesOf(place.user()))
                    .thenComparingInt(place -> wideRunningOf.getOrDefault(place.asker(), 0))
                    .thenComparing(Comparator.naturalOrder()));
    return Stream.concat(able.stream().filter(place -> place.files == 0), wide.stream())
        .min(
            Comparator.<Place>comparingInt(place -> runningOfUser.getOrDefault(place.user(), 0))
                .thenComparingInt(place -> runningOf.getOrDefault(place.asker(), 0))
                .thenComparing(Comparator.naturalOrder()));
  }

  void encode(RecordWriter out) {
    out.list(running.values(), (o, place) -> o.text(place.job.value()).number(place.files));
    out.list(waiting.values(), (o, place) -> o.text(place.job.value()).number(place.files));
    space.encode(out);
  }
}
