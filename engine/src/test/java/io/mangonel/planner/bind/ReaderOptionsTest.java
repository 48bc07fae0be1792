package io.mangonel.planner.bind;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.names.Definitions;
import io.mangonel.rights.Access;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a parameter that DuckDB replaces keeps a reader from having a shadow table. */
class ReaderOptionsTest {
  private static Optional<String> inMacroOfDate(String option) {
    var context =
        new StatementContext(new TreeMap<>(), Definitions.of(List.of()), "/", 0, Access.OPEN);
    return ReaderOptions.alone(", " + option, Set.of("date"), context);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "types = {'p': 'DATE'}",
        "types = {date: 'DATE'}",
        "date => 1",
        "date = 1",
        "types = struct_pack(date := 'DATE')"
      })
  void textsAndLabelsAreNoParameters(String option) {
    assertThat(inMacroOfDate(option)).contains(", " + option);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "delim = date",
        "header = coalesce(NULL, date = 1)",
        "delim = \"Date\"::VARCHAR",
        "names = ['a', date]",
        "delim = ';,'[date:2]"
      })
  void valuesAre(String option) {
    assertThat(inMacroOfDate(option)).isEmpty();
  }
}
