package io.mangonel.planner.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.iceberg.AttachedNames;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Access;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When the columns of views are read again, by a clock that the test moves. */
class ViewColumnsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final List<PgColumn> GOOD = List.of(new PgColumn("a", PgType.TEXT));

  private long nowNs;
  private int readings;
  private Duration readingTime = Duration.ZERO;
  private List<PgColumn> present = List.of();
  private final ViewColumns columns =
      new ViewColumns(new DataDirectories(List.of()), () -> {}, 1_000, () -> nowNs);

  @Test
  void aPassingFailureLastsASecondAndKeepsTheStoredCopy() {
    PgCatalog.Asker asker = withViews(1);
    present = GOOD;
    columns.findMissing(asker, Set.of());
    var stored = columns.shared(asker);
    present = List.of();
    assertThat(columns.of(asker, _ -> true).values()).containsExactly(List.of());
    assertThat(columns.shared(asker)).hasSize(1).isEqualTo(stored);
    present = GOOD;
    assertThat(columns.of(asker, _ -> false).values()).containsExactly(List.of());
    nowNs += SECOND.toNanos();
    assertThat(columns.of(asker, _ -> false).values()).containsExactly(GOOD);
  }

  @Test
  void aSlowFailureIsLeftToTheBackgroundWhosePausesGrow() {
    PgCatalog.Asker asker = withViews(1);
    readingTime = SECOND;
    columns.findMissing(asker, Set.of());
    for (int seconds : List.of(1, 2, 5, 11)) {
      assertThat(Duration.ofNanos(columns.retryBroken(asker, SECOND))).hasSeconds(seconds);
      nowNs += seconds * SECOND.toNanos();
      assertThat(readingsOfAQuestion(asker)).isZero();
    }
    present = GOOD;
    assertThat(columns.retryBroken(asker, SECOND)).isEqualTo(Long.MAX_VALUE);
    assertThat(columns.remembered(asker).values()).containsExactly(GOOD);
  }

  @Test
  void aQuestionRetriesOnlyAFewOfManyBrokenViews() {
    PgCatalog.Asker asker = withViews(30);
    readingTime = Duration.ofMillis(10);
    columns.findMissing(asker, Set.of());
    nowNs += SECOND.toNanos();
    assertThat(readingsOfAQuestion(asker)).isEqualTo(5);
  }

  @Test
  void theBackgroundComesToRestWhenTheColumnsDoNotFit() {
    PgCatalog.Asker asker = withViews(100);
    present = GOOD;
    columns.findMissing(asker, Set.of());
    assertThat(columns.missing(asker)).isNotEmpty();
    columns.findMissing(withViews(101), Set.of());
    assertThat(readings).isEqualTo(101);
  }

  private int readingsOfAQuestion(PgCatalog.Asker asker) {
    int before = readings;
    columns.of(asker, _ -> false);
    return readings - before;
  }

  private List<PgColumn> read() {
    readings++;
    nowNs += readingTime.toNanos();
    return present;
  }

  private PgCatalog.Asker withViews(int count) {
    Definitions all =
        Definitions.of(
            IntStream.range(0, count)
                .mapToObj(i ->
                    new Definition(
                        DefinitionKind.VIEW,
                        Definition.MAIN,
                        "v" + i,
                        "CREATE VIEW v" + i + " AS SELECT 'x' AS a",
                        false))
                .toList());
    return new PgCatalog.Asker(
        new PgDialect.Surroundings("ann", 0, _ -> Optional.empty(), () -> all),
        PgDefaults.all(),
        Definition.MAIN,
        all,
        Access.OPEN,
        new ViewColumns.Finder(all, _ -> read(), _ -> read()),
        _ -> AttachedNames.NONE,
        _ -> {},
        () -> {});
  }
}
