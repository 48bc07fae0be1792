package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.TypeText;
import io.mangonel.planner.stage.StageInput;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Values are computed once, and ahead of the operators that would carry or multiply their sources.
 */
class EarlyValuesTest {
  @RegisterExtension
  static final MadeTables MADE =
      new MadeTables(
          3,
          Map.of(
              "events",
              """
              SELECT i AS id, if(i % 11 = 0, NULL, {k: nullif(i * 7 % 60, 3), note: 'n' || i % 40,
                geo: if(i % 5 = 0, NULL, {x: i % 9, y: i}), tags: range(i % 3),
                m: MAP {'a' || i % 2: i}}) AS r,
                          1 AS shop
              FROM range({f} * 30, {f} * 30 + 30) t(i)\
              """,
              "words",
              "SELECT i AS id, 'w' || nullif(i % 40, 7) AS t FROM range({f}, 90, 3) r(i)"));

  /** Each gives the columns of the events. An @ stands for any field of integers. */
  private static final List<String> OPERATORS =
      List.of(
          "FROM $ WHERE r.@ IS DISTINCT FROM 1",
          "SELECT a.r.@ AS id, b.r FROM $ a FULL JOIN $ b ON a.r.k = b.id",
          "SELECT b.r.@ AS id, a.r FROM $ a LEFT JOIN $ b ON a.id = b.r.k AND a.r.@ + b.r.@ > 2",
          "SELECT a.id, b.r FROM $ a JOIN $ b ON md5(a.r.note) = md5(b.r.note)",
          "FROM $ a SEMI JOIN $ b ON a.r.@ = b.r.@ AND a.r.@ + b.r.@ > 2",
          "FROM (FROM $ WHERE id < 9) a ANTI JOIN $ b ON a.r.@ = b.r.@",
          "SELECT (r.@ IN (SELECT r.@ FROM $))::BIGINT AS id, r FROM $",
          "SELECT id, (SELECT r FROM events WHERE id = a.r.@) AS r FROM $ a",
          "SELECT a.r.@ AS id, b.r FROM $ a ASOF LEFT JOIN events b ON a.r.@ >= b.r.geo.y",
          "SELECT max(r.@) OVER (PARTITION BY md5(r.note) ORDER BY r.@) AS id, r FROM $",
          "SELECT id, max(r) OVER (PARTITION BY r.@) AS r FROM $",
          "SELECT quantile_disc(r.@, 0.5) AS id, min(r) AS r FROM $ GROUP BY ROLLUP (r.@)",
          "SELECT unnest(r.tags) AS id, r FROM $",
          "SELECT a.r.@ AS id, u.r FROM $ a, unnest([a.r, NULL]) u(r)",
          "SELECT list_transform(r.tags, lambda x: x + r.@)[1] AS id, r FROM $",
          "FROM $ UNION ALL FROM $",
          "FROM $ UNION FROM $",
          "FROM $ ORDER BY r.@, id, r LIMIT 50",
          "FROM $ ORDER BY r.@");

