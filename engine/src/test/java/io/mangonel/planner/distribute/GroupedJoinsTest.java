package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A join leaves its rows where many groups above it need them. */
class GroupedJoinsTest {
  /** Keys repeat, lack partners and are NULL on both sides, and some users share a name. */
  @RegisterExtension
  static final MadeTables MADE =
      new MadeTables(
          4,
          Map.of(
              "users",
              """
              SELECT nullif(n * 37 % 397, 5) AS id,
                if(n % 50 = 0, NULL, 'name of user number ' || n % 390) AS name,
                n % 3 AS plan, if(n % 2 = 0, NULL, name) AS company
              FROM (SELECT range * 4 + {f} AS n FROM range(100))
              """,
              "visits",
              """
              SELECT nullif(n * 101 % 1499, 7) AS who, n AS paid
                FROM (SELECT range * 4 + {f} AS n FROM range(400))
              WHERE who IS NULL OR who % 10 > 0
              """));

  private static final Map<String, Double> LARGE = Map.of("users", 4e6, "visits", 1e7);
  private static final String BY_NAME =
      "SELECT name, sum(paid), count(*) FROM visits JOIN users ON who = id GROUP BY name";

  @ParameterizedTest
  @ValueSource(
      strings = {
        BY_NAME,
        "SELECT name, plan, median(paid) FROM visits JOIN users ON who = id GROUP BY ALL",
        "SELECT who, count(DISTINCT paid), max(plan) FROM visits JOIN users ON who = id GROUP BY ALL",
        "SELECT name, count(paid), count(*) FROM users LEFT JOIN visits ON who = id GROUP BY ALL",
        "SELECT name, who, count(*) FROM visits RIGHT JOIN users ON who = id AND paid > id GROUP BY ALL"
      })
  void fewTasksScanAllFactsForTheirOwnGroups(String sql) throws SQLException, IOException {
    QueryPlan plan = MADE.answerAsIf(sql, 2, LARGE);

    assertThat(scansAllVisits(plan)).isTrue();
    assertThat(plan.stages())
        .filteredOn(stage -> stage.sql().contains("GROUP BY"))
        .singleElement()
        .matches(stage -> stage.sql().contains("visits_all"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT name, count(*) FROM visits LEFT JOIN users ON who = id GROUP BY ALL",
        // DuckDB would build its hash table from all of these visits.
        "SELECT name, sum(paid) FROM visits JOIN users ON who = id WHERE paid > 9 GROUP BY ALL",
        "SELECT name, count(*) FROM visits JOIN users ON who = id GROUP BY ROLLUP (name)",
        "SELECT name, count(*) FROM (SELECT who + floor(random())::INTEGER AS who FROM visits)"
            + " JOIN users ON who = id GROUP BY ALL",
        "SELECT plan, count(*) FROM visits JOIN users ON who = id GROUP BY ALL"
      })
  void otherFactsAreScannedOnce(String sql) throws SQLException, IOException {
    assertThat(scansAllVisits(MADE.answerAsIf(sql, 2, LARGE))).isFalse();
  }

  @Test
  void paddedRowsOfAllTasksMeetInOneGroup() throws SQLException, IOException {
    String sql = "SELECT who, count(*) FROM users LEFT JOIN visits ON who = id GROUP BY ALL";

    assertThat(MADE.answerAsIf(sql, 2, LARGE).stages()).hasSizeGreaterThan(1);
  }

  @Test
  void aGroupWithHalfOfTheRowsDoesNotDivideThem() throws SQLException {
    DistributeRequest even = MADE.requestAsIf(BY_NAME.replace("name", "company"), 2, LARGE);
    Tables real = MADE.tables();
    var skewed =
        new Tables(
            even.tables().sources(),
            real.selectivity(),
            real.hotKeys(),
            real.keySpan(),
            real.sampledValues());

    assertThat(scansAllVisits(MadeTables.plan(even))).isTrue();
    assertThat(scansAllVisits(MadeTables.plan(Planning.frugal(even.relation(), skewed, 2))))
        .isFalse();
  }

  @Test
  void rowsThatNoTaskCanReduceAreWorthMoreScans() throws SQLException, IOException {
    var sizes = Map.of("users", 1e6, "visits", 1e9);
    String sql = BY_NAME.replace("who", "paid % 397"); // Every visit seems to have a partner.

    assertThat(scansAllVisits(MADE.answerAsIf(sql, 2, sizes))).isFalse();
    assertThat(scansAllVisits(MADE.answerAsIf(sql.replace("sum", "mad"), 2, sizes))).isTrue();
  }

  @Test
  void manyTasksOrManyFactsAreNotWorthFurtherScans() throws SQLException, IOException {
    assertThat(scansAllVisits(MADE.answerAsIf(BY_NAME, 16, LARGE))).isFalse();
    assertThat(scansAllVisits(MADE.answerAsIf(BY_NAME, 2, Map.of("users", 1e6, "visits", 1e9))))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"who = id", "who IS NOT DISTINCT FROM id", "who + 1 = id AND paid > id"})
  void aFullJoinPadsEachRowInOneOfTheTasksThatScanIt(String condition)
      throws SQLException, IOException {
    String sql =
        "SELECT name, count(*), sum(paid) FROM visits FULL JOIN users ON %s GROUP BY name"
            .formatted(condition);

    assertThat(scansAllVisits(MADE.answerAsIf(sql, 2, LARGE))).isTrue();
  }

  private static boolean scansAllVisits(QueryPlan plan) {
    return plan.stages().stream()
        .anyMatch(stage -> stage.tasks() > 1 && stage.sql().contains("visits_all"));
  }

  @Test
  void joinedRowsAreDividedByTheKeysOfBothSides() throws SQLException {
    var join =
        (Relation.Join)
            MADE.request("SELECT who, id FROM visits JOIN users ON who = id", JoinMode.AUTO, 2)
                .relation()
                .source();
    var whole = new Distribution.Broadcast();

    assertThat(JoinedRows.distribution(join, Distribution.hashOfAll(1), whole))
        .isEqualTo(JoinedRows.distribution(join, whole, Distribution.hashOfAll(1)))
        .isEqualTo(
            new Distribution.Hash(new PartitionFunction.HashOfKeys(), List.of(Set.of(0, 1))));
  }
}
