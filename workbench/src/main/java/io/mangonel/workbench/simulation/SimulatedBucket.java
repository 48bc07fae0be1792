package io.mangonel.workbench.simulation;

import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.upload.Publication;
import io.mangonel.core.upload.Publication.Fate;
import io.mangonel.core.upload.Publication.Others;
import io.mangonel.core.upload.Publication.Step;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The part of an object store that one job writes to. The product's {@link Publication} runs on it
 * one request at a time, and rule T17 is checked throughout.
 */
final class SimulatedBucket {
  private static final String OLD = "old";
  private static final String LATER = "later";
  private static final int STRAGGLER_PAUSE_MAX_MS = 1_500;
  private static final long PATIENCE_MS = 75_000;

  private final World world;
  private final Random random;
  private final JobId job;
  private final Others others;
  private final boolean hasRows;

  /** Who wrote each object: an attempt of the job, or somebody before or after it. */
  private final SortedMap<String, String> objects = new TreeMap<>();

  private final Set<TaskAttemptId> notes = new TreeSet<>();
  private final Set<TaskAttemptId> open = new TreeSet<>();
  private final Set<TaskAttemptId> completed = new TreeSet<>();

  /**
   * For how many further looks a completion shows no object. The last one shows no upload either.
   */
  private final SortedMap<TaskAttemptId, Integer> underWay = new TreeMap<>();

  private Set<TaskAttemptId> notedWinners = Set.of();
  private boolean marked;
  private boolean notedEnd;
  private boolean tampered;
  private boolean ended;

  /**
   * @param random a source of its own, so that the store does not change the run of a seed
   */
  SimulatedBucket(World world, Random random, JobId job) {
    this.world = world;
    this.random = random;
    this.job = job;
    this.others = List.of(Others.values()).get(random.nextInt(Others.values().length));
    this.hasRows = random.nextInt(4) > 0;
    if (others != Others.REFUSE) {
      objects.put(OLD + 1, OLD);
      objects.put(OLD + 2, OLD);
    }
  }

  private static String url(TaskAttemptId writer) {
    return "part" + writer.partition();
  }

  /** An attempt that writes begins its upload. */
  void begin(TaskAttemptId writer) {
    notes.add(writer);
    if (hasRows) {
      open.add(writer);
    }
  }

  /** An executor cleans up after an attempt that failed. */
  void discard(TaskAttemptId writer) {
    open.remove(writer);
    notes.remove(writer);
  }

  /** An executor cleans up after the job. */
  void discardAll() {
    discardAll(() -> {});
  }

  /**
   * @param meanwhile what happens between the clean-up's requests
   */
  private void discardAll(Runnable meanwhile) {
    notedEnd = true;
    meanwhile.run();
    if (!Publication.mayDiscard(
        !notedWinners.isEmpty(), notedWinners.stream().anyMatch(open::contains))) {
      return;
    }
    meanwhile.run();
    notedWinners = Set.of();
    open.clear();
    notes.clear();
    marked = false;
    notedEnd = false;
  }

  /** The job's end is durable. If it succeeded, its client goes on to write to the same place. */
  void ended(boolean succeeded) {
    if (succeeded && !ended) {
      check(!hasRows || !completed.isEmpty(), "succeeded without objects");
      objects.put(LATER, LATER);
    }
    ended = true;
  }

  /**
   * Starts an attempt that publishes. Its process makes requests at random moments of its duration.
   * A twin stands for an attempt that was given up for dead and goes on slowly.
   */
  Attempt publish(TaskLaunch launch, SimulatedProcess process, int durationMs) {
    var attempt = new Attempt(launch);
    for (int i = random.nextInt(12); i > 0; i--) {
      process.later(random.nextInt(durationMs), attempt::advance);
    }
    straggle(new Attempt(launch));
    new SimulatedBucket(world, random, job).publishBesideStranger(launch);
    new SimulatedBucket(world, random, job).publishUntilGivenUp(launch);
    return attempt;
  }

  /**
   * A stranger interferes at a random moment. That fails the job, so it happens in a spare bucket.
   */
  private void publishBesideStranger(TaskLaunch launch) {
    launch.inputs().forEach(input -> begin(input.producer()));
    var attempt = new Attempt(launch);
    for (int i = random.nextInt(12); i > 0; i--) {
      attempt.advance();
    }
    attempt.tamper();
    check(attempt.finish() != tampered, "did not notice a stranger");
  }

  /**
   * The store fails every attempt from a random moment on, and the job is cleaned up afterwards.
   * Then the attempt goes on, or a twin begins after another job has written to the same place.
   */
  private void publishUntilGivenUp(TaskLaunch launch) {
    launch.inputs().forEach(input -> begin(input.producer()));
    Set<String> old = Set.copyOf(objects.keySet());
    var attempt = new Attempt(launch);
    for (int i = random.nextInt(24); i > 0; i--) {
      attempt.advance();
    }
    ended(false);
    // An attempt may also stand still until the note of the end is gone again.
    int stepsMax = random.nextInt(3) == 0 ? 12 : 1;
    discardAll(() -> {
      for (int i = random.nextInt(stepsMax); i > 0; i--) {
        attempt.advance();
      }
    });
    if (random.nextBoolean()) {
      attempt.finish();
    } else if (others == Others.DELETE) {
      objects.put(LATER, LATER);
      new Attempt(launch).finish();
    }
    check(
        objects.keySet().containsAll(old)
            || open.size() + completed.size() == attempt.winners.size(),
        "has lost both the old rows and the new");
  }

