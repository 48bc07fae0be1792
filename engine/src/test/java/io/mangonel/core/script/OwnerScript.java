package io.mangonel.core.script;

import io.mangonel.core.Bytes;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.graph.ShuffleFiles;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.owner.JobView;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.core.owner.SchedulerCore;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.Commit;
import io.mangonel.core.record.JobPlan;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.SubmitHolder;
import io.mangonel.core.suspicion.Lineage;
import io.mangonel.core.suspicion.PeerEffect;
import io.mangonel.core.suspicion.PeerEvent;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.suspicion.Succession;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Drives a scheduler's core by text. */
final class OwnerScript {
  private static final long REVISION = 7;

  private SchedulerCore core = core(OwnerLimits.DEFAULTS);
  private long nowMs = 1_000;
  private final Set<Effect> shown = new HashSet<>();

  /** The last inquiry about each scheduler. */
  private final Map<Incarnation, Long> inquiries = new TreeMap<>();

  private static SchedulerCore core(OwnerLimits limits) {
    return new SchedulerCore(new Incarnation("s"), REVISION, "duckdb", limits);
  }

  String apply(String line) {
    var w = Words.of(line);
    if (w.at(0).equals("limits")) { // Comes first: it begins anew.
      int running = Integer.parseInt(w.named("running", "1"));
      OwnerLimits usual = OwnerLimits.DEFAULTS;
      core =
          core(
              new OwnerLimits(
                  usual.unplannedClaimsMax(),
                  running,
                  Integer.parseInt(w.named("queued", "1")),
                  usual.planChunkBytes(),
                  Integer.parseInt(
                      w.named("snapshot-every", String.valueOf(usual.snapshotEvery()))),
                  usual.retentionMs(),
                  Integer.parseInt(w.named("ended-bytes", String.valueOf(usual.endedBytesMax()))),
                  Integer.parseInt(
                      w.named("published-bytes", String.valueOf(usual.publishedBytesMax()))),
                  Long.parseLong(w.named("open-heap", String.valueOf(usual.openHeapBytesMax()))),
                  Long.parseLong(w.named("ended-heap", String.valueOf(usual.endedHeapBytesMax()))),
                  ShuffleFiles.HEAP_BYTES * Long.parseLong(w.named("shuffle-files", "1000000"))));
      return "";
    }
    if (w.at(0).equals("inherit")) { // Suspicion of one is off until then; was=s8+s9, its names.
      core.inherit(Map.of(w.incarnation(1), w.number(2)), incarnations(w.named("was", "")));
      return "";
    }
    if (w.at(0).equals("came-back")) { // That one had taken this process for dead.
      core.cameBack(w.incarnation(1), nowMs);
      return "";
    }
    if (w.at(0).equals("phase")) {
      return core.job(w.job(1)).map(job -> phase(job.line())).orElse("unknown\n");
    }
    if (w.at(0).equals("wait")) { // Time passes, and no tick comes.
      nowMs += w.number(1);
      return "";
    }
    if (w.at(0).equals("tick")) {
      nowMs += w.number(1);
    }
    if (w.at(0).equals("lost")) {
      loseBySilence(w.executor(1));
    } else {
      core.step(event(w), nowMs);
    }
    var ready = core.ready();
    var out = new StringBuilder();
    Commit commit = ready.commit();
    if (commit != null) {
      out.append("commit ").append(commit.count()).append('\n');
      commit.changes().forEach(change -> out.append("  ").append(text(change)).append('\n'));
    }
    ready.effects().forEach(this::note);
    for (Effect effect : ready.effects()) {
      // While an executor is being lost, unanswered messages are repeated many times.
      if (shown.add(effect) || !w.at(0).equals("lost")) {
        out.append(text(effect)).append('\n');
      }
    }
    return out.toString();
  }

