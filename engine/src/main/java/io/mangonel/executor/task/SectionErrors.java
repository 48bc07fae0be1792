package io.mangonel.executor.task;

import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.TextSection;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the line that DuckDB names in a section into that of its file. */
final class SectionErrors {
  private static final Pattern LINE =
      Pattern.compile("(?:CSV Error on Line:|\", (?:at byte \\d+ )?in line) (\\d+)");

  /** Counting the lines of more would hold an error back for many seconds. */
  private static final long COUNTED_BYTES_MAX = 2L << 30;

  private SectionErrors() {}

  /**
   * @param sections those of a task, with their paths
   */
  static String located(
      String message, Map<TextSection, String> sections, CopyCache cache, TaskStop stop) {
    TextSection section =
        sections.entrySet().stream()
            .filter(each -> message.contains(each.getValue()))
            .map(Map.Entry::getKey)
            .findAny()
            .orElse(null);
    Matcher line = LINE.matcher(message);
    return section == null || !line.find()
        ? message
        : message.substring(0, line.start(1))
            + inFile(Long.parseLong(line.group(1)), section, cache, stop)
            + message.substring(line.end(1));
  }

  private static String inFile(long line, TextSection section, CopyCache cache, TaskStop stop) {
    String uncounted = line + " of those from about byte " + section.from();
    if (section.from() > COUNTED_BYTES_MAX) {
      return uncounted;
    }
    stop.waits();
    try (var copies = new Copies(cache)) {
      return Long.toString(line + section.lineOffset(copies));
    } catch (IOException unreadable) {
      return uncounted;
    } finally {
      stop.waited();
    }
  }
}
