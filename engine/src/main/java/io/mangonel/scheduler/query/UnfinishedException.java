package io.mangonel.scheduler.query;

import java.io.IOException;

/** An answer ends before its last row. */
public final class UnfinishedException extends IOException {
  private static final long serialVersionUID = 1;

  private final transient Answer<?> reason;

  UnfinishedException(Answer<?> reason) {
    super(String.valueOf(reason));
    this.reason = reason;
  }

  /** What its reader is told; never {@link Answer.Ok}. */
  public <T> Answer<T> answer() {
    return reason.then(value -> {
      throw new IllegalStateException("an answer after all: " + value);
    });
  }
}
