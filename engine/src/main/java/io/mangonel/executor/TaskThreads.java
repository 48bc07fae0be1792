package io.mangonel.executor;

import io.mangonel.core.Texts;
import io.mangonel.core.agent.AgentEffect;
import io.mangonel.core.agent.AgentEvent;
import io.mangonel.core.agent.Recovered;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.executor.task.BackgroundThreads;
import io.mangonel.executor.task.TaskRunner;
import io.mangonel.executor.task.TaskStop;
import io.mangonel.executor.task.TaskWork;
import io.mangonel.executor.work.AttemptRecords;
import io.mangonel.executor.work.WorkDirectory;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.shuffle.ShuffleDirectory;
import io.mangonel.shuffle.StagedFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Runs each task on its own thread. A task's end is recorded before the agent hears of it. */
final class TaskThreads implements Tasks {
  private static final Logger LOG = LoggerFactory.getLogger(TaskThreads.class);
  private static final long NANOS_PER_TENTH_MS = 100_000;

  private final TaskRunner runner;
  private final AgentEndpoint endpoint;
  private final ShuffleDirectory shuffle;
  private final AttemptRecords records;
  private final Consumer<AgentEvent> agent;
  private final ExecutorMetrics metrics;
  private final String incarnation;
  private final RunningTasks running = new RunningTasks();

  /** The threads of ordinary tasks. The agent starts no more tasks than there are slots. */
  private final ExecutorService threads = Executors.newCachedThreadPool(new BackgroundThreads());

  /** The threads of lanes, which keep their normal priority. */
  private final ExecutorService laneThreads =
      Executors.newCachedThreadPool(EngineSettings.threads(Thread.ofPlatform()));

  TaskThreads(
      TaskRunner runner,
      AgentEndpoint endpoint,
      WorkDirectory work,
      Consumer<AgentEvent> agent,
      ExecutorMetrics metrics,
      String incarnation) {
    this.runner = runner;
    this.endpoint = endpoint;
    this.shuffle = work.shuffle();
    this.records = work.records();
    this.agent = agent;
    this.metrics = metrics;
    this.incarnation = incarnation;
  }

  @Override
  public void start(AgentEffect.RunTask run) {
    TaskLaunch launch = run.launch();
    TaskAttemptId id = launch.id();
    TaskStop stop = running.add(id);
    Optional<ArrivedPlan> taken = endpoint.takeWork(id);
    ExecutorService on = run.inLane() ? laneThreads : threads;
    Runnable task =
        () -> {
          Thread.currentThread().setName("task " + id);
          MDC.put("job", id.job().value());
          MDC.put("attempt", id.toString());
          MDC.put("incarnation", incarnation);
          long startNs = System.nanoTime();
          LOG.info("task {} starts", id);
          metrics.started();
          List<Runnable> tidying = new ArrayList<>();
          TaskOutcome outcome =
              switch (taken.orElse(null)) {
                case ArrivedPlan.Decoded(var work) ->
                    remember(launch, runner.run(launch, work, stop, tidying::add), work, startNs);
                case ArrivedPlan.Unreadable(var why) -> withUnreadablePlan(why);
                case null -> withoutPlan();
              };
          long tookNs = System.nanoTime() - startNs;
          metrics.ended(outcome, tookNs);
          LOG.info("task {} {}", id, inWords(outcome, tookNs));
          if (outcome instanceof TaskOutcome.Failed(Failure failure)) {
            LOG.debug("task {} failed: {}", id, failure);
          }
          agent.accept(new AgentEvent.TaskEnded(id, outcome));
          tidying.forEach(Runnable::run);
          running.remove(id);
          MDC.clear(); // The thread goes on to the next.
        };
    try {
      on.execute(task);
    } catch (OutOfMemoryError refused) {
      failWithoutThread(id, refused);
    }
  }

  /**
   * The system refuses a thread at the limit of memory or of processes. That ends one task, and not
   * the executor. The caller is the agent's loop, which must not wait for its own queue.
   */
  private void failWithoutThread(TaskAttemptId id, OutOfMemoryError refused) {
    LOG.warn("task {} gets no thread: {}", id, refused.getMessage());
    running.remove(id);
    var outcome =
        new TaskOutcome.Failed(
            new Failure.ResourceExhausted("Out of Memory Error: " + refused.getMessage()));
    Thread.startVirtualThread(() -> agent.accept(new AgentEvent.TaskEnded(id, outcome)));
  }

  /** Words an outcome for the log, in which people and tests count the tasks that ran twice. */
  private static String inWords(TaskOutcome outcome, long tookNs) {
    long tenthsMs = tookNs / NANOS_PER_TENTH_MS;
    return switch (outcome) {
      case TaskOutcome.Succeeded(TaskOutput output) ->
          "succeeded with "
              + output.rows()
              + " rows in "
              + tenthsMs / 10
              + "."
              + tenthsMs % 10
              + " ms";
      case TaskOutcome.Failed(Failure failure) ->
          "failed: " + Texts.inOneLine(withoutValues(failure));
    };
  }

  /**
   * DuckDB's message for a user quotes the statement and values: it is the job's, not the log's.
   */
  private static String withoutValues(Failure failure) {
    return failure instanceof Failure.UserError || failure instanceof Failure.Inaccessible
        ? failure.getClass().getSimpleName()
        : failure.toString();
  }

  /** Records an outcome before it is reported, so that it survives this process (rule T12). */
  private TaskOutcome remember(
      TaskLaunch launch, TaskOutcome outcome, TaskWork work, long startNs) {
    long ranMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    if (!(outcome instanceof TaskOutcome.Succeeded(TaskOutput output))
        || !Recovered.isLeftBy(output, isAlone(launch, work.plan()), ranMs)) {
      return outcome;
    }
    try {
      records.write(new Recovered(launch.id(), launch.epoch(), launch.decisiveInputs(), output));
    } catch (IOException failed) {
      LOG.warn("the end of {} will not survive this process: {}", launch.id(), failed.getMessage());
      return withoutRecord(launch.id(), outcome, failed);
    }
    return outcome;
  }

  /** Whether it is all there is to do for its job. */
  private static boolean isAlone(TaskLaunch launch, StagePlan plan) {
    return plan.output() instanceof StageOutput.Result
        && plan.tasks() == 1
        && launch.inputs().isEmpty();
  }

  /** Fails a write whose record cannot be kept: its files must survive a restart (rule T16). */
  private TaskOutcome withoutRecord(TaskAttemptId id, TaskOutcome outcome, IOException failed) {
    try {
      if (StagedFiles.of(shuffle.attemptDirectory(id)).isEmpty()) {
        return outcome;
      }
      records.remove(id);
    } catch (IOException unreadable) {
      LOG.warn("cannot delete the files of {}: {}", id, unreadable.getMessage());
    }
    return new TaskOutcome.Failed(
        new Failure.Io("cannot record the task's output: " + failed.getMessage()));
  }

  /** This costs an attempt, so another executor is tried, and the job fails if none can read it. */
  private static TaskOutcome withUnreadablePlan(String why) {
    return new TaskOutcome.Failed(
        new Failure.Io("the executor cannot read the plan, and may need an upgrade: " + why));
  }

  private static TaskOutcome withoutPlan() {
    return new TaskOutcome.Failed(new Failure.LaunchRejected("the task arrived without its plan"));
  }

  @Override
  public void interrupt(TaskAttemptId id) {
    running.stop(id, new Failure.Killed("interrupted on request"));
  }

  @Override
  public boolean stopAll(long waitMs) {
    return running.stopAll(new Failure.Killed("the executor is shutting down"), waitMs);
  }
}
