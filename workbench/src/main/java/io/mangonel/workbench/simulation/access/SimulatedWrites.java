package io.mangonel.workbench.simulation.access;

import io.mangonel.catalog.Sessions;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.identity.Identity;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.session.PgWrites;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.scheduler.query.WriteKeys;
import io.mangonel.workbench.simulation.access.WriteLedger.Batch;
import io.mangonel.workbench.simulation.world.Fault;
import io.mangonel.workbench.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Rule D16: the client of a named session sends each batch of writes until it knows the outcome. A
 * scheduler goes on with a batch after the client has given up the connection.
 */
final class SimulatedWrites {
  private static final int BATCHES = 8;
  private static final int PATIENCE_MAX_MS = 500;
  private static final int GOODBYE_MAX_MS = 300;
  private static final String SESSION = "nightly";
  private static final List<String> WRITES = List.of("COPY a", "COPY b");

  /** The client's next connection must not overtake a confirmation that takes less than this. */
  private static final long CONFIRMATION_MS = 5_000;

  private enum Outcome {
    KNOWN,
    UNKNOWN,
    BROKEN
  }

  private final AccessSimulation simulation;
  private final World world;
  private final WriteLedger ledger;
  private final Identity user;
  private int busyConnections;

  SimulatedWrites(AccessSimulation simulation) {
    this.simulation = simulation;
    this.world = simulation.world;
    this.ledger = new WriteLedger(simulation);
    this.user =
        Identity.unrestricted("ada").withAccount(world.random.nextBoolean() ? "" : "second");
  }

  void begin() {
    simulation.note("writes of " + user.uniqueName());
    simulation.activities.start(() -> {
      NamedConnection connection = connect();
      for (int i = 0; i < BATCHES; i++) {
        var batch =
            new Batch(
                i,
                Stream.generate(() -> world.pick(WRITES))
                    .limit(1L + world.random.nextInt(3))
                    .toList());
        Outcome outcome;
        do {
          outcome = connection.send(batch);
          if (outcome == Outcome.BROKEN) {
            connection = connect();
          }
        } while (outcome != Outcome.KNOWN);
        if (world.random.nextBoolean()) {
          connection.terminate();
          connection = connect();
        }
      }
    });
  }

  private NamedConnection connect() {
    while (true) {
      var connection = new NamedConnection(simulation.anyScheduler());
      if (connection.serve(connection.writes::connect) == Outcome.KNOWN) {
        simulation.note("the client has connected");
        return connection;
      }
    }
  }

  /**
   * Both ends of a connection. The scheduler's end calls {@link PgWrites} as a real session does.
   */
  private final class NamedConnection {
    private final SchedulerLife at;
    private final PgWrites writes;
    private List<JobId> received = List.of();

    NamedConnection(SchedulerLife at) {
      this.at = at;
      var keys =
          new WriteKeys(
              new Sessions(at, AccessSimulation.ENGINE),
              user,
              SESSION,
              key -> {
                at.step();
                return ledger.find(key);
              },
              world::nowMs,
              simulation.activities::pause);
      this.writes = new PgWrites(new DirectKeys(keys, world), world::nowMs);
    }

    Outcome send(Batch batch) {
      simulation.note("the client sends " + batch);
      long sentMs = world.nowMs();
      var jobs = new ArrayList<JobId>();
      CompletableFuture<Outcome> answer =
          message(0, () -> batch.writes().forEach(sql -> write(sql, batch, jobs)));
      if (world.happens(Fault.CLIENT_LEFT)) {
        world.after(world.random.nextInt(PATIENCE_MAX_MS), () -> answer.complete(Outcome.BROKEN));
      }
      simulation.activities.await(answer::isDone);
      Outcome outcome = answer.join();
      if (outcome == Outcome.KNOWN && world.random.nextBoolean()) {
        serve(() -> writes.confirm(sentMs)); // A pipelined message had arrived ahead of the answer.
      }
      if (world.happens(Fault.CLIENT_LEFT)) {
        outcome = Outcome.BROKEN;
      }
      simulation.note("the outcome is " + outcome + ", by " + jobs);
      if (outcome == Outcome.KNOWN) {
        ledger.checkAnswer(jobs, sentMs);
        received = jobs;
      }
      simulation.activities.pause(1);
      return outcome;
    }

    void terminate() {
      simulation.note("the client says goodbye");
      var _ = message(world.random.nextInt(GOODBYE_MAX_MS), () -> {});
    }

    private CompletableFuture<Outcome> message(long delayMs, Runnable work) {
      long arrivedMs = world.nowMs();
      // A connection that finds its job running does not wait for a confirmation.
      List<JobId> confirms = busyConnections == 0 && ledger.idle() ? received : List.of();
      var answer = new CompletableFuture<Outcome>();
      busyConnections++;
      simulation.activities.start(() -> {
        answer.complete(
            serve(() -> {
              simulation.activities.pause(delayMs);
              writes.confirm(arrivedMs);
              if (world.nowMs() - arrivedMs < CONFIRMATION_MS) {
                ledger.confirmed(confirms);
              }
              work.run();
            }));
        busyConnections--;
      });
      return answer;
    }

    private Outcome serve(Runnable work) {
      return at.serve(
              () -> {
                Outcome outcome = Outcome.KNOWN;
                try {
                  work.run();
                } catch (PgException e) {
                  if (e.state().isFatal()) {
                    return Outcome.BROKEN;
                  }
                  writes.failed(e);
                  outcome =
                      e.state() == SqlState.INSUFFICIENT_RESOURCES
                          ? Outcome.UNKNOWN
                          : Outcome.KNOWN;
                }
                writes.answered();
                return outcome;
              },
              ledger::committed)
          .orElse(Outcome.BROKEN);
    }

    private void write(String sql, Batch batch, List<JobId> jobs) {
      StatementRequest keyed =
          writes.keyed(
              new StatementRequest(sql, user.name(), SESSION, null, "/", new TreeMap<>())
                  .withIdentity(user),
              simulation::note);
      at.step();
      JobId job = ledger.submit(keyed, batch);
      jobs.add(job);
      if (world.happens(Fault.COMMIT_APPLIED_UNANSWERED)) {
        throw new PgException(SqlState.INSUFFICIENT_RESOURCES, "the state store does not answer");
      }
      simulation.activities.await(() -> ledger.end(job).isPresent());
      if (ledger.end(job).orElseThrow() instanceof TerminalRecord.Failed failed) {
        throw new PgException(
            failed.retryable() ? SqlState.INSUFFICIENT_RESOURCES : SqlState.INVALID_PARAMETER,
            failed.message());
      }
    }
  }

  private record DirectKeys(WriteKeys stored, World world) implements PgWrites.SessionKeys {
    @Override
    public Answer<Long> connect() {
      return stored.connect();
    }

    @Override
    public Answer<Optional<WriteKeys.Choice>> choose(
        StatementRequest write, WriteKeys.Writer writer) {
      return stored.choose(
          new JobRequest(
              write.sql(),
              write.settings(),
              write.workingDirectory(),
              SESSION,
              write.principal(),
              AccessSimulation.ENGINE,
              world.nowMs(),
              ""),
          writer);
    }

    @Override
    public Answer<Submission> confirm(long connection, List<String> keys) {
      return stored.confirm(connection, keys);
    }
  }
}