  /** Lets time pass until the executor is given up. Only the others send heartbeats meanwhile. */
  private void loseBySilence(ExecutorId silent) {
    for (long endMs = nowMs + OwnerLimits.EXECUTOR_LOST_MS; nowMs <= endMs; ) {
      nowMs += OwnerLimits.TICK_GAP_MS;
      for (var view : core.executors()) {
        ExecutorId id = view.info().id();
        if (!id.equals(silent)) {
          core.step(
              new Event.Received(new Heartbeat(id, view.info().incarnation(), runningOn(id))),
              nowMs);
        }
      }
      core.step(new Event.Tick(), nowMs);
    }
  }

  private List<TaskAttemptId> runningOn(ExecutorId executor) {
    return core.jobs().stream()
        .flatMap(line -> core.job(line.job()).orElseThrow().stages().stream())
        .flatMap(stage -> stage.tasks().stream())
        .filter(task -> task.state().equals("RUNNING") && executor.equals(task.executor()))
        .map(task -> Objects.requireNonNull(task.attempt()))
        .toList();
  }

  private static String phase(JobView.Line job) {
    return job.phase() + (job.notice() == null ? "" : ": " + job.notice()) + "\n";
  }

  /** The last one about the peer, or that with a number. */
  private long inquiry(Words w) {
    String last = String.valueOf(inquiries.getOrDefault(w.incarnation(1), 0L));
    return Long.parseLong(w.named("inquiry", last));
  }

  private Event event(Words w) {
    return switch (w.at(0)) {
      case "queue" ->
          new Event.JobQueued(w.job(1), request(w), plan(w), w.words().contains("first"));
      case "plan" ->
          new Event.JobSubmitted(
              w.job(1), new JobPlan(Words.stages(w.at(2)), body(w.named("bytes", "3"))));
      case "divided" ->
          new Event.JobDivided(w.job(1), new JobPlan(Words.stages(w.at(2)), body("3")));
      case "reject-plan" ->
          new Event.PlanningFailed(
              w.job(1), "no such table".repeat(Integer.parseInt(w.named("times", "1"))), false);
      case "cancel" -> new Event.CancelRequested(w.job(1), "asked");
      case "executor" -> new Event.Received(new Register(Stored.executor(w), w.attempts(2)));
      case "load-executor" -> new Event.ExecutorLoaded(Stored.executor(w));
      case "load" -> new Event.JobLoaded(Stored.job(w), w.words().contains("claimed"));
      case "adopted" -> Stored.inventory(w);
      case "load-ended" ->
          new Event.EndedJobLoaded(w.job(1), Long.parseLong(w.named("epoch", "1")));
      case "clients-left", "client-returned", "reading-begins", "reading-ends" -> ofClients(w);
      case "rows-lost" -> new Event.RowsLost(Words.attempt(w.at(1)), "missing");
      case "rows-wanted" ->
          new Event.RowsWanted(w.job(1), Integer.parseInt(w.named("partition", "0")));
      case "leaving" ->
          new Event.Received(
              new Leaving(
                  w.executor(1), w.incarnation(1), Boolean.parseBoolean(w.named("gone", "false"))));
      case "beat" ->
          new Event.Received(new Heartbeat(w.executor(1), w.incarnation(1), w.attempts(2)));
      case "offer" ->
          new Event.Received(
              new Offer(w.executor(1), w.incarnation(1), w.reservations(1, nowMs + 3_000)));
      case "unanswered" -> new Event.SlotsUnanswered(w.executor(1), w.incarnation(1), w.number(2));
      case "granted" ->
          new Event.Received(
              new SlotsReserved(
                  w.executor(1),
                  w.incarnation(1),
                  Long.parseLong(w.named("request", "1")),
                  w.reservations(1, nowMs + 3_000),
                  Integer.parseInt(w.named("waiting", "0"))));
      case "accepted" -> answer(w, new TaskLaunch.Answer.Accepted(Words.attempt(w.at(2))));
      case "rejected" ->
          answer(
              w,
              new TaskLaunch.Answer.Rejected(
                  Words.attempt(w.at(2)), TaskLaunch.Reason.NO_RESERVATION, "no reservation"));
      case "stale" ->
          answer(w, new TaskLaunch.Answer.StaleEpoch(Words.attempt(w.at(2)), w.number(3)));
      case "succeeded" -> updates(w, new TaskOutcome.Succeeded(output(w)));
      case "failed" -> updates(w, new TaskOutcome.Failed(failure(w)));
      case "done" -> new Event.CommitAnswered(w.number(1), Commit.Outcome.DONE);
      case "refused" -> new Event.CommitAnswered(w.number(1), Commit.Outcome.REFUSED);
      case "unknown" -> new Event.CommitAnswered(w.number(1), Commit.Outcome.UNKNOWN);
      case "no-space" -> new Event.CommitAnswered(w.number(1), Commit.Outcome.NO_SPACE);
      case "fence" -> new Event.FenceRead(w.number(1), w.number(2), holders(w));
      case "schedulers" ->
          new Event.SchedulersListed(
              w.from(1).stream().map(Incarnation::new).toList(), successions(w));
      case "heard" ->
          new Event.OfPeer(
              new PeerEvent.Heard(w.incarnation(1), Integer.parseInt(w.named("executors", "0"))));
      case "broke" -> new Event.OfPeer(new PeerEvent.Broke(w.incarnation(1)));
      case "tried" ->
          new Event.OfPeer(
              new PeerEvent.Tried(w.incarnation(1), inquiry(w), Sighting.valueOf(w.at(2))));
      case "witnessed" ->
          new Event.OfPeer(
              new PeerEvent.Witnessed(w.incarnation(1), inquiry(w), Sighting.valueOf(w.at(2))));
      case "orphans", "orphans-known" -> orphansEvent(w);
      case "orphans-unreadable" -> new Event.OrphansUnreadable();
      case "claim-answered" -> new Event.ClaimAnswered(w.from(1).stream().map(JobId::new).toList());
      case "store" -> // used and quota in bytes
          new Event.StoreMeasured(w.number(1), w.number(2), w.words().contains("full"));
      case "tick" -> new Event.Tick();
      default -> throw new IllegalArgumentException("unknown command: " + w);
    };
  }

