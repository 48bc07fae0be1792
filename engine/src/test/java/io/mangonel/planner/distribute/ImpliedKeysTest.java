package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Types;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Of two keys that are always equal, a join needs one. */
class ImpliedKeysTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  /** The join is put together here, because DuckDB would write its two keys in another way. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | SELECT l.a, h.a FROM lines l JOIN heads h ON l.a = h.a
          1 | SELECT b, b FROM lines WHERE sqrt(a) > 1
          1 | SELECT l.b, e.a FROM lines l JOIN heads h ON l.b = h.a JOIN events e ON h.a = e.a
          2 | SELECT l.a, h.a FROM lines l LEFT JOIN heads h ON l.a = h.a AND l.c = 1
          2 | SELECT l.a, h.a + h.c FROM lines l JOIN heads h ON l.a = h.a
          2 | SELECT l.a, h.a FROM lines l JOIN heads h ON l.a <= h.a AND l.c = h.c
          2 | SELECT l.a, h.b FROM lines l JOIN heads h ON l.a = h.a OR l.a = h.b
          """)
  void aKeyGoesOnlyIfAnotherImpliesIt(int keys, String rows) throws SQLException, IOException {
    List<JoinCondition> both =
        Stream.of(0, 1)
            .map(column ->
                new JoinCondition(
                    ComparisonOperator.EQUAL,
                    new Column(column, Types.BIGINT),
                    new Column(0, Types.BIGINT)))
            .toList();
    var join =
        new Join(
            relation(rows),
            relation("SELECT b FROM events"),
            Relation.JoinType.INNER,
            both,
            0,
            null,
            Collections.nCopies(3, Types.BIGINT));

    assertThat(((Join) ImpliedKeys.droppedFrom(join)).conditions()).hasSize(keys);
    assertThat(
            MADE.answer(MadeTables.plan(Planning.request(join, MADE.tables(), 2, JoinMode.HASH))))
        .isNotEmpty()
        .satisfies(
            SameRows.as(
                MADE.unoptimized(
                    "SELECT x, y, b FROM (" + rows + ") q(x, y) JOIN events ON x = b AND y = b")));
  }

  private static Relation relation(String sql) throws SQLException {
    return MADE.request(sql, JoinMode.HASH, 2).relation();
  }
}
