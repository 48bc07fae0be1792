package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.read.ReadOutcome;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Seeded formulas over all kinds of numbers keep their types and values when their plan is printed.
 */
class NestedArithmeticTest {
  private static final int FORMULAS = 1_500;
  private static final List<String> TYPES =
      List.of(
          "TINYINT",
          "SMALLINT",
          "INTEGER",
          "BIGINT",
          "UINTEGER",
          "HUGEINT",
          "DECIMAL(4,1)",
          "DECIMAL(9,2)",
          "DECIMAL(15,2)",
          "DECIMAL(18,3)",
          "DECIMAL(10,0)",
          "DECIMAL(18,0)",
          "DECIMAL(38,6)",
          "FLOAT");
  private static final List<String> CONSTANTS =
      List.of("1", "0", "32", "(-7)", "1.8", "0.50", "100.0", "1.0", "3000000000");
  private static final List<String> FORMS =
      List.of(
          "(@ + @)",
          "(@ - @)",
          "(@ * @)",
          "(@ * @)",
          "(@ + @ * @)",
          "(@ % @)",
          "(@ / @)",
          "(@ // @)",
          "(- @)",
          "abs(@)",
          "round(@, 1)",
          "round(@)",
          "round(@, -1)",
          "round_even(@, -1)",
          "trunc(@, -1)",
          "floor(@)",
          "coalesce(@, @)",
          "greatest(@, @)",
          "nullif(@, @)",
          "if(@ < @, @, @)",
          "CAST(@ AS DECIMAL(18,3))",
          "[@, @][1]");

  private final Random random = new Random(1);

  @Test
  void aPrintedFormulaIsTheSame() throws Exception {
    int compared = 0;
    List<Integer> columns = IntStream.range(0, TYPES.size()).boxed().toList();
    String table =
        columns.stream()
            .map(i -> "n" + i + " " + TYPES.get(i))
            .collect(Collectors.joining(", ", "CREATE TABLE operands (", ")"));
    String rows =
        columns.stream()
            .map(i -> "x + " + i + " / 9")
            .collect(
                Collectors.joining(
                    ", ", "INSERT INTO operands SELECT ", " FROM unnest([1.25, 3.5, NULL]) t(x)"));
    try (var database = new PlanningDatabase(List.of(table), List.of(rows))) {
      for (int i = 0; i < FORMULAS; i++) {
        String sql = "SELECT " + formula(2 + i % 2) + " FROM operands";
        Object expected;
        try {
          expected = List.of(database.types(sql), database.rows(sql));
        } catch (SQLException overflows) {
          continue;
        }
        if (!(database.plan(sql) instanceof ReadOutcome.Plan plan)) {
          continue;
        }
        String printed = SqlPrinter.print(plan.relation());
        assertThat(List.of(database.types(printed), database.rows(printed)))
            .as("%s%n%s", sql, printed)
            .isEqualTo(expected);
        compared++;
      }
    }
    assertThat(compared).isGreaterThan(FORMULAS / 2);
  }

  private String formula(int depth) {
    if (depth == 0 || random.nextInt(5) == 0) {
      return random.nextInt(3) == 0
          ? CONSTANTS.get(random.nextInt(CONSTANTS.size()))
          : "n" + random.nextInt(TYPES.size());
    }
    return Pattern.compile("@")
        .matcher(FORMS.get(random.nextInt(FORMS.size())))
        .replaceAll(_ -> formula(depth - 1));
  }
}
