package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LastStagesTest {
  @Test
  void onlyALoneTaskBehindAStageOfFewRowsCounts() {
    String one = line("a/0.0/0", 90.0) + line("a/1.0/0", 30.1) + line("whole/0.0/0", 50.0);
    String other = line("a/2.0/0", 4.5) + line("b/0.0/0", 70.0) + line("b/1.0/0", 3.5);

    LastStages found =
        LastStages.in(List.of(one + line("parts/1.0/0", 20.0), other + line("parts/1.0/1", 21.0)));

    assertThat(found.ms()).containsExactlyInAnyOrder(4.5, 3.5);
    assertThat(found.text().orElseThrow()).endsWith("p90 4.5 ms, of 2");
    assertThat(LastStages.in(List.of(other.replace("3 rows", "1001 rows"))).ms())
        .containsExactly(4.5);
    assertThat(LastStages.in(List.of(line("whole/0.0/0", 50.0))).text()).isEmpty();
  }

  private static String line(String task, double ms) {
    String id = task + ".0@1:s";
    return "2026-11-30T00:00:02.000 INFO  [task %s] TaskThreads: task %s succeeded with 3 rows in %s ms\n"
        .formatted(id, id, ms);
  }
}
