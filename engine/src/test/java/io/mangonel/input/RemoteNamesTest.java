package io.mangonel.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.PlanningConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteNamesTest {
  private static final List<String> NAMES = List.of("a", "b", "ab", "a.b", "k=1", "(b)+");
  private static final List<String> PIECES =
      List.of("a", "b", "*", "*", "?", "[ab]", "[!a]", "[a-k]", ".", "(b)+", "[k-a]");

  @TempDir Path directory;

  /** The first place where a part fits is not always the one that lets the rest fit. */
  @ParameterizedTest
  @CsvSource({
    "*a, aba, true",
    "*a/b, aba/b, true",
    "*a*b, ab/b, false",
    "**/a/*b, a/x/a/bb, true",
    "**/a/**/a/b, a/a/a/b, true",
    "**/a/**/a/b, x/a/b, false",
    "**/*a/**, b/aba/c/d, true",
    "[a]*[*[, ax[y[, true"
  })
  void severalWildcardsShareAKey(String glob, String key, boolean matches) {
    assertThat(RemoteNames.pattern(glob).matcher(key).matches()).isEqualTo(matches);
  }

  @Test
  void aGlobMeansTheKeysThatItMeansAsFilesInDuckDb() throws Exception {
    List<String> keys = new ArrayList<>();
    for (String folder : List.of("", "aa/", "bb/", "aa/bb/", "aa/k=2/ba/")) {
      for (String name : NAMES) {
        keys.add(
            Files.createFile(Files.createDirectories(directory.resolve(folder)).resolve(name))
                .toString());
      }
    }
    var random = new Random(27);
    int matched = 0;
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      for (int i = 0; i < 400; i++) {
        var glob = new StringBuilder(directory.toString());
        int crawlAt = random.nextInt(4);
        for (int depth = random.nextInt(3); depth >= 0; depth--) {
          String name =
              random.ints(2, 0, PIECES.size()).mapToObj(PIECES::get).collect(Collectors.joining());
          glob.append('/')
              .append(depth == crawlAt ? "**" : name.replace("**", "*").replace("..", "aa"));
        }
        var expected =
            duckDb.rows("FROM glob('" + glob + "')").stream()
                .map(List::getFirst)
                .filter(path -> !Files.isDirectory(Path.of(path)))
                .toList();
        matched += expected.size();

        assertThat(keys.stream().filter(RemoteNames.pattern(glob.toString()).asMatchPredicate()))
            .as("%s", glob)
            .containsExactlyInAnyOrderElementsOf(expected);
      }
    }
    assertThat(matched).isGreaterThan(400);
  }
}
