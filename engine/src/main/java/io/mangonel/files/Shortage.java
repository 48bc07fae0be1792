package io.mangonel.files;

import java.util.List;

/** Recognises a limit of this machine, which says nothing about the file that has met it. */
public final class Shortage {
  /** The system's words for such a limit. */
  private static final List<String> CAUSES =
      List.of(
          "No space left on device",
          "Disk quota exceeded",
          "Too many open files",
          "Too many open files in system",
          "Cannot allocate memory");

  private Shortage() {}

  /**
   * Only the end of an error's text counts, because a file's name stands in front of the cause. The
   * classes of {@code java.io} put the cause in parentheses.
   */
  public static boolean isCauseIn(String message) {
    String text = message.strip();
    return CAUSES.stream()
        .anyMatch(cause -> text.endsWith(cause) || text.endsWith("(" + cause + ")"));
  }
}
