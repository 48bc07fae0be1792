package io.mangonel.flightsql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mangonel.scheduler.query.Preparation;
import java.nio.file.Path;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parts of a call that are no statement: types, schemas and patterns. */
final class ClientTextsTest {
  @Test
  void aTypeInAHandleReachesNoFile(@TempDir Path directory) {
    Path file = directory.resolve("written.csv");
    String type =
        Preparation.Parameter.clientType("INT); COPY (SELECT 1) TO '" + file + "'; SELECT (1");
    try (var memory = new RootAllocator();
        var schemas = new ResultSchemas(memory)) {
      Throwable refusal = catchThrowable(() -> schemas.parameter("", type));
      assertThat(file).doesNotExist();
      assertThat(refusal).hasStackTraceContaining("Permission Error");
    }
  }

  @Test
  void aSchemaThatClaimsMoreBytesThanItHasIsRefused() {
    assertThatThrownBy(() -> SchemaBytes.decode(new byte[] {-1, -1, -1, -1, -1, -1, -1, 127}))
        .hasMessageContaining("not made by Mangonel");
    assertThatThrownBy(() -> SchemaBytes.decode(new byte[] {-1, -1, -1, 127, 0, 0, 0, 0}))
        .hasMessageContaining("not made by Mangonel");
  }

  @ParameterizedTest
  @CsvSource({
    "%, '', true", "'', a, false", "A_c, abC, true", "a\\_c, abc, false", "a\\%, a%, true",
    "%a, aba, true", "%a, ab, false", "a%a, a, false", "%ab%b, abab, true", "b%a%, aba, false",
    "%a_c%%d, aabcdd, true", "a.c, abc, false", "𠮷_, 𠮷𠮷, true", "\\𠮷, 𠮷, true"
  })
  void patternsMatchLikeSql(String pattern, String name, boolean matches) {
    assertThat(MetadataCommands.like(pattern).test(name)).isEqualTo(matches);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyWildcardsDoNotTakeExponentialTime() {
    assertThat(MetadataCommands.like("%a".repeat(30) + "b").test("a".repeat(64))).isFalse();
    assertThat(MetadataCommands.like("%".repeat(100_000) + "b")).accepts("ab").rejects("ba");
  }
}
