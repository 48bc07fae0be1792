package io.mangonel.planner.split;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.BOOLEAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScanDemandsTest {
  private static Expression list(int first, int values) {
    List<Expression> operands = new ArrayList<>(List.of(new Expression.Column(0, BIGINT)));
    for (int i = 0; i < values; i++) {
      operands.add(new Expression.Constant("CAST('%s' AS BIGINT)".formatted(first + i), BIGINT));
    }
    return new Expression.Operation(Expression.Operator.IN, operands, BOOLEAN);
  }

  /** Each row group would be compared with each value. */
  @ParameterizedTest
  @CsvSource({"400, 1", "600, 0"})
  void severalListsHaveTheLimitOfOne(int values, int understood) {
    var any =
        new Expression.Conjunction(false, List.of(list(0, values), list(5_000, values)), BOOLEAN);
    var scan = new Relation.Scan("t", List.of("id"), List.of(BIGINT), List.of(any));

    assertThat(ScanDemands.of(scan, "t", false).filters().getFirst()).hasSize(understood);
    assertThat(KeptKeys.of(any, scan)).hasSize(understood);
  }
}