  private void straggle(Attempt attempt) {
    world.after(
        random.nextInt(random.nextBoolean() ? STRAGGLER_PAUSE_MAX_MS : 20),
        () -> {
          if (attempt.advance()) {
            straggle(attempt);
          }
        });
  }

  private void check(boolean holds, String what) {
    Oracle.check(holds, "T17: " + job + " " + what);
  }

  /** One attempt to publish. */
  final class Attempt {
    private final SortedMap<String, TaskAttemptId> winners = new TreeMap<>();
    private final TaskAttemptId firstWinner;
    private final Publication publication;
    private final Deque<Runnable> requests = new ArrayDeque<>();
    private boolean confirmed;
    private boolean done;
    private long pausedMs;

    private Attempt(TaskLaunch launch) {
      firstWinner = launch.inputs().getFirst().producer();
      if (hasRows) {
        launch.inputs().forEach(input -> winners.put(url(input.producer()), input.producer()));
      }
      publication = new Publication(List.copyOf(winners.keySet()), others, PATIENCE_MS);
      plan(publication.first());
    }

    /** Makes the remaining requests, and returns whether all objects are published. */
    boolean finish() {
      while (!requests.isEmpty()) {
        advance();
      }
      return done;
    }

    /** A stranger aborts an upload, and may write its object. */
    private void tamper() {
      winners.values().stream()
          .filter(open::contains)
          .findFirst()
          .ifPresent(writer -> {
            tampered = true;
            open.remove(writer);
            if (random.nextBoolean()) {
              objects.put(url(writer), LATER);
            }
          });
    }

    /** Makes one request, after which another cluster sweeps as if days had passed. */
    private boolean advance() {
      Runnable request = requests.poll();
      if (request != null) {
        request.run();
        if (Publication.isAbandoned(Publication.ABANDONED_MS, marked)) {
          discardAll();
        }
      }
      return request != null;
    }

    private void plan(Step step) {
      world.say("publication of " + job + ": " + step);
      switch (step) {
        case Publication.Mark _ ->
            requests.add(() -> {
              marked = true;
              plan(publication.marked());
            });
        case Publication.ListTarget _ ->
            requests.add(() -> plan(publication.listed(objects.keySet())));
        case Publication.Inspect _ -> {
          SortedMap<String, Fate> fates = new TreeMap<>();
          winners.forEach((url, writer) -> requests.add(() -> fates.put(url, fate(writer))));
          requests.add(() ->
              plan(publication.inspected(fates, notes.contains(firstWinner), pausedMs, pausedMs)));
        }
        case Publication.Pause(long ms) -> {
          pausedMs += ms;
          plan(publication.paused());
        }
        case Publication.NoteWinners _ -> {
          requests.add(() -> notedWinners = new TreeSet<>(winners.values()));
          requests.add(() -> plan(publication.winnersNoted(notedEnd)));
        }
        case Publication.Delete(var urls) -> {
          urls.forEach(url -> requests.add(() -> delete(url)));
          requests.add(() -> plan(publication.deleted()));
        }
        case Publication.Complete(var urls) -> {
          confirmed = true;
          urls.forEach(
              url -> requests.add(() -> complete(Objects.requireNonNull(winners.get(url)))));
          requests.add(() -> plan(publication.completed(confirmed)));
        }
        case Publication.Done _ -> requests.add(this::succeed);
        case Publication.NotEmpty _ -> check(false, "was refused a target that was empty");
        case Publication.Outlived _ -> check(ended, "was taken for ended");
        case Publication.Lost lost -> check(tampered || ended, "lost the upload of " + lost.url());
      }
    }

    private Fate fate(TaskAttemptId writer) {
      String author = objects.get(url(writer));
      if (open.contains(writer)) {
        return Fate.OPEN;
      }
      int looks = underWay.getOrDefault(writer, 0);
      if (looks > 0) {
        underWay.put(writer, looks - 1);
        return looks > 1 ? Fate.HALFWAY : Fate.GONE;
      }
      return author == null ? Fate.GONE : author.equals(LATER) ? Fate.FOREIGN : Fate.PUBLISHED;
    }

    private void delete(String url) {
      String author = objects.remove(url);
      check(others == Others.DELETE && (author == null || author.equals(OLD)), "deleted " + url);
    }

    private void complete(TaskAttemptId writer) {
      boolean known = open.remove(writer);
      if (known) {
        completed.add(writer);
        check(
            objects.put(url(writer), writer.toString()) == null, "published twice: " + url(writer));
        check(
            others == Others.KEEP || !objects.containsValue(OLD), "shows old rows beside new ones");
      }
      // When an answer is lost, the repeated request is answered NoSuchUpload.
      boolean answered = random.nextInt(4) > 0;
      if (known && !answered) {
        underWay.put(writer, random.nextInt(5));
      }
      confirmed &= known && answered;
    }

    private void succeed() {
      check(completed.equals(new TreeSet<>(winners.values())), "is done with only " + completed);
      check(ended || objects.containsValue(OLD) == (others == Others.KEEP), "leaves " + objects);
      done = true;
      discardAll();
    }
  }
}