  private static Event ofClients(Words w) {
    return switch (w.at(0)) {
      case "clients-left" -> new Event.ClientsLeft(w.job(1), w.words().contains("unused"));
      case "client-returned" -> new Event.ClientReturned(w.job(1));
      case "reading-begins" -> new Event.ReadingBegins(w.job(1));
      default -> new Event.ReadingEnds(w.job(1));
    };
  }

  /** {@code s4=s2+s1}: s4 was s2, and s1 before; {@code s4=s2/s+s3}: s and s3 took it for dead. */
  private static List<Succession> successions(Words w) {
    return w.words().stream()
        .filter(word -> word.contains("="))
        .map(word -> word.split("[=/]", -1))
        .map(names ->
            new Succession(
                new Incarnation(names[0]),
                new Lineage(
                    incarnations(names[1]), incarnations(names.length > 2 ? names[2] : ""))))
        .toList();
  }

  private static List<Incarnation> incarnations(String names) {
    return Stream.of(names.split("\\+"))
        .filter(name -> !name.isEmpty())
        .map(Incarnation::new)
        .toList();
  }

  private static Event orphansEvent(Words w) {
    return w.at(0).equals("orphans")
        ? new Event.OrphansListed(orphans(w))
        : new Event.OrphansKnown(orphans(w));
  }

  /** {@code j1=s9 j2!=s9}: their headers name s9; j2 has a plan. */
  private static List<Event.Orphan> orphans(Words w) {
    return w.words().stream()
        .filter(word -> word.contains("="))
        .map(word -> word.split("!?=", -1))
        .map(sides ->
            new Event.Orphan(
                new JobId(sides[0]),
                new Incarnation(sides[1]),
                w.toString().contains(sides[0] + "!=")))
        .toList();
  }

