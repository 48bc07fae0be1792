package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.DirectoryOptions;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What each contestant gets. Values are checked as they are parsed, ahead of making any data. */
final class ClusterOptions {
  @Mixin private DirectoryOptions directory = new DirectoryOptions();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  private int executors;
  private long memoryMb;
  private long timeLimitMs;

  /** Made by picocli. */
  ClusterOptions() {}

  @Option(
      names = "--executors",
      paramLabel = "N",
      defaultValue = "2",
      description = "Executors of one thread each; the others get as many threads. Default: 2.")
  void setExecutors(int count) {
    executors = parsed("--executors", count, BenchLimits.EXECUTORS_MAX);
  }

  @Option(
      names = "--memory-gb",
      paramLabel = "N",
      defaultValue = "12",
      description = "Memory of each contestant, all its executors together. Default: 12.")
  void setMemoryGb(int gb) {
    memoryMb = parsed("--memory-gb", gb, BenchLimits.MEMORY_GB_MAX) * 1_000L;
  }

  @Option(
      names = "--time-limit",
      paramLabel = "S",
      defaultValue = "300",
      description = "Seconds after which a query is given up. Default: 300.")
  void setTimeLimitS(int seconds) {
    timeLimitMs = parsed("--time-limit", seconds, BenchLimits.TIME_LIMIT_S_MAX) * 1_000L;
  }

  /** Executors of the cluster with several; threads of those with one. */
  int executors() {
    return executors;
  }

  long memoryMb() {
    return memoryMb;
  }

  long timeLimitMs() {
    return timeLimitMs;
  }

  /** For what the benchmarks make. */
  Path root() {
    return directory.root().resolve("bench");
  }

  /** From a setter, picocli passes on the message of its own exception only. */
  private int parsed(String option, int value, int max) {
    try {
      return between(option, value, max);
    } catch (CommandFailure wrong) {
      throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
    }
  }

  static int between(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw CommandFailure.usage(option + " must be from 1 to " + max + ", it is " + value);
    }
    return value;
  }
}
