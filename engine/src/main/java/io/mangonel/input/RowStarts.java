package io.mangonel.input;

import io.mangonel.input.RowSyntax.State;

/**
 * Finds a byte at which a row is sure to begin, without the text ahead of it.
 *
 * <p>A line end either ends a row or lies within quotes. Both readings are followed until they
 * agree, or until one has a row that DuckDB would refuse as too long. The search starts anew with
 * each block, so all searches that reach a block find the same byte in it.
 */
final class RowStarts {
  /** This is a little more than DuckDB's default for {@code max_line_size}. */
  private static final long ROW_BYTES_MAX = 2 << 20;

  /**
   * DuckDB would drop a byte-order mark, which begins with this byte, from the start of a section.
   */
  private static final byte MARK = (byte) 0xEF;

  private final RowSyntax syntax;
  private final long blockBytes;
  private final Reading outside = new Reading();
  private final Reading inside = new Reading();
  private long seenBytes;
  private boolean seenLineEnd;
  private byte last;
  private byte lastButOne;

  private final class Reading {
    State state = State.ROW_END;
    long rowBytes;

    void begin(State first) {
      state = first;
      rowBytes = 0;
    }

    void add(byte next) {
      state = syntax.next(state, next);
      rowBytes = state == State.ROW_END ? 0 : rowBytes + 1;
    }
  }

  /** Begins a search at the start of a block. */
  RowStarts(RowSyntax syntax, long blockBytes) {
    this.syntax = syntax;
    this.blockBytes = blockBytes;
  }

  /** Goes on with the next bytes. Returns the index at which a row begins, or else {@code to}. */
  int find(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (seenBytes == blockBytes) {
        seenBytes = 0;
        seenLineEnd = false;
      }
      if (beginsRow(bytes[i])) {
        return i;
      }
      add(bytes[i]);
    }
    return to;
  }

  private boolean beginsRow(byte next) {
    return seenLineEnd
        && last == '\n'
        && outside.state == State.ROW_END
        && inside.state == State.ROW_END
        && next != '\n'
        && next != '\r'
        && next != MARK;
  }

  private void add(byte next) {
    if (seenLineEnd) {
      outside.add(next);
      inside.add(next);
      if (inside.rowBytes > ROW_BYTES_MAX) {
        inside.begin(outside.state);
      } else if (outside.rowBytes > ROW_BYTES_MAX) {
        outside.begin(inside.state);
      }
    } else if (next == '\n'
        && (!syntax.crlf() || (seenBytes >= 2 && last == '\r' && lastButOne != '\r'))) {
      seenLineEnd = true;
      outside.begin(State.ROW_END);
      inside.begin(syntax.quote() == RowSyntax.NONE ? State.ROW_END : State.QUOTED);
    }
    lastButOne = last;
    last = next;
    seenBytes++;
  }
}