  /** {@code j1=j9}: the key of j1 is j9's; {@code j1!=j9}: for another request. */
  private static List<SubmitHolder> holders(Words w) {
    return w.words().stream()
        .filter(word -> word.contains("="))
        .map(word -> word.split("!?=", -1))
        .map(sides ->
            new SubmitHolder(
                new JobId(sides[0]), new JobId(sides[1]), !w.toString().contains(sides[0] + "!=")))
        .toList();
  }

  /** {@code plan=0:1}: planned before; {@code writes}: not only reading; {@code small}. */
  private static @Nullable JobPlan plan(Words w) {
    String stages = w.named("plan", "");
    return stages.isEmpty()
        ? null
        : new JobPlan(
            Words.stages(stages),
            body("3"),
            !w.words().contains("writes"),
            w.words().contains("small"),
            w.words().contains("cached"));
  }

  private static TaskOutput output(Words w) {
    if (w.words().contains("uploaded")) {
      var file = new OutputFile(OutputFile.ALL_PARTITIONS, "s3://b/" + w.at(2), 10, 100, 7);
      return new TaskOutput(List.of(file), Bytes.EMPTY, 10, 100);
    }
    if (w.words().contains("partitioned")) {
      String directory = "a-long-directory/".repeat(10);
      List<OutputFile> files =
          IntStream.range(0, 100).mapToObj(p -> new OutputFile(p, directory + p, 1, 1, 7)).toList();
      return new TaskOutput(files, Bytes.EMPTY, files.size(), files.size());
    }
    String inline = w.named("inline", w.words().contains("inline") ? "3" : "");
    return inline.isEmpty()
        ? Words.output(Words.attempt(w.at(2)), Long.parseLong(w.named("size", "100")))
        : new TaskOutput(List.of(), body(inline), 1, 3);
  }

  private static Bytes body(String bytes) {
    return Bytes.of(new byte[Integer.parseInt(bytes)]);
  }

  private static Event answer(Words w, TaskLaunch.Answer answer) {
    return new Event.Received(new LaunchAnswered(w.executor(1), w.incarnation(1), List.of(answer)));
  }

  private Event updates(Words w, TaskOutcome outcome) {
    List<TaskAttemptId> inputs =
        w.named("read", "").isEmpty() ? List.of() : List.of(Words.attempt(w.named("read", "")));
    var status =
        new TaskStatus(Words.attempt(w.at(2)), w.executor(1), w.incarnation(1), inputs, outcome);
    return new Event.Received(
        new TaskUpdates(
            w.executor(1), w.incarnation(1), List.of(new TaskUpdate(status, followUp(w)))));
  }

  private @Nullable ExecutorReservation followUp(Words w) {
    String id = w.named("then", "");
    return id.isEmpty() ? null : Words.reservation(w, 1, id, nowMs + 3_000);
  }

  private static Optional<String> lengthIfLong(String message) {
    return message.length() > 1_000
        ? Optional.of(message.length() + " characters")
        : Optional.empty();
  }

  private static Failure failure(Words w) {
    return switch (w.at(3)) {
      case "changed" -> new Failure.InputChanged("/f", "input file /f is gone");
      case "user" ->
          new Failure.UserError("division by zero".repeat(Integer.parseInt(w.named("times", "1"))));
      case "inaccessible" -> new Failure.Inaccessible("access is denied");
      case "io" -> new Failure.Io("disk");
      case "full" -> new Failure.ResourceExhausted("no space left");
      case "unreachable" -> new Failure.HolderUnreachable(Words.attempt(w.at(4)), "refused");
      case "fetch" -> new Failure.FetchFailed(Words.attempt(w.at(4)), "not there");
      default -> throw new IllegalArgumentException("unknown failure: " + w);
    };
  }

