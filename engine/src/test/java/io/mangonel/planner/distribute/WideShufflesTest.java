package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.stage.QueryPlan;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However many slots a cluster has, the files of a job's shuffles are bounded. */
class WideShufflesTest {
  private static final int ROW_GROUPS = 20_000;
  private static final double ROWS = 1e12;
  private static final String GROUPS = "SELECT id, median(day) FROM orders GROUP BY id";

  @RegisterExtension
  static final MadeTables TABLES =
      new MadeTables(
          1,
          Map.of(
              "orders",
              "SELECT i * 7 % 1000 AS id, i * 11 % 1000 AS buyer, i % 7 AS day FROM range(1000) r(i)",
              "buyers",
              "SELECT i * 13 % 1000 AS buyer, 'b' || i AS name FROM range(1000) r(i)"));

  private static QueryPlan plan(String sql, int slots) throws SQLException {
    DistributeRequest few = TABLES.requestAsIf(sql, slots, Map.of("orders", ROWS, "buyers", ROWS));
    var sources = new TreeMap<>(few.tables().sources());
    sources.replaceAll((name, old) -> {
      var groups = Collections.nCopies(ROW_GROUPS, (long) ROWS / ROW_GROUPS);
      var file = new SourceFile(old.files().getFirst().pin(), groups);
      return new TableSource(
          name, old.function(), old.options(), old.columns(), List.of(file), old.statistics());
    });
    var tables = new Tables(sources, few.tables().selectivity());
    return MadeTables.plan(Planning.frugal(few.relation(), tables, slots));
  }

  @ParameterizedTest
  @ValueSource(ints = {1_024, 1_025, 1_111, 8_000})
  void oneShuffleHasAllPartitionsThatAStatusCanList(int slots) throws SQLException {
    QueryPlan plan = plan("SELECT max(m) FROM (" + GROUPS + ") g(id, m)", slots);

    assertThat(plan.width()).isEqualTo(1_024);
    assertThat(WideShuffles.files(plan)).isEqualTo(1_024 * 1_024);
  }

  @Test
  void severalShufflesShareTheBound() throws SQLException {
    String sql =
        "SELECT max(m) FROM (SELECT name, median(day) AS m FROM orders JOIN buyers USING (buyer)"
            + " GROUP BY name)";

    assertThat(plan(sql, 500).width()).isEqualTo(500);
    assertThat(WideShuffles.files(plan(sql, 8_000)))
        .isBetween(WideShuffles.FILES_MAX / 2, WideShuffles.FILES_MAX);
  }

  @Test
  void aScanWithoutSuchAShuffleIsNotBounded() throws SQLException {
    assertThat(plan("SELECT sum(day * buyer) FROM orders", 8_000).width())
        .isGreaterThan(WideShuffles.PARTITIONS_MAX);
  }
}
