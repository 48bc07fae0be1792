package io.mangonel.files.table;

import java.util.AbstractList;
import java.util.RandomAccess;

/**
 * The cells of a line without quotes. They are cut out when they are asked for, because a look
 * holds half a million of them, and so many strings would keep the collector busy.
 */
public final class PlainRow extends AbstractList<String> implements RandomAccess {
  private final String line;
  private final int[] ends;

  PlainRow(String line, int[] ends) {
    this.line = line;
    this.ends = ends;
  }

  public String line() {
    return line;
  }

  /** Returns where a cell starts in the line. */
  public int start(int index) {
    return index == 0 ? 0 : ends[index - 1] + 1;
  }

  /** Returns the position after a cell's last character. */
  public int end(int index) {
    return ends[index];
  }

  @Override
  public String get(int index) {
    return line.substring(start(index), end(index));
  }

  @Override
  public int size() {
    return ends.length;
  }
}
