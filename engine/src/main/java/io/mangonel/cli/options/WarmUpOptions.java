package io.mangonel.cli.options;

import picocli.CommandLine.Option;

/** Whether a young server practises on queries of its own. */
public final class WarmUpOptions {
  /** The constants are what a user types. */
  enum Mode {
    on,
    off
  }

  @Option(
      names = "--query-warm-up",
      paramLabel = "MODE",
      defaultValue = "on",
      description =
          "on: spend a few idle seconds after the start on queries of its own, which makes the first"
              + " real ones quicker; off: do not. Default: on.")
  private Mode mode = Mode.on;

  public boolean isOn() {
    return mode == Mode.on;
  }
}
