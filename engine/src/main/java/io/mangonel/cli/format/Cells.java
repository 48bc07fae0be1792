package io.mangonel.cli.format;

import io.mangonel.cli.terminal.Printable;
import io.mangonel.rows.Value;
import io.mangonel.rows.ValueText;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

/** Values as the cells of a table: one line each, as wide as a terminal draws them. */
final class Cells {
  private static final String NULL = "NULL";
  private static final String DIM = "\u001b[2m";
  private static final String PLAIN = "\u001b[0m";

  private Cells() {}

  /** The text {@code NULL} is quoted, as DuckDB does within a list: it is not the value NULL. */
  static String cell(Value value) {
    return value instanceof Value.Text(String text) && text.equals(NULL)
        ? "'" + NULL + "'"
        : Printable.line(ValueText.text(value));
  }

  static boolean isNumber(Field field) {
    return switch (field.getType()) {
      case ArrowType.Int type -> true;
      case ArrowType.FloatingPoint type -> true;
      case ArrowType.Decimal type -> true;
      default -> false;
    };
  }

  static String dimmed(String text) {
    return DIM + text + PLAIN;
  }
}
