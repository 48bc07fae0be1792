package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Few tasks each scan a whole table where that is quicker than passing its rows on. */
class OwnPartitionTest {
  @RegisterExtension static final MadeTables TABLES = SalesTables.make();

  private static boolean scansInEachTask(QueryPlan plan) {
    return plan.stages().stream().anyMatch(stage -> stage.sql().contains("\"sales_all\""));
  }

  /** The last two meet rows that were shuffled, so both ways must name the same task. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT buyer, median(amount) FROM sales WHERE amount > 3 GROUP BY buyer",
        "SELECT day, buyer // 9, median(amount) FROM sales GROUP BY ALL",
        "SELECT buyer, lag(amount) OVER (PARTITION BY buyer ORDER BY sale) FROM sales",
        "SELECT mad(amount), max(day) FROM sales",
        "SELECT sale, day FROM sales EXCEPT SELECT score + 1, kind % 3 FROM buyers WHERE kind < 9",
        "FROM (SELECT buyer, median(amount) FROM sales GROUP BY 1) FULL JOIN buyers ON buyer = id"
      })
  void eachRowIsInOneTask(String sql) throws SQLException, IOException {
    for (int slots : List.of(2, 3)) {
      assertThat(TABLES.answerAsIf(sql, slots, SalesTables.LARGE))
          .matches(OwnPartitionTest::scansInEachTask);
    }
  }

  /** Of the last filter, the planner cannot tell whether a sample has answered it. */
  @ParameterizedTest
  @CsvSource({
    "'', 8",
    "WHERE amount < 9, 2",
    "WHERE amount + random() >= 1, 2",
    "WHERE amount < 999, 2"
  })
  void otherRowsAreShuffled(String filter, int slots) throws SQLException, IOException {
    assertThat(
            scansInEachTask(
                TABLES.answerAsIf(
                    "SELECT buyer, median(amount) FROM sales " + filter + " GROUP BY buyer",
                    slots,
                    SalesTables.LARGE)))
        .isFalse();
  }
}
