package io.mangonel.workbench.bench;

import io.mangonel.cli.demo.Host;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestAnswer;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.Contestant;
import io.mangonel.workbench.contest.CpuByThread;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import io.mangonel.workbench.verify.Suite;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs each query on each contestant in turn, so that all meet the same machine. */
final class TpchBenchmark {
  private static final String JOIN_MODE = "mangonel_join_mode";

  private final TpchReport.Setup setup;
  private final Suite suite;
  private final long limitMs;
  private final Resources resources;
  private final List<String> serverFlags;

  TpchBenchmark(
      TpchReport.Setup setup,
      Suite suite,
      long limitMs,
      Resources resources,
      List<String> serverFlags) {
    this.setup = setup;
    this.suite = suite;
    this.limitMs = limitMs;
    this.resources = resources;
    this.serverFlags = serverFlags;
  }

  /** Prints a line after each query, and the totals. */
  TpchReport run(List<Integer> queries, boolean why, PrintStream out) {
    int threads = setup.executors();
    out.println(setup.describe());
    PlainDuckDb plain =
        resources.add(
            PlainDuckDb.open(threads, setup.memoryMb(), resources.directory().resolve("spill")));
    suite.views().forEach(plain::execute);
    ClusterClient one = startCluster(cluster("one", 1, threads), out);
    ClusterClient several =
        startCluster(cluster("several", threads, 1).withSlots(setup.slots()), out);
    for (Contestant contestant : List.of(plain, one, several)) {
      warmUp(contestant);
    }
    out.println(TpchReport.HEADER);
    List<TpchReport.Line> lines = new ArrayList<>();
    for (int query : queries) {
      TpchReport.Line line = line(query, plain, one, several);
      lines.add(line);
      out.println(line.text());
      line.problems().forEach(problem -> out.println("     " + problem));
      if (why) {
        explain(query, plain, out);
        explain(query, several, out);
      }
    }
    TpchReport report = new TpchReport(setup, lines);
    out.println(report.summary());
    LastStages.in(several.executorLogs()).text().ifPresent(out::println);
    return report;
  }

  private ContestCluster.Setup cluster(String name, int executors, int threads) {
    long memoryMb = setup.memoryMb() / executors;
    return new ContestCluster.Setup(
            name, resources.directory(), suite.data(), executors, threads, memoryMb)
        .withDecoding(setup.decodes());
  }

  private ClusterClient startCluster(ContestCluster.Setup servers, PrintStream out) {
    String name = servers.name();
    ContestCluster cluster = ContestCluster.start(servers, Host.LOCAL, serverFlags, resources);
    cluster
        .warmUp()
        .ifPresent(took ->
            out.printf(
                Locale.ROOT,
                "warm-up  of %s: %.1f s, and %.1f s of processor time that no line below counts%n",
                name,
                took.time().toMillis() / 1e3,
                took.cpuMs() / 1e3));
    String mode = setup.joinMode().toLowerCase(Locale.ROOT);
    ClusterClient client = resources.add(cluster.connect("bench", Map.of(JOIN_MODE, mode)));
    for (String view : suite.views()) {
      expectAnswer(client, view);
    }
    return client;
  }

  private void warmUp(Contestant contestant) {
    expectAnswer(
        contestant,
        suite.views().stream()
            .map(view -> "SELECT count(*) FROM (" + view.split(" AS ", 2)[1] + ")")
            .collect(Collectors.joining(" UNION ALL ")));
  }

  private void explain(int query, Contestant contestant, PrintStream out) {
    String sql = "EXPLAIN ANALYZE " + suite.statements().get(query - 1);
    out.printf("%n-- query %s on %s%n", query, contestant.name());
    Outcome.expectAnswer(contestant, sql, limitMs)
        .answer()
        .rows()
        .forEach(row -> out.println(row.getLast()));
  }

  private void expectAnswer(Contestant contestant, String sql) {
    Outcome.expectAnswer(contestant, sql, limitMs);
  }

  private TpchReport.Line line(
      int query, PlainDuckDb plain, ClusterClient one, ClusterClient several) {
    List<Outcome> byPlain = new ArrayList<>();
    List<Outcome> byOne = new ArrayList<>();
    List<Outcome> bySeveral = new ArrayList<>();
    List<Double> schedulerMs = new ArrayList<>();
    List<Double> tasksMs = new ArrayList<>();
    String sql = suite.statements().get(query - 1);
    long oneBeforeMs = one.cpuMs();
    long severalBeforeMs = several.cpuMs();
    for (int run = 0; run < setup.runs(); run++) {
      byPlain.add(Outcome.of(plain, sql, limitMs));
      byOne.add(Outcome.of(one, sql, limitMs));
      one.awaitDecoded(limitMs);
      CpuByThread threads = several.cpuByThread();
      long beforeMs = several.schedulerCpuMs();
      bySeveral.add(Outcome.of(several, sql, limitMs));
      schedulerMs.add((double) (several.schedulerCpuMs() - beforeMs));
      tasksMs.add(several.cpuByThread().since(threads).getOrDefault(CpuByThread.Kind.TASKS, 0.0));
      several.awaitDecoded(limitMs);
    }
    long oneCpuMs = one.cpuMs() - oneBeforeMs;
    long severalCpuMs = several.cpuMs() - severalBeforeMs;
    @Nullable ContestAnswer expected = firstAnswer(byPlain).orElse(null);
    return new TpchReport.Line(
        query,
        expected == null ? 0 : expected.rows().size(),
        expected == null ? "" : expected.checksum(),
        several.stagesOfNewestJob(),
        TpchReport.Cell.of(byPlain, expected),
        TpchReport.Cell.of(byOne, expected).withAllCpuMs(oneCpuMs),
        TpchReport.Cell.of(bySeveral, expected).withAllCpuMs(severalCpuMs),
        Figures.median(schedulerMs),
        Figures.median(tasksMs));
  }

  private static Optional<ContestAnswer> firstAnswer(List<Outcome> outcomes) {
    for (Outcome outcome : outcomes) {
      if (outcome instanceof Outcome.Answered answered) {
        return Optional.of(answered.answer());
      }
    }
    return Optional.empty();
  }
}
