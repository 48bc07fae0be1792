package io.mangonel.workbench.verify;

import io.mangonel.cli.demo.Host;
import io.mangonel.core.Texts;
import io.mangonel.planner.distribute.JoinMode;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/** A cluster and a plain DuckDB that have the tables of a suite. */
final class SuiteRun {
  private static final long MEMORY_MB = 2_000;
  private static final int EXECUTORS = 2;

  private final Suite suite;
  private final Resources resources;
  private final ContestCluster cluster;
  private final PlainDuckDb plain;
  private int sessions;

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
    return resources.add(connect(mode, Map.of()));
  }

  private ClusterClient connect(JoinMode mode, Map<String, String> further) {
    Map<String, String> settings = new HashMap<>(further);
    settings.put("mangonel_join_mode", mode.name().toLowerCase(Locale.ROOT));
    sessions++;
    return cluster.connect("verify-" + sessions, settings);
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

  /** Compares the queries of scripts, each in a session of its own. */
  Tally verify(List<Path> scripts, JoinMode mode, PrintStream out) throws IOException {
    Tally tally = new Tally();
    for (Path script : scripts) {
      List<String> lines =
          new String(Files.readAllBytes(script), StandardCharsets.UTF_8).lines().toList();
      try (ClusterClient client = connect(mode, ScriptRun.settings());
          var run = new ScriptRun(client, Files.createTempDirectory(suite.data(), "script"))) {
        for (LogicScript.Step step : LogicScript.read(lines)) {
          BiConsumer<String, Verdict> report =
              (sql, verdict) -> {
                tally.add(verdict);
                verdict
                    .line()
                    .ifPresent(line ->
                        out.printf(
                            "%s:%d: %s%n    %s%n",
                            script, step.line(), oneLine(line), oneLine(sql)));
              };
          ScriptSql.split(step.sql()).forEach(sql -> run.run(sql, report));
        }
      }
    }
    return tally;
  }

  private static String oneLine(String sql) {
    return Texts.inOneLine(sql);
  }
}
