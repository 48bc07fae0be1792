package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mangonel.core.Texts;
import io.mangonel.input.RemoteNames;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.planner.text.Confidential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Users' texts repeat what our patterns look for. A search that starts again at each repetition
 * takes minutes for these, and a cancel does not stop it.
 */
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RepetitiveTextsTest {
  private static final int LENGTH = 1_000_000;

  @TempDir static Path directory;
  private static Path data;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    data = Files.createDirectory(directory.resolve("data"));
    cluster = new TestCluster(directory, data, "memory", 1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String many(String piece) {
    return piece.repeat(LENGTH / piece.length());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\n",
        "c1 ",
        "Permission Error: Cannot access file \"",
        "Possible solutions:\n* Reducing the number of threads (SET threads=X)"
      })
  void anErrorQuotesAValue(String piece) {
    String sql =
        "SELECT error('Division by zero in expression ' || repeat('%s', %d + i)) FROM range(1) t(i)"
            .formatted(piece, 2 * LENGTH / piece.length());

    assertThat(catchThrowable(() -> cluster.rows(sql, Map.of())))
        .hasMessageContaining("in expression " + piece.repeat(3));
  }

  @Test
  void aColumnHasANameOfManyParts() throws IOException {
    String parts = "a" + "_a".repeat(20_000);
    String run = "p".repeat(20_000) + "1_a";
    Path file = data.resolve("names.parquet");
    String copy = "COPY (SELECT 1 AS %s, 2 AS %s) TO '%s'".formatted(parts, run, file);
    var _ = cluster.rows(copy, Map.of());

    String sql =
        "SELECT %s, list_transform([%1$s], lambda x: x + %s)[1] FROM '%s'"
            .formatted(parts, run, file);
    assertThat(cluster.rows(sql, Map.of()).values()).containsExactly(List.of(1, 3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"*a", "**/a/", "*a?"})
  void aGlobHasManyWildcards(String piece) {
    String key = piece.replace("**/", "").replaceAll("[*?]", "a").repeat(200);

    assertThat(RemoteNames.pattern(piece.repeat(30) + "b").asMatchPredicate())
        .rejects(key)
        .accepts(key + "b");
  }

  @Test
  void aGlobHasNoClosingBracket() {
    String name = "[".repeat(LENGTH / 2);

    assertThat(RemoteNames.pattern("x*" + name).matcher("y").matches()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"outside ", "view named ", "schema named "})
  void anErrorGetsItsCode(String piece) {
    assertThat(SqlState.ofRetryable(many(piece) + "Out of Memory"))
        .isEqualTo(SqlState.OUT_OF_MEMORY);
  }

  @Test
  void textsAreShortenedAndMasked() {
    String blanks = many(" ") + "x";
    String slashes = many("/") + "x";

    assertThat(Texts.inOneLine(blanks + "\n")).isEqualTo(blanks + " ");
    assertThat(Texts.withoutLastSlashes(slashes + "/")).isEqualTo(slashes);
    assertThat(Confidential.error(blanks + "\nLINE 1: y", "CREATE SECRET s (TYPE s3)"))
        .endsWith(" x");
    assertThat(ObjectUrl.parse("s3://" + many("a") + "/x").toString()).endsWith("a/x");
  }
}
