package io.mangonel.workbench.contest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The processor time of some servers, by what their threads do. Only Linux tells it; elsewhere all
 * of it counts as {@link Kind#OTHER}.
 */
public record CpuByThread(double allMs, Map<Path, Used> threads) {
  /** What a thread does, by the start of its name. */
  public enum Kind {
    TASKS("task"),
    C1("C1 Compiler"),
    C2("C2 Compiler"),
    PLANNING("planner"),
    OTHER("");

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }

    static Kind of(String name) {
      return Stream.of(values())
          .filter(kind -> name.startsWith(kind.prefix))
          .findFirst()
          .orElseThrow();
    }
  }

  /** One thread's processor time. */
  public record Used(Kind kind, double ms) {}

  static CpuByThread of(List<Long> processes, double allMs) throws IOException {
    Map<Path, Used> threads = new HashMap<>();
    for (long process : processes) {
      Path folder = Path.of("/proc", Long.toString(process), "task");
      if (Files.isDirectory(folder)) {
        try (Stream<Path> all = Files.list(folder)) {
          all.forEach(thread -> read(thread).ifPresent(used -> threads.put(thread, used)));
        }
      }
    }
    return new CpuByThread(allMs, threads);
  }

  private static Optional<Used> read(Path thread) {
    try {
      long ns = Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
      return Optional.of(new Used(Kind.of(Files.readString(thread.resolve("comm"))), ns / 1e6));
    } catch (IOException ended) {
      return Optional.empty();
    }
  }

  /** Returns what the compilers have used, without their threads that have ended. */
  public double compiledMs() {
    return threads.values().stream()
        .filter(used -> used.kind == Kind.C1 || used.kind == Kind.C2)
        .mapToDouble(Used::ms)
        .sum();
  }

  /** Returns the milliseconds after an earlier reading. Threads that have ended count as others. */
  public Map<Kind, Double> since(CpuByThread earlier) {
    Map<Kind, Double> sums = new EnumMap<>(Kind.class);
    threads.forEach((thread, used) -> {
      Used before = earlier.threads.get(thread);
      sums.merge(used.kind, used.ms - (before == null ? 0 : before.ms), Double::sum);
    });
    double known = sums.values().stream().mapToDouble(Double::doubleValue).sum();
    sums.merge(Kind.OTHER, Math.max(0, allMs - earlier.allMs - known), Double::sum);
    return sums;
  }
}
