package io.mangonel.cli.options;

import picocli.CommandLine.Option;

/** How long a command waits for a scheduler. */
public final class RetryOptions {
  @Option(
      names = "--retry-ms",
      paramLabel = "N",
      defaultValue = "60000",
      description =
          "How long to keep trying while no scheduler answers; nothing is run twice. With 0 each"
              + " address is tried once. Default: ${DEFAULT-VALUE}.")
  private long retryMs = 60_000;

  public long checkedMs() {
    if (retryMs < 0) {
      throw CommandFailure.usage("--retry-ms must not be negative, it is " + retryMs);
    }
    return retryMs;
  }
}
