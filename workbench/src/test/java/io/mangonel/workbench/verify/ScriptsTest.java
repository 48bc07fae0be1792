package io.mangonel.workbench.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.distribute.JoinMode;
import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.contest.Resources;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Scripts in the sqllogictest format are read, and their queries are compared. */
@ExtendWith(QuickServers.class)
class ScriptsTest {
  private static final String SCRIPT =
      """
      statement ok
      CREATE TABLE t(k INT, l INT[]); CREATE MACRO twice(x) AS x * 2

      foreach n 1 2

      statement ok
      INSERT INTO t FROM (VALUES ({n}, [1]), (7, [2, 3]), (8, NULL))

      query I
      WITH c AS (FROM t WHERE k = ${n}) SELECT twice(x) FROM c, unnest(l) u(x) ORDER BY ALL
      ----
      query

      endloop

      statement error
      FROM nothing

      mode skip

      query I
      FROM skipped

      mode unskip

      query I
      SELECT upper('a;b');
      """;

  @Test
  void loopsAreWrittenOutAndErrorsLeftOut() {
    List<LogicScript.Step> steps = LogicScript.read(SCRIPT.lines().toList());
    assertThat(steps).map(LogicScript.Step::line).containsExactly(1, 6, 9, 6, 9, 26);
    assertThat(steps.get(4).sql()).contains("k = 2)").endsWith("ALL");
  }

  @Test
  void anyOrderOfLinesIsRead() {
    var random = new Random(1);
    List<String> lines = new ArrayList<>(SCRIPT.repeat(3).lines().toList());
    for (int round = 0; round < 500; round++) {
      Collections.shuffle(lines, random);
      for (LogicScript.Step step : LogicScript.read(lines)) {
        assertThat(lines.get(step.line() - 1)).matches("statement ok|query.*");
        assertThat(ScriptSql.split(step.sql())).allMatch(sql -> step.sql().contains(sql.text()));
      }
    }
  }

  @Test
  @Tag("long")
  void queriesSeeTheTablesOfTheirTimeAndNoOtherFiles(@TempDir Path directory) throws IOException {
    Path outside = Files.writeString(directory.resolve("outside.csv"), "a\n1\n");
    Path script =
        Files.writeString(
            directory.resolve("a.test"),
            SCRIPT
                + "\nquery I\nFROM '"
                + outside
                + "'\n\nquery I\nSELECT 1 FROM summary((SELECT 1)) LIMIT 0\n");
    var printed = new ByteArrayOutputStream();
    Tally tally;
    try (Resources resources = Resources.in(directory);
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8)) {
      Path data = Files.createDirectory(resources.directory().resolve("data"));
      tally =
          new SuiteRun(new Suite(data, List.of(), List.of()), resources)
              .verify(List.of(script), JoinMode.HASH, out);
    }
    assertThat(tally.withRows()).isEqualTo(4);
    assertThat(tally.severalStages()).isEqualTo(3);
    assertThat(tally.table()).containsPattern("not compared +1 ").containsPattern("error +1 ");
    assertThat(printed.toString(StandardCharsets.UTF_8)).contains("a.test:32: ERROR");
  }
}
