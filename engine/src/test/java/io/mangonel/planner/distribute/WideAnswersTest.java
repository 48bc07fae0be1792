package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No last stage copies an answer that is large by the width of its rows. */
class WideAnswersTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  @ParameterizedTest
  @CsvSource({"2, 1", "30, 2"})
  void manyColumnsMakeAnAnswerLarge(int totals, int parts) throws SQLException, IOException {
    String sql =
        IntStream.range(0, totals)
            .mapToObj(i -> "max(b + " + i + ")")
            .collect(Collectors.joining(", ", "SELECT a, ", " FROM lines GROUP BY a"));

    assertThat(MADE.answerAsIf(sql, 2, Map.of("lines", 6e5)).parts()).isEqualTo(parts);
  }
}
