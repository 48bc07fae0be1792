package io.mangonel.input;

import io.mangonel.input.RowSyntax.State;
import java.io.OutputStream;

/** Counts the rows of a text that is written to it from its start. */
final class RowCounter extends OutputStream {
  private final RowSyntax syntax;
  private State state = State.ROW_END;
  private boolean filled;
  private long rows;
  private long filledRows;

  RowCounter(RowSyntax syntax) {
    this.syntax = syntax;
  }

  long rows() {
    return rows;
  }

  /** Returns the rows that have more than white space. */
  long filledRows() {
    return filledRows;
  }

  @Override
  public void write(int value) {
    state = syntax.next(state, (byte) value);
    filled |= Byte.toUnsignedInt((byte) value) > ' ';
    if (state == State.ROW_END) {
      rows++;
      filledRows += filled ? 1 : 0;
      filled = false;
    }
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      write(bytes[i]);
    }
  }
}
