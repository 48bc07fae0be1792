package io.mangonel.cli.client;

import io.mangonel.cli.options.ClientOptions;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.client.Batches;
import io.mangonel.client.ClientLogin;
import io.mangonel.client.LinkFailures;
import io.mangonel.client.SchedulerLink;
import io.mangonel.flightsql.AdminActions;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A command's connection to one scheduler, which tries nothing twice. Its failures are {@link
 * CommandFailure}s.
 */
public final class SchedulerConnection implements AutoCloseable {
  private final HostAndPort address;
  private final SchedulerLink link;

  private SchedulerConnection(HostAndPort address, SchedulerLink link) {
    this.address = address;
    this.link = link;
  }

  /** For a session of its own: what {@code SET} changes lasts as long as this connection. */
  public static SchedulerConnection forStatements(
      HostAndPort address, String session, String directory, SortedMap<String, String> settings) {
    return new SchedulerConnection(
        address, SchedulerLink.forStatements(address.hostPort(), session, directory, settings));
  }

  /** The JSON that the first scheduler in reach answers; each is tried once. */
  public static String ask(List<HostAndPort> addresses, String action, String body) {
    return ask(addresses, ClientLogin.NONE, 0, action, body);
  }

  /** The same for a command, which waits for a scheduler as long as its options say. */
  public static String ask(ClientOptions options, String action, String body) {
    return ask(options.addresses(), options.login(), options.retryMs(), action, body);
  }

  /** Asks with a login, and waits up to {@code retryMs} for a scheduler. */
  public static String ask(
      List<HostAndPort> addresses, ClientLogin login, long retryMs, String action, String body) {
    if (addresses.isEmpty()) {
      throw CommandFailure.usage("no scheduler named");
    }
    try (var session =
        new StatementSession(
            addresses,
            login,
            new TreeMap<>(),
            retryMs,
            notice -> System.err.println("mangonel: " + notice))) {
      return session.askPatiently(action, body);
    }
  }

  /** Whether a scheduler is in reach there. */
  public static boolean answers(HostAndPort address) {
    try {
      listJobs(List.of(address));
      return true;
    } catch (CommandFailure e) {
      return false;
    }
  }

  /** The newest jobs, as JSON. */
  public static String listJobs(List<HostAndPort> addresses) {
    return ask(addresses, AdminActions.JOBS_LIST, "");
  }

  /** What takes the batches of an answer. */
  @FunctionalInterface
  public interface BatchReader {
    /** Reads a batch, which is gone after the call. */
    void read(VectorSchemaRoot batch) throws IOException;
  }

  /** Starts a statement; the answer comes with {@link #read}. */
  public FlightInfo execute(String statement) {
    return call(to -> to.send(statement));
  }

  /** Works like {@link #execute}, and lets a quick answer bring its rows along. */
  public FlightInfo executeForRows(String statement) {
    return call(to -> to.sendForRows(statement));
  }

  /** Waits for the end of the job and reads all rows of its answer. */
  public void read(FlightInfo info, BatchReader reader) throws IOException {
    try (Batches batches = call(to -> to.batches(info))) {
      while (call(_ -> batches.next())) {
        reader.read(batches.root());
      }
    }
  }

  private <T> T call(Function<SchedulerLink, T> question) {
    try {
      return question.apply(link);
    } catch (FlightRuntimeException e) {
      throw failure(e, address);
    }
  }

  /** Runs a statement to its end; its rows do not matter. */
  public void run(String statement) throws IOException {
    read(execute(statement), batch -> {});
  }

  /** Asks for the end of a statement; waits only briefly, for the process is about to end. */
  public void cancel(FlightInfo info) {
    // Unheard, it has ended or the scheduler is gone: nothing is left to cancel from here.
    var _ = link.cancel(info);
  }

  private static CommandFailure failure(FlightRuntimeException e, HostAndPort address) {
    return Failures.of(LinkFailures.exception(e, address.hostPort(), ""));
  }

  @Override
  public void close() {
    link.close();
  }
}
