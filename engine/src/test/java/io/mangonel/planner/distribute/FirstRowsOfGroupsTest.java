package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks send only their candidates for the first rows of a group, and answers stay DuckDB's. */
class FirstRowsOfGroupsTest {
  private static final int FILES = 3;
  private static final int FILE_ROWS = 4_000;

  /**
   * The column seq is unique and in no order, and level has ties. Every second row has no note, and
   * device 1 has none at all. Device 2 has no time, and device 3 has one in the first file only.
   */
  private static final Map<String, String> TABLES =
      Map.of(
          "readings",
          """
          SELECT nullif(i % 7, 6)::INTEGER AS device, i * 7919 % 12007 AS seq,
            nullif(i * 31 % 1009, 5)::INTEGER AS level,
            CASE WHEN i % 2 = 0 AND i % 7 <> 1 THEN 'note ' || i END AS note,
            CASE WHEN i % 7 <> 2 AND (i % 7 <> 3 OR {f} = 0)
              THEN TIMESTAMP '2020-01-01' + to_seconds(seq) END AS time,
            (seq / 8)::DECIMAL(9, 3) AS price, if(i = 5000, 'nan'::DOUBLE, seq / 4) AS heat
          FROM range({f} * 4000, {f} * 4000 + 4000) r(i)\
          """);

  @RegisterExtension static final MadeTables MADE = new MadeTables(FILES, TABLES);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM readings QUALIFY row_number() OVER (PARTITION BY device ORDER BY seq DESC) <= 3",
        "SELECT seq, row_number() OVER (PARTITION BY device ORDER BY time, seq) AS n"
            + " FROM readings QUALIFY n = 2",
        "SELECT seq, rank() OVER (PARTITION BY device ORDER BY level NULLS FIRST) AS n"
            + " FROM readings QUALIFY n < 9",
        "SELECT seq, dense_rank() OVER (ORDER BY level DESC) AS n FROM readings QUALIFY n BETWEEN 2 AND 4",
        "SELECT n, seq + 1 FROM (SELECT rank() OVER (PARTITION BY device % 2 ORDER BY level) AS n, *"
            + " FROM readings) WHERE n <= 20 AND note IS NULL",
        "SELECT DISTINCT ON (device) device, note FROM readings ORDER BY device, time DESC, seq",
        "SELECT DISTINCT ON (y, device) 3 AS y, device, seq FROM readings ORDER BY y, device, seq",
        "SELECT DISTINCT ON (y, z) * FROM (SELECT 2024 AS y, 'web' AS z, seq FROM readings) ORDER BY seq",
        "SELECT seq FROM (SELECT 2 AS y, 'web' AS z, seq FROM readings)"
            + " QUALIFY row_number() OVER (PARTITION BY y, z ORDER BY y, seq) < 3",
        "SELECT DISTINCT ON (device + 1) seq FROM readings ORDER BY -seq",
        "SELECT device, arg_max(note, seq), arg_min(note, time), max_by(seq, price) FROM readings GROUP BY 1",
        "SELECT device, arg_max(note, seq, 3) FROM readings GROUP BY 1",
        "SELECT device, arg_max_null(note, time), arg_min_null(note, time) FROM readings GROUP BY 1",
        "SELECT device, first(note ORDER BY time DESC, seq), last(note ORDER BY seq)"
            + " FROM readings GROUP BY 1",
        "SELECT arg_max(seq, heat), min_by(price, note), arg_max(price, price), argmax([seq], time)"
            + " FROM readings",
        "SELECT device, arg_max(note, seq) FILTER (level < 50) FROM readings GROUP BY ROLLUP (device)",
        "SELECT arg_max(note, seq), arg_min_null(seq, time) FROM readings WHERE level + device < 0",
        "SELECT count(DISTINCT device), count(DISTINCT level % 3), arg_max(note, seq) FROM readings"
      })
  void fewRowsTravel(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 2, FILES);
    QueryPlan plan = MadeTables.plan(MADE.request(sql, JoinMode.AUTO, FILES));

    assertThat(plan.stages().getFirst().tasks()).isEqualTo(FILES);
    assertThat(MADE.column(plan, 0, "1")).hasSizeBetween(1, FILES * FILE_ROWS / 20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT seq FROM readings QUALIFY row_number() OVER (PARTITION BY device ORDER BY seq) > 1700",
        "SELECT seq, count(*) OVER (PARTITION BY device) FROM readings"
            + " QUALIFY row_number() OVER (PARTITION BY device ORDER BY seq) = 1",
        "SELECT seq, row_number() OVER (PARTITION BY device ORDER BY seq) AS n FROM readings"
            + " QUALIFY n = 1 OR level = 7",
        "SELECT seq FROM readings QUALIFY ntile(500) OVER (PARTITION BY device ORDER BY seq) = 1",
        "SELECT seq FROM readings QUALIFY row_number() OVER (PARTITION BY level ORDER BY seq) <= 5",
        "SELECT device, arg_max(note, seq, 10001) FROM readings GROUP BY 1",
        "SELECT device, arg_max(seq, [level, seq]) FROM readings GROUP BY 1",
        "SELECT device, arg_max(device, random()) FROM readings GROUP BY 1"
      })
  void allRowsTravel(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, FILES);
    QueryPlan plan = MadeTables.plan(MADE.request(sql, JoinMode.AUTO, FILES));

    assertThat(MADE.column(plan, 0, "1")).hasSize(FILES * FILE_ROWS);
  }
}
