package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.print.ExpressionPrinter;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The task of a key says nothing about the key's place in DuckDB's hash tables. */
class TaskOfKeysTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 12, 64, 128})
  void eachTaskHasItsShareOfKeysWithAllHashes(int tasks) throws SQLException {
    String task =
        new ExpressionPrinter(_ -> "i")
            .print(Unsigned.taskOf(List.of(new Expression.Column(0, Unsigned.TYPE)), tasks));

    try (var database = new Database()) {
      assertThat(
              database.column(
                  """
                  SELECT %s AS task FROM range(%s * 2000) r(i) GROUP BY task
                  HAVING task < %s AND count(*) BETWEEN 1800 AND 2200
                    AND count(DISTINCT hash(i) & 63) = 64 AND count(DISTINCT hash(i) >> 58) = 64
                  """
                      .formatted(task, tasks, tasks)))
          .hasSize(tasks);
    }
  }
}
