package io.mangonel.planner.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which numbers of a statement do not matter. */
class SharedTextTest {
  @Test
  void namesDependOnNoNumberThatIsOne() {
    assertThat(SharedText.ofNames("SELECT a1, 42, 1.50 FROM \"t 7\" WHERE b = '9' AND c = 123"))
        .isEqualTo("SELECT a1, 00, 0.00 FROM \"t 7\" WHERE b = '0' AND c = 000");
    assertThat(SharedText.ofNames("SELECT $1, ?2, #3, 0x4, 5e6, 7_8, 9"))
        .isEqualTo("SELECT $1, ?2, #3, 0x4, 5e6, 7_8, 0");
  }

  @Test
  void namesDependOnNoKeyOfTheOuterFilter() {
    assertThat(
            SharedText.ofNames(
                "FROM 'f' WHERE a = 'xy' AND b >= CAST('z' AS DATE) ORDER BY c = 'w'"))
        .isEqualTo("FROM 'f' WHERE a = '00' AND b >= CAST('0' AS DATE) ORDER BY c = 'w'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM t WHERE a IN (FROM read_csv(path = 'f.csv'))",
        "FROM t WHERE a = (FROM 'f.csv')",
        "FROM t WHERE a = CAST((FROM 'f.csv') AS INT)",
        "FROM t WHERE a = 'it''s' AND b = 'é' AND c = e'x' AND d = $$x$$ AND e = 'open",
        "SELECT a = 'x' FROM read_csv('f', delim = ';')",
        "FROM t WHERE a = CAST"
      })
  void otherTextsMayBeNames(String sql) {
    assertThat(SharedText.ofNames(sql)).isEqualTo(sql);
  }

  @Test
  void columnsDependOnNoNumberOfTheOuterFilter() {
    assertThat(
            SharedText.ofColumns(
                "SELECT a, 42, f(7) FROM (FROM t WHERE b = 1) JOIN u ON c = 2"
                    + " WHERE d = 34 AND e IN (SELECT 5, 6) GROUP BY 1, 2 HAVING sum(f) > 3"))
        .isEqualTo(
            "SELECT a, 42, f(7) FROM (FROM t WHERE b = 1) JOIN u ON c = 2"
                + " WHERE d = 00 AND e IN (SELECT 0, 0) GROUP BY 1, 2 HAVING sum(f) > 3");
    assertThat(SharedText.ofColumns("from t where a between 10 and 20 limit 5"))
        .isEqualTo("from t where a between 00 and 00 limit 5");
  }

  @Test
  void quotesHoldNoComment() {
    assertThat(SharedText.ofColumns("FROM 'a--b/*.parquet' AS \"/*\" WHERE id = 42"))
        .isEqualTo("FROM 'a--b/*.parquet' AS \"/*\" WHERE id = 00");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 42",
        "SELECT count(*) FILTER (WHERE a > 5) FROM t",
        "SELECT s.where, 42 FROM t",
        "SELECT a AS where, 42 FROM t",
        "FROM t SELECT s.where, 42",
        "FROM t SELECT 42 WHERE a = 1",
        "SELECT 1 FROM t WHERE a = 2 UNION SELECT 3",
        "SELECT 1 FROM t WHERE a = 2 union all (SELECT 3)",
        "SELECT 1 FROM t WHERE a = 5UNION (SELECT 3)",
        "SELECT 1 FROM t WHERE a = 5.UNION (SELECT 3)",
        "SELECT 1 FROM t WHERE a = 5\u00a0UNION\u00a0(SELECT 3)",
        "SELECT 1 FROM t WHERE a = 5 \u00a0UNION (SELECT 3)",
        "(SELECT 1 FROM t WHERE a = 2)",
        "WITH c AS (SELECT 1) SELECT 2 FROM c WHERE a = 3",
        "SELECT /* /* */ a FROM t WHERE */ 42",
        "SELECT a FROM t WHERE b = E'\\'' OR a = 5",
        "FROM 'a/*.parquet' /* ' */ WHERE a = 5 AND b = ''",
        "FROM 'a/*.parquet' WHERE a = 5 -- '",
        "FROM t WHERE b = $$/*$$ AND a = 5",
        "VALUES (1)",
        "SELECT a FROM t WHERE b IS DISTINCT FROM 5",
        "PIVOT t ON a IN (1, 2)"
      })
  void whatIsUnusualKeepsItsText(String sql) {
    assertThat(SharedText.ofColumns(sql)).isEqualTo(sql);
  }
}
