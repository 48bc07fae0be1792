package io.mangonel.files;

import java.util.List;

/** Recognises a limit of this machine, which says nothing about the file that has met it. */
public final class Shortage {
  /** The system's words for a full disk. */
  public static final List<String> OF_DISK =
      List.of("No space left on device", "Disk quota exceeded");

  /** Its words for the other limits. */
  private static final List<String> OTHERS =
      List.of("Too many open files", "Too many open files in system", "Cannot allocate memory");

  private Shortage() {}

  /**
   * Only the end of an error's text counts, because a file's name stands in front of the cause. The
   * classes of {@code java.io} put the cause in parentheses.
   */
  public static boolean isCauseIn(String message) {
    return isFullDisk(message) || endsWithAny(message, OTHERS);
  }

  /** Works like {@link #isCauseIn}, for the limits of a disk alone. */
  public static boolean isFullDisk(String message) {
    return endsWithAny(message, OF_DISK);
  }

  private static boolean endsWithAny(String message, List<String> causes) {
    String text = message.strip();
    return causes.stream()
        .anyMatch(cause -> text.endsWith(cause) || text.endsWith("(" + cause + ")"));
  }
}
