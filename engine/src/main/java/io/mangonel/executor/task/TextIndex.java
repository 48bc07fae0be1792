package io.mangonel.executor.task;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.Column;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The parts of text files that a decoded table has.
 *
 * @param reading what decides their rows beside their bytes. Its files are those that lead the call
 * @param numbers the values of {@link #COLUMN}, which ascend with the table's rows
 */
record TextIndex(DecodedKey reading, Map<TextPart, Integer> numbers) {
  static final Column COLUMN = new Column("mangonel part", "INTEGER");

  static TextIndex of(DecodedKey reading, List<TextPart> parts) {
    return new TextIndex(
        reading,
        IntStream.range(0, parts.size())
            .boxed()
            .collect(Collectors.toMap(parts::get, number -> number)));
  }

  /** Returns how many of the first parts it has, in their order. */
  int leading(List<TextPart> parts) {
    int count = 0;
    int last = -1;
    while (count < parts.size() && number(parts.get(count)) > last) {
      last = number(parts.get(count++));
    }
    return count;
  }

  private int number(TextPart part) {
    return numbers.getOrDefault(part, -1);
  }

  /** Returns what follows FROM for the rows of some parts, all of which are {@link #leading}. */
  String select(String table, List<TextPart> parts) {
    if (parts.size() == numbers.size()) {
      return table;
    }
    int first = number(parts.getFirst());
    int last = number(parts.getLast());
    String column = Sql.identifier(COLUMN.name());
    String wanted = column + " BETWEEN " + first + " AND " + last;
    if (last - first >= parts.size()) {
      // DuckDB would turn a list of numbers into a join, which loses the order of the rows.
      var bits = new StringBuilder("0".repeat(numbers.size()));
      parts.forEach(part -> bits.setCharAt(number(part), '1'));
      wanted += " AND system.main.get_bit(CAST('%s' AS BIT), %s) = 1".formatted(bits, column);
    }
    return "(FROM " + table + " WHERE " + wanted + ")";
  }
}
