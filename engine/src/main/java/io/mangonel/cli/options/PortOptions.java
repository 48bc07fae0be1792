package io.mangonel.cli.options;

import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The ports of a scheduler. */
public final class PortOptions {
  public static final int POSTGRES = 5432;
  private static final int PORT_MAX = 65_535;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "32010",
      description =
          "Port for clients and executors; 0 for any free one. Default: ${DEFAULT-VALUE}.")
  private int port = ClientOptions.PORT;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      defaultValue = "8080",
      description = "Port for HTTP; 0 for any free one. Default: ${DEFAULT-VALUE}.")
  private int httpPort = 8080;

  @Option(
      names = "--pg-port",
      paramLabel = "PORT",
      description =
          "Port for PostgreSQL's clients; 0 for any free one, -1 for none. Default: none, but"
              + " standalone and demo take 5432 if it is free and --port is not 0.")
  private @Nullable Integer pgPort;

  /** Returns the PostgreSQL port that was asked for. */
  public OptionalInt pgPort() {
    return pgPort == null || pgPort == -1
        ? OptionalInt.empty()
        : OptionalInt.of(checked("--pg-port", pgPort));
  }

  /**
   * Whether {@link #POSTGRES} may be taken unasked. With {@code --port 0} no fixed port is wanted.
   */
  public boolean offersPostgres() {
    return pgPort == null && port != 0;
  }

  public int port() {
    return checked("--port", port);
  }

  public int httpPort() {
    return checked("--http-port", httpPort);
  }

  /** The port itself; refuses what is none. */
  public static int checked(String option, int port) {
    if (port < 0 || port > PORT_MAX) {
      throw CommandFailure.usage(option + " must be from 0 to " + PORT_MAX + ", it is " + port);
    }
    return port;
  }
}
