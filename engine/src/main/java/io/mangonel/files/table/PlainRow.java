package io.mangonel.files.table;

import java.util.AbstractList;
import java.util.RandomAccess;

/**
 * The cells of a line without quotes. They are cut out when they are asked for, because a look
 * holds half a million of them, and so many strings would keep the collector busy.
 */
final class PlainRow extends AbstractList<String> implements RandomAccess {
  private final String line;
  private final int[] ends;

  PlainRow(String line, int[] ends) {
    this.line = line;
    this.ends = ends;
  }

  @Override
  public String get(int index) {
    return line.substring(index == 0 ? 0 : ends[index - 1] + 1, ends[index]);
  }

  @Override
  public int size() {
    return ends.length;
  }
}
