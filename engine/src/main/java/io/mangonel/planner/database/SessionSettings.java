package io.mangonel.planner.database;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.EngineSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings a session may change: {@link EngineSettings#OF_SESSIONS} and our own.
 *
 * <p>They are set with SET SESSION. Without a scope, {@code default_order} and others would change
 * the statements of all sessions.
 */
public final class SessionSettings {
  /** Ours: how joins get their rows. */
  public static final String JOIN_MODE = "mangonel_join_mode";

  /** Ours: milliseconds from its submit after which a statement fails; 0 for never. */
  public static final String STATEMENT_TIMEOUT = "mangonel_statement_timeout_ms";

  /** Ours: whether text files are looked at ({@code auto}) or left to DuckDB ({@code duckdb}). */
  public static final String FILE_READING = "mangonel_file_reading";

  /** DuckDB's: the zone of what has none, and in which instants are shown. */
  public static final String TIME_ZONE = "TimeZone";

  /** Ours: where names without a schema are looked up. */
  public static final String SCHEMA = "schema";

  /**
   * Is set by the check of rights if somebody who is no admin has written a part of the statement.
   */
  public static final String UNTRUSTED = "@untrusted";

  /** Is set by the scheduler for a statement that has proved too long for one task (rule D17). */
  public static final String DIVIDED = "@divided";

  /**
   * Is set by the scheduler to the bytes that a task can hold before it spills, or to 0 for a
   * statement that has run out of memory (rule D18).
   */
  public static final String TASK_MEMORY = "@task_memory";

  /** Before the name of a session variable, whose value is a literal as SQL. */
  public static final String VARIABLE_PREFIX = "variable ";

  /** With the values each takes; none are listed of one that takes a number. */
  private static final Map<String, List<String>> OURS =
      Map.of(
          JOIN_MODE,
          List.of("auto", "broadcast", "hash"),
          STATEMENT_TIMEOUT,
          List.of(),
          FILE_READING,
          List.of("auto", "duckdb"));

  /** DuckDB's other name of {@code default_null_order}. */
  private static final String NULL_ORDER_SHORT = "null_order";

  private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,15}");

  /** The texts that DuckDB casts to true. */
  private static final Pattern TRUE = Pattern.compile("(?i)t|true|y|yes|1");

  private SessionSettings() {}

  /** The setting's name as DuckDB or we spell it; empty when a session may not set it. */
  public static Optional<String> canonicalName(String name) {
    if (name.equalsIgnoreCase(NULL_ORDER_SHORT)) {
      return Optional.of("default_null_order");
    }
    for (String known : EngineSettings.OF_SESSIONS) {
      if (known.equalsIgnoreCase(name)) {
        return Optional.of(known);
      }
    }
    String ours = name.toLowerCase(Locale.ROOT);
    return OURS.containsKey(ours) ? Optional.of(ours) : Optional.empty();
  }

  /** The values one of our settings takes; empty for a number, and for a setting of DuckDB's. */
  public static List<String> valuesOf(String canonicalName) {
    return OURS.getOrDefault(canonicalName, List.of());
  }

  /** The value of one of our settings, by any spelling of its name; empty for another name. */
  public static Optional<String> valueOfOurs(String name, SortedMap<String, String> settings) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case JOIN_MODE -> Optional.of(joinMode(settings));
      case FILE_READING -> Optional.of(settings.getOrDefault(FILE_READING, "auto"));
      case STATEMENT_TIMEOUT -> Optional.of(settings.getOrDefault(STATEMENT_TIMEOUT, "0"));
      default -> Optional.empty();
    };
  }

  /** Returns whether a setting of this name says where names are looked up. */
  public static boolean isSchema(String name) {
    return name.equalsIgnoreCase(SCHEMA) || name.equalsIgnoreCase("search_path");
  }

  public static boolean looksAtFiles(SortedMap<String, String> settings) {
    return !"duckdb".equalsIgnoreCase(settings.get(FILE_READING));
  }

  /** What the value of {@link #STATEMENT_TIMEOUT} means; empty when it is not one. */
  public static Optional<Long> timeoutMs(String value) {
    return TIMEOUT.matcher(value).matches() ? Optional.of(Long.parseLong(value)) : Optional.empty();
  }

  /** One line for a person who gave another value. */
  public static String timeoutError(String value) {
    return STATEMENT_TIMEOUT + " is a whole number of milliseconds, 0 for none, not " + value;
  }

  public static String allowedNames() {
    var names = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    EngineSettings.OF_SESSIONS.forEach(name -> names.put(name, name));
    OURS.keySet().forEach(name -> names.put(name, name));
    return String.join(", ", names.values());
  }

  /** The zone in which instants are shown; UTC for a statement that was stored without one. */
  public static String timeZone(SortedMap<String, String> settings) {
    return settings.getOrDefault(TIME_ZONE, "UTC");
  }

  /** Statements that bring DuckDB's part of the settings to a connection. */
  public static List<String> statements(SortedMap<String, String> settings) {
    return ofDuckDb(settings).entrySet().stream()
        .map(entry -> setStatement(entry.getKey(), entry.getValue()))
        .toList();
  }

  /** Returns the statements for SQL that is printed from a plan, whose divisions are decided. */
  public static List<String> forPrintedSql(SortedMap<String, String> settings) {
    return statements(ofPrintedSql(settings));
  }

  /** Returns the settings of {@link #forPrintedSql}. */
  public static SortedMap<String, String> ofPrintedSql(SortedMap<String, String> settings) {
    var rest = new TreeMap<>(settings);
    rest.remove(EngineSettings.INTEGER_DIVISION);
    return rest;
  }

  public static SortedMap<String, String> ofDuckDb(SortedMap<String, String> settings) {
    var result = new TreeMap<String, String>();
    settings.forEach((name, value) -> {
      boolean known = isVariable(name) || canonicalName(name).isPresent();
      if (known && !OURS.containsKey(name)) {
        result.put(name, value);
      }
    });
    if (truncates(settings)) {
      result.put(EngineSettings.INTEGER_DIVISION, "true"); // Executors look for this spelling.
    }
    return result;
  }

  public static String setStatement(String name, String value) {
    return isVariable(name)
        ? "SET VARIABLE " + variable(name) + " = " + value
        : EngineSettings.setStatement(name, value);
  }

  public static String resetStatement(String name) {
    return isVariable(name)
        ? "RESET VARIABLE " + variable(name)
        : "RESET SESSION " + Sql.identifier(name);
  }

  public static boolean isVariable(String name) {
    return name.startsWith(VARIABLE_PREFIX);
  }

  private static String variable(String name) {
    return Sql.identifier(name.substring(VARIABLE_PREFIX.length()));
  }

  /**
   * Returns settings that a client has sent beside a statement, under the names that {@code SET}
   * stores. The values keep their spelling, by which all versions know a statement that is resent.
   */
  public static SortedMap<String, String> asSet(SortedMap<String, String> sent) {
    var settings = new TreeMap<String, String>();
    sent.forEach((name, value) ->
        settings.put(isSchema(name) ? SCHEMA : canonicalName(name).orElse(name), value));
    return settings;
  }

  /** Returns whether {@code /} divides integers without a fraction. */
  public static boolean truncates(SortedMap<String, String> settings) {
    return TRUE.matcher(settings.getOrDefault(EngineSettings.INTEGER_DIVISION, "")).matches();
  }

  public static String joinMode(SortedMap<String, String> settings) {
    return settings.getOrDefault(JOIN_MODE, "auto").toLowerCase(Locale.ROOT);
  }

  /** Returns why a setting that is sent beside a statement has no effect; empty if it has one. */
  public static Optional<String> whyIgnored(String name, String value) {
    Optional<String> known = canonicalName(name);
    if (known.isEmpty()) {
      return isSchema(name) || isVariable(name)
          ? Optional.empty()
          : Optional.of("the settings are " + SCHEMA + ", " + allowedNames());
    }
    List<String> values = valuesOf(known.get());
    return values.isEmpty() || values.contains(value.toLowerCase(Locale.ROOT))
        ? Optional.empty()
        : Optional.of("its values are " + String.join(", ", values));
  }
}
