package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rows of a hot join key are spread over the tasks, and answers stay DuckDB's. */
class HotKeysTest {
  private static final int FILES = 4;

  /** Of the visits, half are of user 7 and a quarter of nobody. User 7 has two rows. */
  private static final Map<String, String> TABLES =
      Map.of(
          "visits",
          """
          SELECT hash(i) % 100000 AS visit, hash(i, 1) % 5 AS clicks, (hash(i) % 2500)::INTEGER AS even,
            CASE i % 4 WHEN 0 THEN NULL WHEN 1 THEN hash(i) % 2500 ELSE 7 END::INTEGER AS who,
            (make_timestamp_ns(i) || 'Z')::TIMESTAMPTZ_NS AS seen, make_timestamp_ns(i) AS local,
            'u' || who AS login, CASE WHEN i % 8 = 0 THEN even ELSE 99999 END AS stranger
          FROM range({f} * 3000, {f} * 3000 + 3000) r(i)\
          """,
          "users",
          """
          SELECT CASE i WHEN 1000 THEN 7 ELSE nullif(i * 7 % 2000, 21) END::INTEGER AS id,
            id::BIGINT AS wide, 'u' || id AS name, i % 4 AS rank
          FROM range(2000) r(i) WHERE i % 4 = {f}\
          """);

  private static final String SUMS = "SELECT count(*), count(rank), sum(visit * (rank + 1)) FROM ";

  @RegisterExtension static final MadeTables MADE = new MadeTables(FILES, TABLES);

  static Stream<String> spread() {
    return Stream.of(
        SUMS + "visits JOIN users ON who = id",
        SUMS + "visits LEFT JOIN users ON who = id",
        SUMS + "users RIGHT JOIN visits ON who = id",
        SUMS + "visits JOIN users ON who = wide",
        SUMS + "visits LEFT JOIN users ON login = name",
        SUMS + "visits LEFT JOIN users ON stranger = id",
        SUMS + "visits LEFT JOIN users ON who = id AND clicks > rank",
        SUMS + "visits LEFT JOIN users ON who = id AND (clicks + rank) % 2 = 0",
        // Only a column of nanoseconds tells the rows of the hot key apart.
        "SELECT rank, max(epoch_ns(seen) * rank) FROM visits JOIN users ON who = id GROUP BY rank",
        "SELECT rank, max(epoch_ns(local) * rank) FROM visits JOIN users ON who = id GROUP BY rank",
        // The rows of a key are not in one task afterwards.
        "SELECT who, count(DISTINCT visit + rank) FROM visits JOIN users ON who = id GROUP BY who",
        "SELECT sum(n) FROM (SELECT count(visit + rank) OVER (PARTITION BY id) AS n"
            + " FROM visits JOIN users ON who = id)");
  }

  static Stream<String> byKeyAlone() {
    return Stream.of(
        SUMS + "visits JOIN users ON even = id",
        SUMS + "visits JOIN users ON who = id WHERE who <> 7",
        // A repeated row of these users would appear once for each task without a partner.
        SUMS + "users LEFT JOIN visits ON who = id",
        SUMS + "visits FULL JOIN users ON who = id",
        SUMS + "visits JOIN users ON who IS NOT DISTINCT FROM id",
        SUMS + "visits JOIN users ON who = id AND clicks = rank");
  }

  @ParameterizedTest
  @MethodSource("spread")
  void hotKeysAreSpread(String sql) throws SQLException, IOException {
    assertThat(spreads(sql)).isTrue();
    MADE.answerAsDuckDb(sql, 2, FILES);
  }

  @ParameterizedTest
  @MethodSource("byKeyAlone")
  void otherJoinsGoByTheirKeys(String sql) throws SQLException, IOException {
    assertThat(spreads(sql)).isFalse();
    MADE.answerAsDuckDb(sql, 2, FILES);
  }

  @Test
  void tasksGetAboutEqualShares() throws SQLException, IOException {
    var plan =
        MadeTables.plan(
            MADE.request(SUMS + "visits LEFT JOIN users ON who = id", JoinMode.HASH, FILES));

    assertThat(MADE.column(plan, 2, "c0"))
        .hasSize(FILES)
        .allMatch(rows -> Long.parseLong(rows) < 6000);
  }

  private boolean spreads(String sql) throws SQLException {
    return QueryDistributor.cut(MADE.request(sql, JoinMode.HASH, FILES), FILES).stages().stream()
        .flatMap(stage -> stage.readings().stream())
        .anyMatch(reading -> reading.function() instanceof PartitionFunction.NamedTask);
  }
}
