package io.mangonel.rows;

import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * RFC 4180 with a header, and lines that end with a line feed. NULL is an empty field, an empty
 * text is {@code ""}.
 */
public final class Csv {
  private Csv() {}

  public static void header(List<String> names, Writer out) throws IOException {
    out.write(names.stream().map(Csv::quoted).collect(Collectors.joining(",", "", "\n")));
  }

  public static void rows(VectorSchemaRoot batch, Writer out) throws IOException {
    for (int row = 0; row < batch.getRowCount(); row++) {
      for (int column = 0; column < batch.getFieldVectors().size(); column++) {
        if (column > 0) {
          out.write(',');
        }
        Value value = ArrowValues.read(batch.getVector(column), row);
        if (!(value instanceof Value.Null)) {
          out.write(quoted(ValueText.text(value)));
        }
      }
      out.write('\n');
    }
  }

  private static String quoted(String text) {
    return isPlain(text) ? text : '"' + text.replace("\"", "\"\"") + '"';
  }

  /** A loop, because it sees every character of every answer. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == ',' || c == '"' || c == '\n' || c == '\r') {
        return false;
      }
    }
    return !text.isEmpty();
  }
}
