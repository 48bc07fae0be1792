package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A long scan has several tasks for each slot, unless they would add much work. */
class LongScansTest {
  private static final int SLOTS = 2;
  private static final int PARTS = 8;

  /** Only {@code id} is sorted. */
  private static final Map<String, String> ROWS =
      Map.of(
          "sales",
          "SELECT {f} * 500 + i AS id, (i * 8 + {f}) * 7 % 800 AS buyer, nullif(i % 7, 3) AS day,"
              + " 'n' || (i * 8 + {f}) AS note FROM range(500) r(i)",
          "buyers",
          "SELECT i * 8 + {f} AS buyer, i % 5 AS region FROM range(100) r(i)");

  @RegisterExtension static final MadeTables FILES = new MadeTables(PARTS, ROWS);
  @RegisterExtension static final MadeTables ROW_GROUPS = new MadeTables(PARTS, ROWS).inRowGroups();

  private static final Map<String, Double> LARGE = Map.of("sales", 4e9);

  private static int width(String sql, Map<String, Double> rows) throws SQLException {
    return MadeTables.plan(FILES.requestAsIf(sql, SLOTS, rows)).width();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT day, count(*), avg(buyer) FROM sales GROUP BY ROLLUP (day)",
        "SELECT sum(buyer), approx_count_distinct(note) FROM sales",
        "SELECT count(*), max(md5(note)) FROM sales WHERE regexp_matches(note, '1.7')",
        "SELECT region, sum(buyers.buyer * sales.buyer) FROM sales LEFT JOIN buyers ON day = buyers.buyer"
            + " GROUP BY region",
        "SELECT sum(buyer) FROM sales WHERE day NOT IN (SELECT region FROM buyers)",
        "SELECT b, count(day) FROM range(9) r(b) LEFT JOIN sales ON day > b GROUP BY b",
        "SELECT note FROM sales ORDER BY md5(note) LIMIT 5",
        "SELECT count(*) FROM (SELECT mad(day) AS m FROM sales LEFT JOIN buyers ON day = buyers.buyer"
            + " GROUP BY note, region) WHERE m = 0"
      })
  void piecesGiveTheSameAnswer(String sql) throws SQLException, IOException {
    for (MadeTables tables : List.of(FILES, ROW_GROUPS)) {
      assertThat(tables.answerAsIf(sql, SLOTS, LARGE).width()).isEqualTo(PARTS);
    }
    assertThat(width(sql, Map.of("sales", 1e7))).isEqualTo(SLOTS);
  }

  @Test
  void rowsThatAreOnlyFilteredKeepTheOrderOfTheFiles() throws SQLException, IOException {
    String sql = "SELECT id FROM sales WHERE damerau_levenshtein(note, 'n100') = 1";
    for (MadeTables tables : List.of(FILES, ROW_GROUPS)) {
      QueryPlan plan = MadeTables.plan(tables.requestAsIf(sql, SLOTS, Map.of("sales", 1e6)));
      assertThat(plan.stages().getFirst().tasks()).isEqualTo(PARTS);
      assertThat(tables.answer(plan)).isNotEmpty().isEqualTo(tables.plain(sql));
    }
  }

  /** These skip most rows, stop early, send many groups from each task, or are cut by a key. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT min(day), max(buyer), count(*) FROM sales",
        "SELECT sum(buyer) FROM sales WHERE note = 'n7'",
        "FROM sales ORDER BY note LIMIT 5",
        "SELECT md5(note) FROM sales WHERE day > 1 LIMIT 5",
        "SELECT max(n) FROM (SELECT count(*) AS n FROM sales GROUP BY note[2:8])",
        "SELECT max(n) FROM (SELECT sum(day) AS n FROM sales GROUP BY id)"
      })
  void othersKeepATaskForEachSlot(String sql) throws SQLException {
    assertThat(width(sql, LARGE)).isLessThanOrEqualTo(SLOTS);
  }

  @Test
  void aLargeHashTableIsNotBuiltForEachPiece() throws SQLException {
    String sql = "SELECT sum(region * day) FROM sales LEFT JOIN buyers USING (buyer)";
    assertThat(width(sql, Map.of("sales", 4e9, "buyers", 1e4))).isEqualTo(PARTS);
    assertThat(width(sql, Map.of("sales", 4e9, "buyers", 5e6))).isEqualTo(SLOTS);
  }
}
