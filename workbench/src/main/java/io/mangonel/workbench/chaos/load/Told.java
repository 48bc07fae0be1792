package io.mangonel.workbench.chaos.load;

import io.mangonel.workbench.contest.ContestAnswer;
import java.util.List;

/** What came of one try. */
sealed interface Told {
  /** The rows. */
  record Rows(ContestAnswer answer) implements Told {}

  /** An error. */
  record Failed(String message) implements Told {
    /** Of errors that say that the statement, or we, are wrong: sending again cannot help. */
    private static final List<String> FINAL =
        List.of(
            "Binder Error",
            "Parser Error",
            "Catalog Error",
            "Conversion Error",
            "INTERNAL Error",
            "by a bug",
            "NullPointerException",
            "IllegalStateException",
            "does not exist",
            "it may be the cause",
            "no job");

    /** A small read may vanish with its scheduler's key (rule D12). Any other job must not. */
    private static final String NEVER_STORED = "its scheduler stopped before storing it";

    boolean isFinal() {
      return !message.contains(NEVER_STORED) && FINAL.stream().anyMatch(message::contains);
    }

    /** The statement ran, and its result was not fetched while it was kept. */
    boolean isTooLate() {
      return message.contains("no longer kept");
    }

    /** Without what differs each time. */
    String shortened() {
      String line = message.lines().findFirst().orElse("");
      String general = line.replaceAll("[0-9a-f-]*[0-9][0-9a-f-]*", "#");
      return general.length() > 140 ? general.substring(0, 140) + "..." : general;
    }
  }

  /** Nothing, for as long as a client waits. */
  record Nothing() implements Told {}
}
