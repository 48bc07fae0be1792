package io.mangonel.flightsql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.flightsql.parameter.LiteralBudget;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.dictionary.Dictionary;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.types.pojo.DictionaryEncoding;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.util.Text;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Values that come as indices into a dictionary, as the categories of data frames do. */
class ParameterColumnsTest {
  private static final int MEMORY_BYTES = 16 << 20;

  @Test
  void indicesStandForTheirEntries() {
    assertThat(literals(List.of("a", "b"), Arrays.asList(1, null, 0)))
        .containsExactly("CAST('b' AS VARCHAR)", "CAST(NULL AS VARCHAR)", "CAST('a' AS VARCHAR)");
    assertThatThrownBy(() -> literals(List.of("a"), List.of(1)))
        .hasMessage("parameter p: its dictionary has no entry 1");
  }

  @Test
  void aLongEntryInManyRowsIsRefusedWithoutTheMemoryForThem() {
    assertThatThrownBy(() -> literals(List.of("x".repeat(1 << 20)), Collections.nCopies(1_000, 0)))
        .hasMessageContaining("larger than");
  }

  private static List<String> literals(List<String> texts, List<? extends @Nullable Integer> rows) {
    var encoding = new DictionaryEncoding(1, false, null);
    try (var memory = new RootAllocator(MEMORY_BYTES);
        var schemas = new ResultSchemas(memory);
        var entries = new VarCharVector("entries", memory);
        var indices =
            new IntVector("p", new FieldType(true, encoding.getIndexType(), encoding), memory)) {
      for (int i = 0; i < texts.size(); i++) {
        entries.setSafe(i, new Text(texts.get(i)));
      }
      entries.setValueCount(texts.size());
      for (int row = 0; row < rows.size(); row++) {
        Integer index = rows.get(row);
        if (index != null) {
          indices.setSafe(row, index);
        }
      }
      indices.setValueCount(rows.size());
      return new ParameterColumns(schemas)
          .literals(
              indices,
              null,
              new MapDictionaryProvider(new Dictionary(entries, encoding)),
              new LiteralBudget(MEMORY_BYTES));
    }
  }
}
