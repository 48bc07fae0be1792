package io.mangonel.planner.bind;

import io.mangonel.planner.bind.Scopes.Scope;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.ParsedStatement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * {@code now()} and its kind are the time of the submit, whoever plans a statement or runs it, and
 * whenever: macros stand in front of DuckDB's functions and read a variable. Macros of users stand
 * in front of these.
 *
 * <p>Replacing the calls in the text would change the names of columns, and miss the calls in
 * views.
 */
final class SubmitTime {
  private static final String VARIABLE = "mangonel submit time";

  private static final String NOW =
      "CAST(system.main.getvariable('" + VARIABLE + "') AS TIMESTAMP WITH TIME ZONE)";

  private static final String LOCAL = "CAST(" + NOW + " AS TIMESTAMP)";

  /** Those that read the clock, with the rest of the macro that takes their place. */
  private static final Map<String, String> MACROS =
      new TreeMap<>(
          Map.of(
              "now",
              "() AS " + NOW,
              "get_current_timestamp",
              "() AS " + NOW,
              "transaction_timestamp",
              "() AS " + NOW,
              "today",
              "() AS CAST(" + NOW + " AS DATE)",
              "current_date",
              "() AS CAST(" + NOW + " AS DATE)",
              "get_current_time",
              "() AS CAST(" + NOW + " AS TIME WITH TIME ZONE)",
              "current_localtime",
              "() AS CAST(" + LOCAL + " AS TIME)",
              "current_localtimestamp",
              "() AS " + LOCAL,
              "age",
              age()));

  private static final String WITHOUT_ARGUMENTS = "() AS ";

  /** DuckDB takes these for calls of those, where no table has such a column. */
  private static final Map<String, String> WORDS =
      Map.of(
          "current_date", "current_date",
          "current_time", "get_current_time",
          "current_timestamp", "now",
          "localtime", "current_localtime",
          "localtimestamp", "current_localtimestamp");

  /** DuckDB's own macros that call those. */
  private static final Set<String> OTHER_NAMES =
      Set.of("ago", "pg_conf_load_time", "pg_postmaster_start_time");

  private SubmitTime() {}

  /**
   * Since the midnight before: that of UTC for a time without a zone, as in DuckDB. Without types:
   * DuckDB cannot choose between macros by the type of an aggregate.
   */
  private static String age() {
    return "(since) AS CASE WHEN system.main.typeof(since) = 'TIMESTAMP WITH TIME ZONE'"
        + " THEN system.main.age(system.main.date_trunc('day', "
        + NOW
        + "), CAST(since AS TIMESTAMP WITH TIME ZONE))"
        + " ELSE system.main.age(system.main.date_trunc('day', system.main.timezone('UTC', "
        + NOW
        + ")), CAST(since AS TIMESTAMP)) END,"
        + " (later, earlier) AS system.main.age(later, earlier)";
  }

  static boolean isAsked(ParsedStatement parsed) {
    return parsed.functions().stream().anyMatch(function -> isClock(function.name()));
  }

  static boolean isClock(String lowerCaseName) {
    return MACROS.containsKey(lowerCaseName)
        || WORDS.containsKey(lowerCaseName)
        || OTHER_NAMES.contains(lowerCaseName);
  }

  /** What makes the macros, in a schema of the statement's own. */
  static List<Scope.Step> steps() {
    return MACROS.entrySet().stream()
        .map(macro ->
            new Scope.Step("", "CREATE MACRO main." + macro.getKey() + macro.getValue(), "macro"))
        .toList();
  }

  /** What a connection needs before the macros give a time. */
  static String statement(long submittedAtMs) {
    return "SET VARIABLE " + Sql.identifier(VARIABLE) + " = " + instant(submittedAtMs);
  }

  /** Returns the value of a function of the clock without arguments, as a constant expression. */
  static Optional<String> ofCall(String function, long submittedAtMs) {
    return Optional.ofNullable(MACROS.get(function))
        .filter(macro -> macro.startsWith(WITHOUT_ARGUMENTS))
        .map(macro -> macro.substring(WITHOUT_ARGUMENTS.length()))
        .map(body -> body.replace(NOW, instant(submittedAtMs)));
  }

  /** Does so for a word such as {@code current_date}. */
  static Optional<String> ofWord(String word, long submittedAtMs) {
    return Optional.ofNullable(WORDS.get(word))
        .flatMap(function -> ofCall(function, submittedAtMs));
  }

  private static String instant(long ms) {
    return "CAST("
        + Sql.literal(Instant.ofEpochMilli(ms).toString())
        + " AS TIMESTAMP WITH TIME ZONE)";
  }
}
