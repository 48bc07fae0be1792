package io.mangonel.workbench.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.distribute.JoinMode;
import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.contest.Resources;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The 99 queries of TPC-DS over a little data, distributed, and as plain DuckDB answers them. */
@ExtendWith(QuickServers.class)
class TpcdsSuiteTest {
  private static final int DISTRIBUTED_MIN = 90;

  /** The others find nothing in so little data. */
  private static final int WITH_ROWS_MIN = 80;

  @Test
  void isAnsweredAsByPlainDuckDb(@TempDir Path directory) {
    var printed = new ByteArrayOutputStream();
    Tally tally;
    try (Resources resources = Resources.in(directory);
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8)) {
      Suite suite = TpcdsSuite.make(resources.directory(), TpcdsSuite.SCALE_FACTOR);
      assertThat(suite.statements()).hasSize(TpcdsSuite.QUERIES).doesNotHaveDuplicates();
      tally = new SuiteRun(suite, resources).verify(JoinMode.HASH, out);
    }
    assertThat(tally.isBad()).as(printed.toString(StandardCharsets.UTF_8)).isFalse();
    assertThat(tally.severalStages()).isGreaterThanOrEqualTo(DISTRIBUTED_MIN);
    assertThat(tally.withRows()).isGreaterThanOrEqualTo(WITH_ROWS_MIN);
  }
}
