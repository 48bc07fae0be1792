package io.mangonel.cli.terminal;

import java.io.IOException;
import java.io.Writer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * Escapes the characters that a terminal would obey, so that it shows other people's text as text.
 */
public final class Printable {
  private Printable() {}

  /** The text as a single line. */
  public static String line(String text) {
    return escaped(text, "", Printable::escape);
  }

  /** The text with its line breaks and tabs. */
  public static String lines(String text) {
    return values(text.replace("\r\n", "\n"));
  }

  /** As {@link #lines}, for data, in which a carriage return is part of the value. */
  public static String values(String text) {
    return escaped(text, "\n\t", Printable::escape);
  }

  /** JSON of the same value. JSON itself only requires escapes for characters below the space. */
  public static String json(String json) {
    return escaped(json, "\n\t", c -> String.format("\\u%04X", c));
  }

  /** A writer that passes everything through {@code escaping}, one of the methods of this class. */
  public static Writer writer(Writer out, UnaryOperator<String> escaping) {
    return new Writer() {
      @Override
      public void write(char[] characters, int offset, int length) throws IOException {
        out.write(escaping.apply(new String(characters, offset, length)));
      }

      @Override
      public void flush() throws IOException {
        out.flush();
      }

      @Override
      public void close() throws IOException {
        out.close();
      }
    };
  }

  private static String escaped(String text, String kept, IntFunction<String> escape) {
    StringBuilder escaped = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (isUnprintable(c) && kept.indexOf(c) < 0) {
        escaped.append(text, copied, i).append(escape.apply(c));
        copied = i + 1;
      }
    }
    return copied == 0 ? text : escaped.append(text, copied, text.length()).toString();
  }

  private static String escape(int c) {
    return switch (c) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> String.format(c < 0x100 ? "\\x%02X" : "\\u%04X", c);
    };
  }

  /** Controls, and what makes a terminal write from right to left. */
  private static boolean isUnprintable(int c) {
    boolean direction = (c >= 0x202A && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    return Character.isISOControl(c) || direction || c == 0x2028 || c == 0x2029;
  }
}
