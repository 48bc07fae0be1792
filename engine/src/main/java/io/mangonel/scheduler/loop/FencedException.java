package io.mangonel.scheduler.loop;

/**
 * This scheduler has lost its key in the store. It owns nothing, and must start a new incarnation.
 */
public final class FencedException extends RuntimeException {
  public FencedException(String message) {
    super(message);
  }
}
