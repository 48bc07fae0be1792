package io.mangonel.planner.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.TableField;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FieldFinderTest {
  private static final List<StoredField> STORED =
      List.of(
          stored(7, "a"),
          stored(null, "Bb"),
          stored(null, "bB"),
          stored(null, "c"),
          stored(7, "c"));

  private final FieldFinder finder = new FieldFinder();

  private static StoredField stored(@Nullable Integer id, String name) {
    return new StoredField(id, name, "INTEGER", List.of(), false);
  }

  private static TableField field(int id, String... names) {
    return new TableField(id, "f", "INTEGER", List.of(), List.of(names), null);
  }

  @ParameterizedTest
  @CsvSource({
    "7, x, 0, -1", "8, a, -1, -1", "-1, a, -1, 0", "8, c, -1, 3", "-1, c, -1, 4",
    "-1, bb, -1, 1", "-1, bB, -1, 2", "8, bb, -1, -1", "8, c Bb, -1, 3", "-1, C A, -1, 0"
  })
  void idsAndNamesAreFound(int id, String names, int byId, int byName) {
    TableField field = field(id, names.split(" ", -1));

    assertThat(finder.byId(field, STORED)).isEqualTo(byId);
    assertThat(finder.byName(field, STORED)).isEqualTo(byName);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyFieldsDoNotTakeQuadraticTime() {
    List<StoredField> wide =
        IntStream.range(0, 200_000).mapToObj(i -> stored(null, "c" + i)).toList();

    assertThat(IntStream.range(0, wide.size()))
        .allMatch(i -> finder.byName(field(-1, "C" + i), wide) == i);
  }
}
