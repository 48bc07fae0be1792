package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A planner and a plain DuckDB over one directory, which statements name as {@code {dir}}. */
record PlannedFiles(Path directory, Path work, Planner planner, Database plain)
    implements AutoCloseable {
  PlannedFiles(Path directory, Path work) throws SQLException {
    this(directory, work, Planner.open(List.of(directory)), new Database());
  }

  String here(String sql) {
    return sql.replace("{dir}", directory.toString());
  }

  void write(String query, String file) throws SQLException, IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    Path written = work.resolve("new" + file.substring(file.lastIndexOf('.')));
    plain.execute("COPY (" + query + ") TO " + Sql.literal(written.toString()));
    Files.move(written, path, StandardCopyOption.REPLACE_EXISTING);
  }

  QueryPlan plan(String sql) {
    var settings = new TreeMap<>(Map.of("mangonel_join_mode", "hash"));
    PlanResult result = planner.plan(new PlanRequest(here(sql), settings, List.of(), "/", 2, 2));
    assertThat(result).as(sql).isInstanceOf(PlanResult.Query.class);
    return ((PlanResult.Query) result).plan();
  }

  /** Checks the answer, and returns whether several tasks made it. */
  boolean answersAsDuckDb(String sql) throws SQLException, IOException {
    QueryPlan plan = plan(sql);
    assertThat(new StageRunner(plain, Files.createTempDirectory(work, "job"), false).run(plan))
        .as(sql)
        .satisfies(SameRows.as(plain.rows(here(sql))));
    assertThat(String.valueOf(plan.fallback())).doesNotContain("defect");
    return plan.stages().size() > 1;
  }

  @Override
  public void close() throws SQLException {
    planner.close();
    plain.close();
  }
}
