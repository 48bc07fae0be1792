package io.mangonel.planner.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfidentialTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE VIEW v AS FROM 'a.parquet; CREATE USER ann PASSWORD 'hush';",
        "FROM 'https://host/a.csv?sv=1&sig=hush'",
        "FROM 'https://host/a.csv?X-Amz-Signature=hush'",
        "FROM 's3a://KEY:ab/hush@bucket/x'",
        "USE s; SET VARIABLE api_token = 'hush'"
      })
  void aSecretIsCutOff(String sql) {
    assertThat(Confidential.holds(sql)).isTrue();
    assertThat(Confidential.redacted(sql)).doesNotContain("hush");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM t WHERE token = 'a' -- the user's token",
        "FROM 'http://host:8080/ann@example.csv?design=1'",
        "SET VARIABLE n = (SELECT token FROM t)"
      })
  void otherStatementsStay(String sql) {
    assertThat(Confidential.holds(sql)).isFalse();
  }

  @Test
  void aCommentLosesOnlyItsSecrets() {
    String sql =
        "-- CREATE SECRET (SECRET 'hush');\nSELECT /* token ' */ -- '\n1 WHERE token = 'a'";

    assertThat(Confidential.holds(sql)).isTrue();
    assertThat(Confidential.withMaskedComments(sql)).isEqualTo(sql.replace("hush", "xxxx"));
  }
}
