package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files whose names DuckDB takes for globs, or for several names. */
class WildcardNamesTest {
  @TempDir Path directory;
  @TempDir Path work;
  private PlannedFiles planned;

  @BeforeEach
  void open() throws SQLException {
    planned = new PlannedFiles(directory, work);
  }

  @AfterEach
  void close() throws SQLException {
    planned.close();
  }

  @Test
  void aNameThatMatchesAnotherFileHasThatFilesColumns() throws Exception {
    Files.writeString(directory.resolve("report[1].csv"), "a\n1\n");
    Files.writeString(directory.resolve("report1.csv"), "b,c\nx,2\n");
    planned.answersAsDuckDb("FROM '{dir}/report[1].csv'");
  }

  @Test
  void aNameThatMatchesAnotherFileHasAllOfThatFilesRows() throws Exception {
    planned.write("FROM range(300000)", "report[1].parquet");
    planned.write("FROM range(1000000)", "report1.parquet");
    planned.answersAsDuckDb("SELECT count(*), sum(range) FROM '{dir}/report[1].parquet'");
  }

  @Test
  void aNameWithAWildcardIsReadOnceBesideABrokenPartition() throws Exception {
    planned.write("SELECT 1 AS a", "k=1/a1.parquet");
    planned.write("SELECT 20 AS a", "k=1/a[1].parquet");
    Files.writeString(
        Files.createDirectories(directory.resolve("k=2")).resolve("b.parquet"), "PAR1");
    planned.answersAsDuckDb("SELECT sum(a) FROM '{dir}/*/*.parquet' WHERE k = 1");
  }

  /** DuckDB leaves such files out without a word. */
  @ParameterizedTest
  @ValueSource(strings = {"a/2024\\jan.csv", "b\\c/t.csv"})
  void aGlobOverANameWithABackslashIsRefused(String name) throws Exception {
    planned.write("SELECT 1 AS a", "a/t.csv");
    planned.write("SELECT 2 AS a", "a/not\\meant.parquet");
    planned.answersAsDuckDb("FROM '{dir}/**/*.csv'");
    planned.write("SELECT 2 AS a", name);
    for (String glob : List.of("*/*.csv", "**/*.csv")) {
      String sql = "FROM '{dir}/" + glob + "'";
      assertThat(planned.plain().rows(planned.here(sql)))
          .isEqualTo(planned.plain().rows(planned.here("FROM '{dir}/a/t.csv'")));
      assertThatThrownBy(() -> planned.plan(sql)).hasMessageContaining("for its backslash");
    }
  }
}
