package io.mangonel.workbench.verify;

import io.mangonel.cli.demo.Host;
import io.mangonel.planner.distribute.JoinMode;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A cluster and a plain DuckDB that have the tables of a suite. */
final class SuiteRun {
  private static final long MEMORY_MB = 2_000;
  private static final int EXECUTORS = 2;

  private final Suite suite;
  private final Resources resources;
  private final ContestCluster cluster;
  private final PlainDuckDb plain;

  /** Starts both; {@code resources} ends them. */
  SuiteRun(Suite suite, Resources resources) {
    this.suite = suite;
    this.resources = resources;
    this.plain =
        resources.add(PlainDuckDb.open(1, MEMORY_MB, resources.directory().resolve("spill")));
    this.cluster =
        ContestCluster.start(
            new ContestCluster.Setup(
                "cluster", resources.directory(), suite.data(), EXECUTORS, 1, MEMORY_MB),
            Host.LOCAL,
            List.of("--query-warm-up=off"),
            resources);
    ClusterClient client = connect(JoinMode.AUTO);
    suite.views().forEach(new Comparison(client, plain)::prepare);
  }

  private ClusterClient connect(JoinMode mode) {
    String name = mode.name().toLowerCase(Locale.ROOT);
    return resources.add(cluster.connect("verify-" + name, Map.of("mangonel_join_mode", name)));
  }

  /** Compares all statements, and prints those of which there is something to say. */
  Tally verify(JoinMode mode, PrintStream out) {
    var comparison = new Comparison(connect(mode), plain);
    Tally tally = new Tally();
    for (String sql : suite.statements()) {
      Verdict verdict = comparison.verdict(sql);
      tally.add(verdict);
      verdict.line().ifPresent(line -> out.println(line + "\n    " + oneLine(sql)));
    }
    return tally;
  }

  private static String oneLine(String sql) {
    return sql.replaceAll("\\s*\\R\\s*", " ");
  }
}