  private static JobRequest request(Words w) {
    int size = Integer.parseInt(w.named("bytes", "8"));
    var terms = new TreeMap<String, String>();
    for (String term :
        List.of(
            JobRequest.STANDING,
            JobRequest.RUNNING_JOBS,
            JobRequest.QUEUED_JOBS,
            JobRequest.FOR_NEW_PLAN)) {
      terms.put(term, w.named(term.substring(JobRequest.TERM.length()), ""));
    }
    terms.put("variable", "v".repeat(Integer.parseInt(w.named("variable-bytes", "0"))));
    terms.values().removeIf(String::isEmpty);
    return new JobRequest(
        w.named("sql", "x").repeat(size),
        terms,
        "/",
        w.named("session", "session"),
        w.named("principal", "alice"),
        "duckdb",
        0,
        w.named("key", ""),
        Long.parseLong(w.named("timeout", "0")));
  }

  private static String text(Change change) {
    return switch (change) {
      case Change.JobCreated(var job, long epoch, _) -> "created " + job + " epoch " + epoch;
      case Change.PlanChunkWritten(var job, int index, _) -> "plan-chunk " + job + " " + index;
      case Change.PlanWritten(var job, var plan) ->
          "plan " + job + " epoch " + plan.epoch() + engineOf(plan);
      case Change.PlanReplaced(var plan, var snapshot) ->
          "plan " + snapshot.job() + " number " + plan.number() + engineOf(plan);
      case Change.JobClaimed(var job, long epoch) -> "claimed " + job + " epoch " + epoch;
      case Change.Transitions(var job, _, long sequence, var all, _) ->
          "log "
              + job
              + " "
              + sequence
              + ": "
              + all.stream().map(OwnerScript::text).collect(Collectors.joining(", "));
      case Change.SnapshotChunkWritten(var job, long sequence, int index, _) ->
          "snapshot-chunk " + job + " " + sequence + " " + index;
      case Change.SnapshotWritten(var job, _, long sequence, _) ->
          "snapshot " + job + " " + sequence;
      case Change.LogTrimmed(var job, long first, long last) ->
          "log-trimmed " + job + " " + first + " to " + last;
      case Change.SnapshotDropped(var job, long sequence, _, _) ->
          "snapshot-dropped " + job + " " + sequence;
      case Change.JobEnded(var job, _, var record, _, _, _) ->
          "ended " + job + " " + record.getClass().getSimpleName();
      case Change.JobForgotten(var job) -> "forgotten " + job;
      case Change.ExecutorWritten(var info) -> "executor " + info.incarnation();
      case Change.ExecutorDeleted(var id) -> "executor-deleted " + id;
    };
  }

  private static String engineOf(StoredJob.Plan plan) {
    return plan.engine().isEmpty() ? "" : " for " + plan.engine();
  }

  private static String text(GraphTransition transition) {
    return switch (transition) {
      case GraphTransition.TaskLaunched(var id, var at, _) -> "launched " + id + " on " + at;
      case GraphTransition.TaskSucceeded(var id, _) -> "succeeded " + id;
      case GraphTransition.TaskFailed(var id, var failure) ->
          "failed "
              + id
              + " "
              + failure.getClass().getSimpleName()
              + lengthIfLong(failure.message()).map(length -> " of " + length).orElse("");
      case GraphTransition.ExecutorGone(_, var run, _, _) -> "gone " + run;
      case GraphTransition.RowsSent(int partition) -> "rows-sent " + partition;
      case GraphTransition.PublishingBegun() -> "publishing";
      case GraphTransition.EngineGone(var engine) -> "engine-gone " + engine;
      case GraphTransition.PartLost(var id, _) -> "part-lost " + id;
    };
  }

