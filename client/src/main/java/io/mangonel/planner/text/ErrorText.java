package io.mangonel.planner.text;

import io.mangonel.planner.text.TextEdits.Range;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Messages with the line of the statement they are about, in the form DuckDB gives them. */
public final class ErrorText {
  /** Longest part of a line that is shown, in characters; a longer one is cut around the place. */
  private static final int LINE_CHARACTERS_MAX = 100;

  /** Stands for the part of a line that is not shown. */
  private static final String CUT = "...";

  private static final Pattern PLACE = Pattern.compile("\n\nLINE (\\d+): ([^\n]*)\n( *)(\\^+)\\z");

  private ErrorText() {}

  /** {@code message}, then the line and a mark below the range; just the message without one. */
  public static String of(String message, String sql, @Nullable Range range) {
    if (range == null || range.start() > sql.length()) {
      return message.strip();
    }
    int lineStart = sql.lastIndexOf('\n', range.start() - 1) + 1;
    int lineEnd = sql.indexOf('\n', range.start());
    lineEnd = lineEnd < 0 ? sql.length() : lineEnd;
    long line = sql.substring(0, lineStart).chars().filter(c -> c == '\n').count() + 1;
    int from = Math.max(lineStart, range.start() - LINE_CHARACTERS_MAX / 2);
    int to = Math.min(lineEnd, from + LINE_CHARACTERS_MAX);
    String prefix = "LINE " + line + ": " + (from > lineStart ? "..." : "");
    String shown = sql.substring(from, to).replace('\t', ' ');
    int width = sql.codePointCount(from, range.start());
    int markEnd = Math.clamp(range.end(), range.start(), to);
    int marks = Math.max(1, sql.codePointCount(range.start(), markEnd));
    return message.strip()
        + "\n\n"
        + prefix
        + shown
        + (to < lineEnd ? "..." : "")
        + "\n"
        + " ".repeat(prefix.length() + width)
        + "^".repeat(marks);
  }

  /**
   * A message of {@link #of} about an edited text, about the original of it.
   *
   * @param edits that made the text
   */
  public static String aboutOriginal(String message, TextEdits edits) {
    return place(message, edits.edited())
        .map(range -> of(withoutPlace(message), edits.original(), edits.originalOf(range)))
        .orElse(withoutPlace(message));
  }

  /** Returns a message of {@link #of} without the line of the statement. */
  public static String withoutPlace(String message) {
    return PLACE.matcher(message).replaceFirst("");
  }

  /** Returns the range of the statement that a message of {@link #of} marks. */
  public static Optional<Range> place(String message, String sql) {
    Matcher place = PLACE.matcher(message);
    if (!place.find()) {
      return Optional.empty();
    }
    int line = 0;
    for (int i = 1; i < Integer.parseInt(place.group(1)); i++) {
      line = sql.indexOf('\n', line) + 1;
    }
    String shown = place.group(2);
    String cut = shown.startsWith(CUT) ? CUT : "";
    String text = shown.endsWith(CUT) ? shown.substring(0, shown.length() - CUT.length()) : shown;
    int from =
        sql.replace('\t', ' ').indexOf(text.substring(Math.min(cut.length(), text.length())), line);
    int column = place.group(3).length() - ("LINE " + place.group(1) + ": " + cut).length();
    if (from < 0 || column < 0 || column > sql.codePointCount(from, sql.length())) {
      return Optional.empty();
    }
    int start = sql.offsetByCodePoints(from, column);
    int marks = Math.min(place.group(4).length(), sql.codePointCount(start, sql.length()));
    return Optional.of(new Range(start, sql.offsetByCodePoints(start, marks)));
  }

  /** Converts one position; {@link ByteOffsets} converts many. */
  public static int characterOf(String sql, int byteOffset) {
    return new ByteOffsets(sql).characterOf(byteOffset);
  }
}
