package io.mangonel.planner.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlatGlobTest {
  @TempDir Path directory;

  private Optional<List<FilePin>> list(String pattern) {
    return FlatGlob.list(directory + "/" + pattern, _ -> true, 1_000);
  }

  private static String text(Random random, String alphabet, int length) {
    return random
        .ints(length, 0, alphabet.length())
        .mapToObj(at -> alphabet.substring(at, at + 1))
        .collect(Collectors.joining());
  }

  @Test
  void findsWhatDuckDbFindsInItsOrder() throws IOException, SQLException {
    var random = new Random(1);
    for (int i = 0; i < 400; i++) {
      Path entry = directory.resolve(text(random, "aaA1._ %'*?[\n", 1 + random.nextInt(4)));
      if (!Files.exists(entry)) {
        var _ = i % 10 == 0 ? Files.createDirectory(entry) : Files.createFile(entry);
      }
    }
    int found = 0;
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      for (int i = 0; i < 200; i++) {
        String pattern =
            text(random, "aaA1._ %'", random.nextInt(3))
                + "*"
                + text(random, "aaA1._ %'", random.nextInt(3));
        List<String> expected =
            duckDb.rows("FROM glob(" + Sql.literal(directory + "/" + pattern) + ")").stream()
                .map(row -> String.valueOf(row.getFirst()))
                .toList();
        if (!Files.exists(directory.resolve(pattern))) {
          assertThat(list(pattern).orElseThrow())
              .as(pattern)
              .map(FilePin::path)
              .isEqualTo(expected);
          found += expected.size();
        }
      }
    }
    assertThat(found).isGreaterThan(500);
  }

  @Test
  void leavesAllElseToDuckDb() throws IOException {
    Files.createFile(directory.resolve("a.csv"));
    Files.createSymbolicLink(directory.resolve("b.csv"), directory.resolve("a.csv"));
    assertThat(list("a*")).isPresent();
    for (String pattern :
        List.of("*.csv", "a*.*", "a**", "*/a.csv", "a?*", "[a]*", "gone/*", "/a*")) {
      assertThat(list(pattern)).as(pattern).isEmpty();
    }
    assertThat(FlatGlob.list(directory + "/a*", _ -> false, 1)).isEmpty();
    assertThat(FlatGlob.list(directory + "/a*", _ -> true, 0)).isEmpty();
  }
}
