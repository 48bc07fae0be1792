package io.mangonel.cli.options;

import com.google.common.math.LongMath;
import io.mangonel.executor.MemoryShares;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What an executor may use of its machine. */
public final class EngineOptions {
  private static final Pattern MEMORY =
      Pattern.compile("([0-9]{1,9})\\s*([KMGT]I?B|B)?", Pattern.CASE_INSENSITIVE);

  private static final long MEMORY_BYTES_MIN = 64L << 20;

  @Option(
      names = "--slots",
      paramLabel = "N",
      description = "Tasks that run at once. Default: half the cores, at least 1.")
  private @Nullable Integer slots;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads of each executor's DuckDB. Default: the cores.")
  private @Nullable Integer threads;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description =
          "Memory limit of each executor's DuckDB, like 2GB; beyond it, queries spill to disk."
              + " Default: a share of the machine's memory.")
  private @Nullable String memory;

  @Option(
      names = "--decoded-cache",
      paramLabel = "SIZE",
      description =
          "Disk space of each executor for decoded copies of files that are read often; 0 for"
              + " none. Default: twice the memory limit, and at most a tenth of the free disk.")
  private @Nullable String decodedCache;

  /** Returns the size of the decoded tables, or empty if the executor chooses it. */
  public OptionalLong decodedBytes() {
    return decodedCache == null
        ? OptionalLong.empty()
        : OptionalLong.of(bytes("--decoded-cache", decodedCache));
  }

  /** At least 1. */
  public int slots() {
    return slots == null ? Math.max(1, cores() / 2) : atLeastOne("--slots", slots);
  }

  /** At least 1; the cores divided among {@code executors} of one process. */
  public int threads(int executors) {
    return threads == null ? Math.max(1, cores() / executors) : atLeastOne("--threads", threads);
  }

  /** For each of {@code executors} on this machine. */
  public long memoryBytes(int executors) {
    if (memory == null) {
      return Math.max(MEMORY_BYTES_MIN, MemoryShares.ofThisProcess().duckDbBytes() / executors);
    }
    return memoryBytes(memory);
  }

  /** The bytes of a size as people write it; refuses one that is too small. */
  static long memoryBytes(String memory) {
    long bytes = bytes("--memory", memory);
    if (bytes < MEMORY_BYTES_MIN) {
      throw CommandFailure.usage("--memory must be at least 64MiB, it is '" + memory + "'");
    }
    return bytes;
  }

  /** Returns the bytes of an option's size, as people write it. */
  public static long bytes(String option, String size) {
    Matcher matcher = MEMORY.matcher(size.strip());
    if (!matcher.matches()) {
      throw CommandFailure.usage(
          option + " must be a size like 512MB or 2GB, it is '" + size + "'");
    }
    return LongMath.saturatedMultiply(
        Long.parseLong(matcher.group(1)), unitBytes(matcher.group(2)));
  }

  private static long unitBytes(@Nullable String unit) {
    if (unit == null || unit.equalsIgnoreCase("B")) {
      return 1;
    }
    int power = "KMGT".indexOf(Character.toUpperCase(unit.charAt(0))) + 1;
    long base = unit.length() == 3 ? 1024 : 1000;
    return Math.powExact(base, power);
  }

  private static int cores() {
    return Runtime.getRuntime().availableProcessors();
  }

  private static int atLeastOne(String option, int value) {
    OptionRanges.atLeast(1, option, value);
    return value;
  }
}
