package io.mangonel.planner.text;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What DuckDB's messages advise, for somebody who cannot change its settings or load its
 * extensions: such advice is replaced with what helps here, or left out. The texts are DuckDB's own
 * in full, so that what a message quotes of the user's stays as it is.
 */
public final class Advice {
  private static final String MORE_MEMORY =
      """
      Possible solutions:
      * Selecting fewer columns, and filtering rows before they are joined, sorted or put into lists
      * Starting the executors with more memory (--memory) or with fewer tasks at once (--slots)\
      """;

  /**
   * DuckDB says these together, and in this order. A message may quote a value of any length, so no
   * pattern may read far and then fail, at many places of it.
   */
  private static final List<Replacement> ALL =
      List.of(
          new Replacement(
              "\nDatabase is launched in in-memory mode and no temporary directory is specified\\."
                  + "\nUnused blocks cannot be offloaded to disk\\."
                  + "\n\nLaunch the database with a persistent storage back-end"
                  + "\nOr set SET temp_directory='/path/to/tmp\\.tmp'"
                  + "(\n\nPossible solutions:\n.{0,1000}?how_to_tune_workloads)?",
              "\nA scheduler plans its statements within a memory of its own, which this one needs"
                  + " more of: split the statement, or name fewer columns and values in it"),
          new Replacement(
              "\nThis limit was set by the 'max_temp_directory_size' setting\\."
                  + "\nBy default, this setting utilizes .{0,200}? is located\\."
                  + "\nYou can adjust this setting, by using \\(for example\\)"
                  + " PRAGMA max_temp_directory_size='10GiB'",
              "\nThis limit is 80 % of what was free in the executor's work directory when it started,"
                  + " or less than a tenth of the memory on a tmpfs. That directory is --work-dir, or"
                  + " the temporary one for a command without a server."),
          new Replacement(
              "Possible solutions:\n\\* Reducing the number of threads \\(SET threads=X\\)"
                  + ".{0,1000}?how_to_tune_workloads",
              MORE_MEMORY),
          new Replacement(
              "(?:(?<!\n)\n++)?Please try installing and loading the \\w+ extension(?: by running)?:"
                  + "\nINSTALL \\w+;\nLOAD \\w+;"
                  + "(?:\n\nAlternatively, consider enabling auto-install and auto-load by running:"
                  + "\nSET autoinstall_known_extensions=1;(?:\nSET autoload_known_extensions=1;)?)?"
                  + "\n*",
              "\nExtensions cannot be loaded here: only what is built into DuckDB can be used."),
          new Replacement(
              "\nIt is possible that the encoding exists in the encodings extension\\."
                  + " You can try \"INSTALL encodings; LOAD encodings\"",
              "\nConvert the file to UTF-8, for instance with iconv."),
          new Replacement(
              " ?Consider explicitly \"INSTALL parquet; LOAD parquet;\" to support this compression"
                  + " scheme",
              ""),
          new Replacement(
              "\n"
                  + "Use SET lambda_syntax='ENABLE_SINGLE_ARROW' to revert to the deprecated"
                  + " behavior\\.",
              ""),
          new Replacement(
              "\nUse SET table_function_identifier_conversion='ENABLE_IMPLICIT_STRING' to revert to"
                  + " the deprecated behavior\\.",
              ""),
          new Replacement(
              "\n\\* Use a COPY statement to automatically derive types from an existing table\\.",
              ""),
          new Replacement(
              "\n\\* Load an extension that can identify this coordinate system(?=\n)", ""),
          new Replacement(
              "\n"
                  + "\\* Set the 'ignore_unknown_crs' configuration option to drop the coordinate"
                  + " system from the resulting geometry type and make this error go away",
              ""),
          new Replacement(
              "exceeded\\. Use \"SET max_expression_depth TO x\" to increase the maximum expression"
                  + " depth\\.",
              "exceeded: nest the statement less deeply, for instance with x IN (...) in place of a"
                  + " long chain of OR."),
          new Replacement(
              "exceeded\\. Use SET pivot_limit=X to increase the limit\\.",
              "exceeded: filter the rows first, or GROUP BY the values in place of a PIVOT."),
          new Replacement(
              " This interferes with DuckDB's prefetching optimization\\. DuckDB may still be able"
                  + " to scan this file by manually disabling the prefetching mechanism using:"
                  + " 'SET disable_parquet_prefetching=true'\\.",
              " Write the file anew."),
          new Replacement(
              "\n?\\* PRAGMA disable_optimizer to disable optimizations that rely on correct"
                  + " statistics",
              ""),
          new Replacement(
              "\\* SET arrow_large_buffer_size=true to use large (?:list|string) buffers",
              "* Ask for fewer rows or shorter values at once, or write them to files with COPY"));

  private Advice() {}

  private record Replacement(Pattern theirs, String ours) {
    Replacement(String theirs, String ours) {
      this(Pattern.compile(theirs, Pattern.DOTALL), ours);
    }
  }

  /** The message of DuckDB with advice that can be followed. */
  public static String here(String message) {
    String result = message;
    for (Replacement one : ALL) {
      result = one.theirs.matcher(result).replaceAll(Matcher.quoteReplacement(one.ours));
    }
    return result;
  }
}
