package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first rows of an ordered window are computed from the first rows of each task. */
class LimitedWindowsTest {
  @RegisterExtension static final MadeTables TABLES = SalesTables.make();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | rank() OVER (ORDER BY buyer DESC) | ORDER BY w, sale
          true  | dense_rank() OVER (ORDER BY buyer NULLS FIRST) | ORDER BY buyer NULLS FIRST, sale DESC
          true  | rank() OVER (ORDER BY buyer * amount DESC) | ORDER BY buyer * amount DESC, -sale
          true  | row_number() OVER o | ORDER BY w
          true  | row_number() OVER o | ''
          true  | rank() OVER o + lag(amount, 3) OVER o | ORDER BY buyer, sale
          true  | sum(amount) OVER (o ROWS 5 PRECEDING) | ORDER BY buyer, sale
          false | rank() OVER o | ORDER BY w DESC
          false | rank() OVER o | ORDER BY buyer NULLS FIRST, sale
          false | rank() OVER o | ORDER BY buyer, amount, sale
          false | rank() OVER o + rank() OVER (ORDER BY amount) | ORDER BY buyer, sale
          false | rank() OVER o | QUALIFY w % 2 = 0 ORDER BY w
          false | rank() OVER (PARTITION BY day ORDER BY buyer) | ORDER BY w, sale
          false | rank(ORDER BY amount) OVER o | ORDER BY w, sale
          false | sum(amount) OVER (ORDER BY buyer) | ORDER BY buyer, sale
          false | lag(amount) OVER o | ORDER BY w, sale
          false | lag(amount, -1) OVER o | ORDER BY buyer, sale
          false | lead(amount) OVER (o ROWS 5 PRECEDING) | ORDER BY buyer, sale
          false | percent_rank() OVER (o ROWS 5 PRECEDING) | ORDER BY buyer, sale
          """)
  void onlyRowsThatNoCallNeedsAreDropped(boolean limited, String call, String order)
      throws SQLException, IOException {
    String sql =
        "SELECT sale, %s AS w FROM sales WINDOW o AS (ORDER BY buyer, sale) %s LIMIT 70 OFFSET 3"
            .formatted(call, order);
    QueryPlan plan = MadeTables.plan(TABLES.requestAsIf(sql, 8, SalesTables.LARGE));

    assertThat(TABLES.answer(plan)).isEqualTo(TABLES.plain(sql));
    assertThat(plan.stages().getFirst().sql().contains("LIMIT 73")).isEqualTo(limited);
  }
}
