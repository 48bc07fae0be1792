package io.mangonel.scheduler.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.text.Confidential;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditedSqlTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | SELECT 1 AS create, 2 AS token, content FROM read_text('a') | read_text('a')
          false | SELECT 1 AS create, 2 AS token, content FROM read_text('a') | read_text('a')
          true  | SELECT alter role, 'x' FROM 'a.csv'                         | FROM 'a.csv'
          true  | ALTER USER bob PASSWORD 'hush' SUPERUSER                    | [redacted] SUPERUSER
          false | CREATE USER eve PASSWORD $$hush$$ IN ROLE hr                | IN ROLE hr
          true  | CREATE SECRET (TYPE s3, KEY_ID hush, SECRET 'hush', SCOPE 's3://b') | s3://b
          false | GRANT SELECT ON v TO bob IDENTIFIED BY 'hush'               | TO bob
          true  | GRANT SELECT (password) ON v TO bob                         | TO bob
          true  | SET VARIABLE password = 'hush'                              | password
          false | SET s3_secret_access_key = hush                             | access_key
          true  | FROM 'https://u:hush@example.com/a.csv?sig=hush' LIMIT 1    | a.csv?[redacted]' LIMIT 1
          false | SELECT 1 CREATE SECRET (TYPE s3, SECRET 'hush')             | SELECT 1
          true  | ATTACH 'w' AS lake (TYPE iceberg, TOKEN 'hush')             | AS lake
          false | FROM 's3://b/a.csv?s3_access_key_id=K&s3_secret_access_key=hush' | FROM
          true  | CREATE VIEW v AS FROM 's3://b/a.csv?s3_session_token=hush'  | a.csv?[redacted]'
          true  | FROM 'https://h/a.csv?$select=a,b;*@!&token=hush' LIMIT 1   | a.csv?[redacted]' LIMIT 1
          true  | SELECT/*https://h?a=hush*/pay/**/FROM/**/staff              | */pay/**/FROM/**/staff
          true  | SELECT $é$https://h?a=hush$é$,pay FROM staff                | $é$,pay FROM staff
          true  | FROM 'https://h/my file.csv?sig=hush' LIMIT 1               | file.csv?[redacted]' LIMIT 1
          true  | CREATE VIEW v AS FROM 's3://b/it''s.csv?s3_session_token=hush' | it''s.csv?[redacted]'
          true  | SELECT $$://$$,(SELECT(max(pay))FROM(staff)),@1             | FROM(staff)
          true  | SELECT $$://$$,?=(SELECT(max(pay))FROM(staff))              | FROM(staff)
          false | SET VARIABLE password 'hush'                                | password [redacted]
          true  | SET VARIABLE password = 123456                              | password = [redacted]
          true  | FROM 's3://b/part?.csv'                                     | part?.csv
          false | ATTACH 'postgresql://u:hush@h/db' AS p (TYPE postgres)      | ATTACH
          true  | /* CREATE USER eve PASSWORD 'hush' */ FROM staff            | FROM staff
          true  | FROM 'https://u:p@hush@example.com/a.csv'                   | @example.com/a.csv
          true  | FROM 's3a://KEY:ab/hush@bucket/a.csv'                       | @bucket/a.csv
          false | ATTACH 'host=h password=hush' AS p (TYPE postgres)          | ATTACH
          """)
  void keepsWhatHappenedAndDropsSecrets(boolean accepted, String sql, String kept) {
    assertThat(AuditedSql.of(sql, accepted)).contains(kept).doesNotContain("hush");
  }

  @Test
  void pathsAndErrorsKeepNoSecret() {
    assertThat(AuditedSql.ofPath("https://h/my file.csv?sig=a b"))
        .isEqualTo("https://h/my file.csv?[redacted]");
    assertThat(AuditedSql.ofPath("s3://b/my part?.csv")).isEqualTo("s3://b/my part?.csv");
    assertThat(AuditedSql.isConfidential("SET VARIABLE password = hush")).isTrue();
    assertThat(AuditedSql.isConfidential("SET VARIABLE day = 3")).isFalse();
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aLongTextCostsNoMoreThanItsLength() {
    String sql = "SELECT '" + "https://".repeat(500_000) + "'";
    assertThat(AuditedSql.of(sql, false)).isEqualTo(sql);
    assertThat(AuditedSql.of("FROM 'https://h?" + "a,".repeat(500_000) + "'", true))
        .isEqualTo("FROM 'https://h?[redacted]'");
    assertThat(
            Confidential.error(
                "no column red", "SELECT red, 'a://u:p@'" + ", 'red', 'ted'".repeat(50)))
        .isEqualTo("no column [redacted]");
    assertThat(Confidential.holds("FROM t WHERE url LIKE 'https://h/?page_token=%'")).isFalse();
  }
}
