package io.mangonel.files.look;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The cells of a column that were examined, in forms that many cells share. Another cell of the
 * same form shows nothing new.
 */
final class SeenCells {
  /** Forms are told apart by a polynomial hash with this odd factor. */
  private static final long FACTOR = 0x9E3779B97F4A7C15L;

  private static final int SLOT_BITS = 5;

  /** A shape replaces the one that has its slot. */
  private final long[] shapes = new long[1 << SLOT_BITS];

  private final @Nullable CellKind[] kinds = new CellKind[1 << SLOT_BITS];
  private final Set<String> days = new HashSet<>();
  private final Set<Long> times = new HashSet<>();

  /** Returns the kind of a cell whose form was seen, or null. */
  @Nullable CellKind kindOf(String text) {
    if (!days.isEmpty()) {
      int end = endOfDay(text);
      if (days.contains(text.substring(0, end)) && times.contains(time(text, end))) {
        return CellKind.DATE;
      }
    }
    return kindOfShape(text, 0, text.length());
  }

  /** As {@link #kindOf}, for a part of a line, and without the dates. */
  @Nullable CellKind kindOfShape(String line, int start, int end) {
    long shape = shape(line, start, end);
    return shapes[slot(shape)] == shape ? kinds[slot(shape)] : null;
  }

  /** Adds a cell whose digits do not matter, apart from leading zeros. */
  void addShape(String text, CellKind kind) {
    long shape = shape(text, 0, text.length());
    shapes[slot(shape)] = shape;
    kinds[slot(shape)] = kind;
  }

  /** Adds a date. Its day is valid with every valid time. */
  void addDate(String text) {
    int end = endOfDay(text);
    days.add(text.substring(0, end));
    times.add(time(text, end));
  }

  private static int slot(long shape) {
    return (int) (shape >>> (Long.SIZE - SLOT_BITS));
  }

  private static long shape(String line, int start, int end) {
    long shape = 1;
    boolean inDigits = false;
    for (int i = start; i < end; i++) {
      char c = line.charAt(i);
      boolean digit = c >= '0' && c <= '9';
      shape = (shape + (digit && (inDigits || c != '0') ? '1' : c)) * FACTOR;
      inDigits = digit;
    }
    return shape;
  }

  private static int endOfDay(String text) {
    int end = text.indexOf(':');
    while (end > 0 && Character.isDigit(text.charAt(end - 1))) {
      end--;
    }
    return end < 0 ? text.length() : Math.max(0, end - 1);
  }

  /**
   * The hour counts, and of the other digits only those that no minute or second can begin with.
   */
  private static long time(String text, int from) {
    long form = 1;
    int colon = text.indexOf(':');
    for (int i = from; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean any = i > colon && c >= '0' && c <= (text.charAt(i - 1) == ':' ? '5' : '9');
      form = (form + (any ? '0' : c)) * FACTOR;
    }
    return form;
  }
}
