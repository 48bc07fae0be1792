package io.mangonel.workbench.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.contest.ContestAnswer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuickServers.class)
class DialectSuiteTest {
  private static final int STATEMENTS_MIN = 400;

  @Test
  void hasTheStatementsOfTheEnginesTests(@TempDir Path directory) {
    Suite suite = DialectSuite.make(directory);
    assertThat(suite.statements())
        .hasSizeGreaterThanOrEqualTo(STATEMENTS_MIN)
        .doesNotHaveDuplicates();
    assertThat(suite.views()).anyMatch(view -> view.startsWith("CREATE VIEW \"emp\" AS SELECT"));
  }

  @Test
  void aWrongAnswerOrAnErrorFailsTheRun() {
    Tally tally = new Tally();
    tally.add(new Verdict.Right(3, 2));
    tally.add(new Verdict.Right(1, 0));
    tally.add(new Verdict.Whole("a lambda", 1));
    assertThat(tally.isBad()).isFalse();
    assertThat(tally.table())
        .contains("right, several stages        1   33.3 %")
        .contains("right, with rows             2   66.7 %");
    tally.add(new Verdict.Wrong("1 rows instead of 2"));
    assertThat(tally.isBad()).isTrue();
    Tally failing = new Tally();
    failing.add(new Verdict.Refused("no"));
    assertThat(failing.isBad()).isTrue();
  }

  @Test
  void orderCountsOnlyWhereItIsAskedFor() {
    ContestAnswer up = new ContestAnswer(List.of(List.of(1), List.of(2)));
    ContestAnswer down = new ContestAnswer(List.of(List.of(2), List.of(1)));
    assertThat(up.differenceTo(down)).isEmpty();
    assertThat(up.differenceInOrder(down)).contains("row 0 is [1] instead of [2]");
    assertThat(up.differenceInOrder(up)).isEmpty();
  }

  @Test
  void lastDigitsAreReportedAndFailNothing() {
    var sum = new ContestAnswer(List.of(List.of(0.1 + 0.2)));
    var exact = new ContestAnswer(List.of(List.of(0.3)));
    assertThat(sum.differenceTo(exact)).isEmpty();

    Tally tally = new Tally();
    assertThat(tally.isEmpty()).isTrue();
    tally.add(
        new Verdict.Rounded(new Verdict.Right(2, 1), sum.exactDifferenceTo(exact).orElseThrow()));

    assertThat(tally.isBad()).isFalse();
    assertThat(tally.table())
        .containsPattern("several stages +1 ")
        .containsPattern("last digits +1 ");
  }
}
