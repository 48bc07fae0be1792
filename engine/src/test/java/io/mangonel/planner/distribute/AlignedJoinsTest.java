package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables that are sorted by their key are joined ahead of a join that shuffles one of them. */
class AlignedJoinsTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true | (SELECT l.a, e.t FROM lines l JOIN events e ON l.b = e.a) x JOIN heads h ON x.a = h.a
          true | heads h JOIN (SELECT e.t, l.a FROM events e JOIN lines l ON l.b = e.a) x ON x.a = h.a
          true | (SELECT e.b + l.c, l.a, l.c FROM lines l JOIN events e ON l.b = e.a AND l.c + e.b > 3 \
            AND (l.t < e.t OR e.b > l.c)) x JOIN heads h ON x.a = h.a AND x.c IS NOT DISTINCT FROM h.c
          true | (SELECT l.a, f.t FROM (SELECT l.a, e.b FROM lines l JOIN events e ON l.b = e.a) l \
            JOIN events f ON l.b = f.b WHERE sqrt(l.a) > 2) x JOIN (FROM heads WHERE b > 9) h ON x.a = h.a
          false | (SELECT l.a, e.t FROM lines l JOIN events e ON l.b = e.a) x LEFT JOIN heads h ON x.a = h.a
          false | (SELECT l.a, e.t FROM lines l RIGHT JOIN events e ON l.b = e.a) x \
            JOIN heads h ON x.a IS NOT DISTINCT FROM h.a
          false | (SELECT l.a, e.c FROM lines l JOIN events e ON l.b = e.a) x JOIN heads h USING (a, c)
          false | (SELECT l.a + 1 AS a FROM lines l JOIN events e ON l.b = e.a) x JOIN heads h ON x.a = h.a
          false | (SELECT l.a, random() < 2 FROM lines l JOIN events e ON l.b = e.a) x \
            JOIN heads h ON x.a = h.a
          false | (SELECT l.a FROM lines l JOIN events e ON l.b = e.a) x \
            JOIN (SELECT a, t[2:]::INT FROM heads) h ON x.a = h.a
          """)
  void onlyInnerJoinsByPlainKeysPassEachOther(boolean moves, String from)
      throws SQLException, IOException {
    DistributeRequest request = MADE.request("FROM " + from, JoinMode.HASH, 2);
    Optional<DistributeRequest> moved =
        QueryDistributor.cut(
                request,
                2,
                Colocation.of(request.relation(), request.tables(), 2),
                LaterKeys.none())
            .estimates()
            .withAlignedJoins();

    assertThat(moved.isPresent()).isEqualTo(moves);
    assertThat(MADE.answer(MadeTables.plan(moved.orElse(request))))
        .isNotEmpty()
        .satisfies(SameRows.as(MADE.plain("FROM " + from)));
  }

  @Test
  void largeTablesAreJoinedInTheFirstStage() throws SQLException, IOException {
    QueryPlan plan =
        MADE.answerAsIf(
            "SELECT h.t, count(*), max(x.t) FROM (SELECT l.a, e.t FROM lines l JOIN events e ON l.b = e.a) x"
                + " JOIN heads h ON x.a = h.a GROUP BY 1",
            4,
            Map.of("lines", 1e9, "heads", 4e8, "events", 1e8));

    assertThat(plan.stages())
        .anyMatch(stage -> stage.sql().contains("\"lines\"") && stage.sql().contains("\"heads\""));
  }
}