  static IntStream seeds() {
    return ComposedQueries.seeds(40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void fieldsPassAnyOperators(int seed) throws SQLException, IOException {
    Random random = Random.from(new SplittableRandom(seed));
    List<String> fields = List.of("k", "geo.x", "geo['y']", "tags[2]", "m['a1']");
    String sql;
    do {
      sql =
          Pattern.compile("@")
              .matcher("SELECT id, r.@, r.@ FROM " + rows(random, 2))
              .replaceAll(_ -> fields.get(random.nextInt(fields.size())));
    } while (MADE.plain(sql).isEmpty() || !MADE.isUnderstood(sql));
    MADE.answerAsDuckDb(sql, 2 + seed % 2);
  }

  private static String rows(Random random, int depth) {
    return depth == 0
        ? "(SELECT id, r FROM events)"
        : "("
            + Pattern.compile("\\$")
                .matcher(OPERATORS.get(random.nextInt(OPERATORS.size())))
                .replaceAll(_ -> rows(random, depth - 1))
            + ")";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT t, sum(r.geo.x), max(r.m['a1']), max(r.tags[1]) FROM events"
            + " JOIN words ON r.k = words.id GROUP BY t",
        "SELECT r.geo.x FROM events WHERE r.note > 'n1'"
            + " QUALIFY rank() OVER (PARTITION BY r.k ORDER BY id) = 1",
        "SELECT mad(r.geo.x) FROM (FROM events UNION ALL FROM events) GROUP BY r.k"
      })
  void noStructCrossesAnExchangeForItsFields(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 3);
    assertThat(exchanges(sql))
        .flatMap(StageInput.Exchange::types)
        .isNotEmpty()
        .allMatch(type -> TypeText.parse(type).isScalar());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM words a JOIN words b ON md5(a.t) = md5(b.t)",
        "SELECT rank() OVER (PARTITION BY md5(t) ORDER BY id) FROM words"
      })
  void aCostlyKeyIsComputedAheadOfItsShuffle(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 3);
    assertThat(exchanges(sql))
        .isNotEmpty()
        .noneMatch(input -> String.valueOf(input.partition()).contains("md5"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT mad(levenshtein(t, 'w1')) FROM words GROUP BY id % 7",
        "SELECT rank() OVER (PARTITION BY id % 7 ORDER BY levenshtein(t, 'w1')) FROM words"
      })
  void noTextCrossesAnExchangeForACostlyNumber(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 3);
    assertThat(exchanges(sql))
        .flatMap(StageInput.Exchange::types)
        .isNotEmpty()
        .doesNotContain("VARCHAR");
  }

  @Test
  void rowsAheadOfAPageAreNotComputed() throws SQLException, IOException {
    String sql = "SELECT md5(t) FROM words WHERE id % 7 > 0 LIMIT 5 OFFSET 60";
    MADE.answerAsDuckDb(sql, 3);
    assertThat(MADE.plan(sql).stages().getFirst().sql()).doesNotContain("md5");
  }

  @Test
  void aKeyOfAPaddedRowIsComputedAgain() throws SQLException, IOException {
    MADE.answerAsDuckDb(
        "SELECT a.id, md5(concat(b.t, 1)) FROM words a LEFT JOIN words b ON md5(a.t) = md5(concat(b.t, 1))",
        3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT h, range FROM c, range(9)",
        "SELECT h, t FROM c LEFT JOIN words USING (id)",
        "SELECT h FROM words JOIN c ON h < t",
        "SELECT h FROM c WHERE h NOT IN (SELECT t FROM words WHERE id < 5)",
        "SELECT h, unnest(range(id)) FROM c",
        "SELECT h, x FROM c, unnest([h, NULL]) u(x)",
        "SELECT h FROM c WHERE len(h)::TINYINT > 1",
        "SELECT h, rank() OVER (ORDER BY h) FROM c"
      })
  void aComputedColumnStaysBelowItsReaders(String reader) throws SQLException, IOException {
    String sql = "WITH c AS (SELECT id, md5(t) AS h FROM words) " + reader;
    MADE.answerAsDuckDb(sql, 1);
    String printed = MadeTables.plan(MADE.request(sql, JoinMode.AUTO, 1)).stages().getFirst().sql();
    assertThat(printed)
        .containsOnlyOnce("md5(")
        .containsPattern("SELECT[^()]*md5\\([^()]*\\)[^()]*FROM \"words\" AS t\\d+\\s*\\)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT s::INT FROM (FROM c ORDER BY id % 2, id LIMIT 9)",
        "SELECT t FROM (FROM c ORDER BY id % 2, id LIMIT 9) JOIN words ON s::BIGINT = words.id"
      })
  void rowsBeyondALimitAreNotComputed(String reader) throws SQLException, IOException {
    MADE.answerAsDuckDb(
        "WITH c AS (SELECT id, id || repeat('x', id % 2) AS s FROM words) " + reader, 1, 3);
  }

  @Test
  void rowsThatAJoinDropsAreNotComputed() throws SQLException, IOException {
    String sql =
        "SELECT sum(n) FROM (SELECT id, (id || repeat('x', id % 2))::INT AS n FROM words)"
            + " JOIN (SELECT id * 2 AS id FROM events WHERE id < 4) USING (id)";
    assertThat(MADE.answer(MadeTables.plan(MADE.request(sql, JoinMode.BROADCAST, 3))))
        .containsExactly(List.of("12"));
  }

  @Test
  void aFilterOnTheKeyOfAWindowStaysAboveIt() throws SQLException, IOException {
    String sql =
        """
        FROM (SELECT s::INT AS v, count(*) OVER (PARTITION BY id, s::INT ORDER BY s)
          FROM (SELECT id, id || repeat('x', id % 2) AS s FROM words)
          ANTI JOIN (FROM events WHERE id % 2 = 1) USING (id))
        WHERE v > 0\
        """;
    MADE.answerAsDuckDb(sql, 3);
  }

  @Test
  void aFieldDisplacesNoOtherKeyOfItsJoin() throws SQLException {
    String sql =
        "SELECT count(*) FROM events a JOIN events b ON a.r.geo.x = b.r.geo.x AND a.shop = b.shop";
    assertThat(MadeTables.plan(MADE.requestAsIf(sql, 3, Map.of("events", 1e8))).stages())
        .noneMatch(stage -> stage.sql().contains("OR NULL"));
  }

  @Test
  void costlyRowsAreNotMadeAgainForTheTotalsOfAWindow() throws SQLException, IOException {
    String sql =
        "SELECT max(n / total) FROM (SELECT n, sum(n) OVER () AS total"
            + " FROM (SELECT levenshtein(t, 'w1') AS n FROM words))";
    assertThat(MADE.answerAsIf(sql, 3, Map.of("words", 1e8)).stages())
        .filteredOn(stage -> stage.sql().contains("levenshtein"))
        .hasSize(1);
  }

  private static List<StageInput.Exchange> exchanges(String sql) throws SQLException {
    return MadeTables.plan(MADE.request(sql, JoinMode.HASH, 3)).stages().stream()
        .flatMap(stage -> stage.inputs().stream())
        .filter(StageInput.Exchange.class::isInstance)
        .map(StageInput.Exchange.class::cast)
        .toList();
  }
}
