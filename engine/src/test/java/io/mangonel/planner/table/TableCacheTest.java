package io.mangonel.planner.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TableCacheTest {
  private static final int FIELDS = 100;

  /** It has room for two of the layouts below. */
  private final TableCache cache = new TableCache(40_000);

  /** Returns the schema of a file with one column, which is a wide struct. */
  private static String schema(String column) {
    return IntStream.range(0, FIELDS)
        .mapToObj("[\"f%d\", null, \"OPTIONAL\", null, \"VARCHAR\", \"BYTE_ARRAY\"]"::formatted)
        .collect(
            Collectors.joining(
                ", ",
                "[[\"root\", null, \"\", \"1\"], [\"%s\", null, \"\", \"%d\", \"STRUCT()\"], "
                    .formatted(column, FIELDS),
                "]"));
  }

  private static FilePin file(int number) {
    return new FilePin.Committed("/" + number, 1, 1);
  }

  @Test
  void filesThatComeOneByOneShareTheirLayout() {
    List<StoredField> layout = cache.remember(file(0), schema("s"), false, 0).layout();
    for (int i = 1; i < 50; i++) {
      var _ = cache.remember(file(i), schema("s"), false, i);
    }

    assertThat(layout.getFirst().children()).hasSize(FIELDS);
    for (int i = 0; i < 50; i++) {
      assertThat(cache.footer(file(i)).orElseThrow().layout()).isSameAs(layout);
      assertThat(cache.footer(file(i)).orElseThrow().rows()).isEqualTo(i);
    }
    assertThat(cache.remember(file(50), schema("s"), true, 0).layout()).isNotSameAs(layout);
  }

  @Test
  void nestedFieldsCountTowardsTheBound() {
    for (int i = 0; i < 3; i++) {
      var _ = cache.remember(file(i), schema("s" + i), false, 1);
    }

    assertThat(cache.footer(file(0))).isEmpty();
    assertThat(cache.footer(file(1))).isPresent();
  }
}
