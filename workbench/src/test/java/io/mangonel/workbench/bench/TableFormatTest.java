package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.verify.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableFormatTest {
  @ParameterizedTest
  @CsvSource({"CSV, t.csv", "JSON, t.json"})
  void aTableKeepsItsValuesAndTypes(TableFormat format, String file, @TempDir Path directory)
      throws Exception {
    String view =
        "CREATE VIEW t AS SELECT 1.10::DECIMAL(15, 2) AS price, 'F' AS flag, '007' AS code";
    Suite suite =
        format.of(new Suite(directory, List.of(view), List.of()), directory.resolve("text"));

    assertThat(suite.views())
        .singleElement()
        .asString()
        .contains(suite.data().resolve(file).toString());
    try (PlainDuckDb duckDb = PlainDuckDb.open(1, 500, directory.resolve("spill"))) {
      suite.views().forEach(duckDb::execute);
      assertThat(duckDb.answer("SELECT concat_ws(' ', price, flag, code) FROM t").rows())
          .hasToString("[[1.10 F 007]]");
    }
  }
}
