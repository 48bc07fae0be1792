package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Relation;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A sort inside a statement is left out only if nothing can use its order. */
class UnusedSortsTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  private static final String SORTED = "(FROM heads ORDER BY b DESC, a)";

  static Stream<String> unused() {
    return Stream.of(
        """
        SELECT c, sum(b), count(DISTINCT t) FROM $S GROUP BY c;
        SELECT sum(b) FROM (SELECT DISTINCT ON (b) * FROM heads ORDER BY b, a DESC) WHERE a % 2 = 0;
        FROM (SELECT DISTINCT ON (b) * FROM heads ORDER BY b, a DESC) JOIN lines USING (a);
        FROM $S ORDER BY t, a LIMIT 7;
        FROM lines WHERE b NOT IN (SELECT b FROM $S);
        SELECT DISTINCT c FROM $S;
        SELECT sum(a * w) FROM (SELECT a, rank() OVER (PARTITION BY c ORDER BY a) AS w FROM $S);
        SELECT max(b) FROM (FROM $S UNION ALL FROM lines) LIMIT 1;
        WITH s AS MATERIALIZED $S SELECT count(*) FROM s WHERE b > (SELECT avg(b) FROM s)
        """
            .split(";"));
  }

  static Stream<String> used() {
    return Stream.of(
        """
        SELECT a + 1 FROM $S WHERE a % 2 = 0;
        SELECT unnest([a, b]) FROM $S;
        FROM $S WHERE a > (SELECT avg(a) FROM lines);
        FROM $S WHERE a IN (SELECT b FROM lines);
        FROM $S UNION ALL FROM lines;
        SELECT c, list(a)::VARCHAR FROM $S GROUP BY c;
        SELECT count(*), string_agg(t) FROM $S;
        FROM $S ORDER BY b DESC;
        SELECT count(p) FROM (SELECT lag(a) OVER (PARTITION BY c ORDER BY (SELECT NULL)) AS p FROM $S);
        SELECT first(a), last(a) FROM $S;
        SELECT arg_max(a, c) FROM $S;
        SELECT sum(a) FROM (FROM $S OFFSET 9);
        SELECT sum(a) FROM (SELECT DISTINCT ON (c) a FROM $S);
        SELECT sum(a * n) FROM (SELECT a, row_number() OVER () AS n FROM $S);
        SELECT sum(a * n) FROM (SELECT a, sum(a) OVER (ROWS 2 PRECEDING) AS n FROM $S);
        SELECT sum(n) FROM (SELECT row_number() OVER (PARTITION BY c ORDER BY c) AS n FROM $S);
        SELECT count(*) FROM (FROM $S JOIN lines USING (a) LIMIT 5);
        SELECT sum(a * random()) > 0 FROM $S;
        WITH s AS MATERIALIZED $S SELECT (SELECT string_agg(t) FROM s), (SELECT sum(a) FROM s)
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("unused")
  void anUnusedSortIsLeftOut(String sql) throws SQLException, IOException {
    assertThat(statement(sql).sorts()).isTrue();
    assertThat(UnusedSorts.removedFrom(statement(sql)).orElseThrow().sorts()).isFalse();
    MADE.answerAsDuckDb(sql.replace("$S", SORTED), 3);
  }

  @ParameterizedTest
  @MethodSource("used")
  void aSortWhoseOrderMayShowStays(String sql) throws SQLException, IOException {
    assertThat(statement(sql).sorts()).isTrue();
    assertThat(UnusedSorts.removedFrom(statement(sql))).isEmpty();
    MADE.answerAsDuckDb(sql.replace("$S", SORTED), 3);
  }

  @Test
  void onlyALargeSortIsWorthLeavingOut() throws SQLException, IOException {
    String sql = "SELECT c, sum(b) FROM " + SORTED + " GROUP BY c";

    assertThat(MADE.answerAsIf(sql, 2, Map.of("heads", 1e7)).stages())
        .noneMatch(stage -> stage.sql().contains("ORDER BY"));
    assertThat(MADE.answerInFewStages(sql).stages())
        .anyMatch(stage -> stage.sql().contains("ORDER BY"));
  }

  private static Relation statement(String sql) throws SQLException {
    return MADE.request(sql.replace("$S", SORTED), JoinMode.AUTO, 3).relation();
  }
}