  private String text(Effect effect) {
    return switch (effect) {
      case Effect.PlanJob(var job, _, boolean suspect, int plan, var exhaustion, boolean changed) ->
          "plan "
              + job
              + (plan > 0 ? " again" : "")
              + (plan > 0 && exhaustion.isEmpty() && !changed ? " for its engine" : "")
              + (suspect ? " suspect" : "")
              + exhaustion.map(of -> " for stage " + of.stage() + ": " + of.message()).orElse("");
      case Effect.DivideJob(var job, _) -> "divide " + job;
      case Effect.Send(var to, var message) -> text(to, message);
      case Effect.ExecutorAccepted(_, var run) -> "executor-accepted " + run;
      case Effect.AskToRegister(_, var run) -> "ask-to-register " + run;
      case Effect.Announce(_, var run) -> "announce to " + run;
      case Effect.JobAccepted(var job) -> "job-accepted " + job;
      case Effect.JobRefused(var job, var message, _) -> "job-refused " + job + ": " + message;
      case Effect.JobExists(var job, var existing) -> "job-exists " + job + " as " + existing;
      case Effect.RowsReady(var job, var part) -> "rows-ready " + job + " " + part.attempt();
      case Effect.JobFinished(var job, var record) ->
          "job-finished " + job + " " + record.result().stream().map(p -> p.attempt()).toList();
      case Effect.JobFailed(var job, var record) ->
          "job-failed " + job + ": " + lengthIfLong(record.message()).orElse(record.message());
      case Effect.JobCancelled(var job, _) -> "job-cancelled " + job;
      case Effect.ListOrphans() -> "list-orphans";
      case Effect.ClaimJobs(var owner, var jobs) -> "claim of " + owner + " " + jobs;
      case Effect.OfPeer(PeerEffect.TryPeer(var peer, _)) -> "try " + peer;
      case Effect.OfPeer(PeerEffect.AskWitnesses(var peer, _, var executors, var others)) ->
          "ask about " + peer + " " + executors + " " + others;
      case Effect.OfPeer(PeerEffect.RemoveKey(var peer)) -> "remove the key of " + peer;
      case Effect.TrimStore(boolean first) -> "trim-store" + (first ? " first" : "");
      case Effect.ReadFence() -> "read-fence";
      case Effect.Fenced _ -> "fenced";
    };
  }

  private String text(ExecutorId to, ToExecutor message) {
    return switch (message) {
      case ReserveSlots(var run, _, long request, int wanted, _) ->
          "reserve " + run + " request " + request + " wanted " + wanted;
      case CancelReservations(_, var ids) -> "return " + incarnationOf(to) + " " + ids;
      case LaunchTasks(var run, _, var list) ->
          "launch " + run + " " + list.stream().map(OwnerScript::text).toList();
      case CancelTasks(var run, _, long epoch, var ids) ->
          "cancel " + run + " epoch " + epoch + " " + ids;
      case AdoptJobs(var run, _, var jobs, var gone) ->
          "adopt " + run + " " + jobs + (gone.isEmpty() ? "" : " gone " + gone);
      case RemoveJobData(var run, var jobs) ->
          jobs.stream()
              .map(job -> "remove " + run + " " + job.job() + " epoch " + job.epoch())
              .collect(Collectors.joining(", "));
      case AcknowledgeStatuses(var run, var ids) -> "ack " + run + " " + ids;
    };
  }

  private Incarnation incarnationOf(ExecutorId executor) {
    return core.executors().stream()
        .filter(view -> view.info().id().equals(executor))
        .findFirst()
        .orElseThrow()
        .info()
        .incarnation();
  }

  private void note(Effect effect) {
    if (effect instanceof Effect.OfPeer(PeerEffect.TryPeer(var peer, long inquiry))) {
      inquiries.put(peer, inquiry);
    }
  }

  private static String text(TaskLaunch launch) {
    return launch.id()
        + " on "
        + launch.reservation()
        + launch.inputs().stream()
            .map(i -> " < " + i.producer() + (i.reproducible() ? "" : "!"))
            .collect(Collectors.joining());
  }
}
