package io.mangonel.postgres.session;

import com.google.common.collect.Maps;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.postgres.PgDefaults;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.PgLiterals;
import io.mangonel.planner.postgres.PgTokens;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.postgres.frame.PgOutput;
import io.mangonel.scheduler.query.JobSummary;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A connection's settings. They travel with each statement, so SET writes nothing to the store. */
final class PgSettings {
  static final String WRITE_KEY = "mangonel_write_key";
  static final String SCHEMA = "schema";
  static final String SEARCH_PATH = "search_path";
  static final String APPLICATION = JobSummary.APPLICATION;
  static final String TIMEOUT = "statement_timeout";
  static final String IDLE_TIMEOUT = "idle_in_transaction_session_timeout";
  static final String READ_ONLY = "transaction_read_only";

  private static final SortedMap<String, String> DEFAULTS = PgDefaults.all();
  private static final Set<String> REPORTED =
      PgTokens.words(
          "application_name client_encoding DateStyle default_transaction_read_only in_hot_standby"
              + " integer_datetimes IntervalStyle is_superuser server_encoding server_version"
              + " session_authorization standard_conforming_strings TimeZone");
  private static final Pattern DURATION =
      Pattern.compile("(\\d{1,10}(?:\\.\\d{1,9})?) *(|ms|s|min|h|d)");
  private static final Pattern OFFSET =
      Pattern.compile("(?i)(GMT|UTC)?([+-]?\\d\\d?)(?::([0-5]\\d))?");
  private static final List<String> UNITS = List.of("d", "h", "min", "s", "ms", "");
  private static final long[] UNITS_MS = {86_400_000, 3_600_000, 60_000, 1_000, 1, 1};

  /** What the client has set, by names in lower case. */
  record Values(Map<String, String> session, Map<String, String> local) {}

  private final PgOutput output;
  private final Map<String, String> ofServer = new HashMap<>();
  private final Map<String, String> reported = new HashMap<>();
  private Map<String, String> first = Map.of();
  private Values values = new Values(Map.of(), Map.of());

  PgSettings(PgOutput output) {
    this.output = output;
  }

  /** Sets what holds while the client has set nothing. */
  void setDefault(String name, String value) {
    ofServer.put(name.toLowerCase(Locale.ROOT), value);
  }

  /** Makes the present values those to which RESET returns. */
  void keepAsFirst() {
    first = values.session;
  }

  Values values() {
    return values;
  }

  void restore(Values earlier) {
    values = earlier;
  }

  void endTransaction() {
    values = new Values(values.session, Map.of());
  }

  void resetAll() {
    values = new Values(first, Map.copyOf(Maps.filterKeys(values.local, READ_ONLY::equals)));
  }

  Optional<String> find(String name) {
    String key = key(name);
    return Optional.ofNullable(values.local.getOrDefault(key, values.session.get(key)))
        .or(() -> unset(key));
  }

  /** A setting of DuckDB's may have two names. */
  private static String key(String name) {
    return SessionSettings.canonicalName(name).orElse(name).toLowerCase(Locale.ROOT);
  }

  private Optional<String> unset(String key) {
    return key.equals(READ_ONLY)
        ? find("default_" + key)
        : Optional.ofNullable(ofServer.getOrDefault(key, DEFAULTS.get(key)));
  }

  String get(String name) {
    return find(name).orElseThrow();
  }

  SortedMap<String, String> all() {
    var all = new TreeMap<>(DEFAULTS);
    all.putAll(values.session);
    all.putAll(values.local);
    all.replaceAll((name, _) -> get(name));
    return all;
  }

  /** Returns the settings that the scheduler knows, except for the schema. */
  SortedMap<String, String> ofEngine() {
    var engine = new TreeMap<String, String>();
    for (Map<String, String> layer : List.of(values.session, values.local)) {
      layer.forEach((name, value) ->
          SessionSettings.canonicalName(name).ifPresent(known -> engine.put(known, value)));
    }
    if (!get(TIMEOUT).equals("0")) {
      engine.put(SessionSettings.STATEMENT_TIMEOUT, String.valueOf(durationMs(get(TIMEOUT))));
    }
    if (!get(APPLICATION).isEmpty()) {
      engine.put(APPLICATION, get(APPLICATION));
    }
    return engine;
  }

  /**
   * @param engineCheck throws if the scheduler would refuse a SET statement
   */
  void set(PgCommand.Assign assign, Consumer<String> engineCheck) {
    String name = key(assign.name());
    String given = assign.value();
    String value = given == null ? first.get(name) : checked(name, given, engineCheck);
    var session = new HashMap<>(values.session);
    var local = new HashMap<>(values.local);
    if (assign.local() || name.equals(READ_ONLY)) {
      local.compute(name, (_, _) -> value == null ? unset(name).orElse(null) : value);
    } else {
      local.remove(name);
      session.compute(name, (_, _) -> value);
    }
    PgLimits.check(Math.max(session.size(), local.size()), PgLimits.SETTINGS_MAX, "settings");
    values = new Values(Map.copyOf(session), Map.copyOf(local));
  }

  private String checked(String name, String value, Consumer<String> engineCheck) {
    PgLimits.check(
        Math.max(name.length(), value.length()),
        PgLimits.NAME_CHARACTERS_MAX,
        "characters in a setting");
    require(name.matches("[\\w.$]+"), "invalid name of a setting: " + name);
    if (name.equals(WRITE_KEY)) {
      return value;
    }
    if (name.equals("role") || name.equals("session_authorization")) {
      require(
          value.equalsIgnoreCase("none") || value.equals(get("session_authorization")),
          "a connection keeps its user: log in as the other one");
      return get("session_authorization");
    }
    if (PgDefaults.FIXED.containsKey(name)) {
      throw new PgException(SqlState.FIXED_SETTING, "parameter \"" + name + "\" cannot be changed");
    }
    if (name.startsWith("mangonel_") || SessionSettings.canonicalName(name).isPresent()) {
      String known = name.equals("timezone") ? zone(value) : value.toLowerCase(Locale.ROOT);
      if (!find(name).equals(Optional.of(known))) {
        engineCheck.accept("SET " + Sql.identifier(name) + " = " + PgLiterals.quoted(known));
      }
      return known;
    }
    return switch (name) {
      case TIMEOUT, IDLE_TIMEOUT -> duration(durationMs(value));
      case READ_ONLY, "default_" + READ_ONLY -> PgLiterals.bool(value) ? "on" : "off";
      case "client_encoding" -> {
        require(
            value.matches("(?i)'?(utf[-_]?8|unicode|sql_ascii)'?"),
            "the only client_encoding is UTF8");
        yield "UTF8";
      }
      case "standard_conforming_strings" -> {
        require(PgLiterals.bool(value), "standard_conforming_strings is always on");
        yield "on";
      }
      case "datestyle",
          "intervalstyle",
          "bytea_output",
          "transaction_isolation",
          "default_transaction_isolation" -> {
        if (!value.equalsIgnoreCase(get(name)) && !value.matches("(?i)iso(,.*)?|.*read.*")) {
          warn(name + " stays \"" + get(name) + "\"");
        }
        yield get(name);
      }
      default -> {
        if (!DEFAULTS.containsKey(name) && !name.contains(".")) {
          warn("the setting \"" + name + "\" has no effect in Mangonel");
        }
        yield value;
      }
    };
  }

  /** A plain number counts hours to the east. Other offsets count to the west, as in POSIX. */
  private static String zone(String value) {
    Matcher offset = OFFSET.matcher(value);
    if (offset.matches() && offset.group(3) != null && !offset.group(3).equals("00")) {
      int seconds =
          Math.abs(Integer.parseInt(offset.group(2))) * 3_600
              + Integer.parseInt(offset.group(3)) * 60;
      return zoneWithOffset(value.contains("-") ? seconds : -seconds);
    }
    if (offset.matches()) {
      int west = Integer.parseInt(offset.group(2)) * (value.equals(offset.group(2)) ? -1 : 1);
      return west == 0 ? "UTC" : "Etc/GMT" + (west > 0 ? "+" : "") + west;
    }
    require(!value.contains(":"), "give this time zone by its name, such as Asia/Kolkata");
    return ZoneId.getAvailableZoneIds().stream()
        .filter(value::equalsIgnoreCase)
        .findFirst()
        .orElse(value);
  }

  /**
   * DuckDB has fixed zones only for whole hours, so this finds a place that has had the offset
   * since 2000.
   */
  private static String zoneWithOffset(int eastSeconds) {
    Instant since = Instant.parse("2000-01-01T00:00:00Z");
    return ZoneId.getAvailableZoneIds().stream()
        .sorted()
        .filter(name -> {
          var rules = ZoneId.of(name).getRules();
          return rules.getOffset(since).getTotalSeconds() == eastSeconds
              && rules.nextTransition(since) == null;
        })
        .findFirst()
        .orElseThrow(
            () -> new PgException(SqlState.INVALID_PARAMETER, "give this time zone by its name"));
  }

  static long durationMs(String value) {
    Matcher duration = DURATION.matcher(value.strip());
    require(duration.matches(), "\"" + value + "\" is no duration: write 500, '30s' or '5min'");
    double ms =
        Math.ceil(
            Double.parseDouble(duration.group(1))
                * (double) UNITS_MS[UNITS.indexOf(duration.group(2))]);
    require(ms <= Integer.MAX_VALUE, "a duration is at most 24 days");
    return (long) ms;
  }

  private static String duration(long ms) {
    int unit = 0;
    while (ms % UNITS_MS[unit] != 0) {
      unit++;
    }
    return ms == 0 ? "0" : ms / UNITS_MS[unit] + UNITS.get(unit);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new PgException(SqlState.INVALID_PARAMETER, message);
    }
  }

  void warn(String message) {
    output.error("WARNING", new PgException(SqlState.NOT_SUPPORTED, message), "");
  }

  /** Sends a ParameterStatus for each setting that clients follow and that has changed. */
  void report() {
    for (String name : REPORTED) {
      String value = get(name);
      if (!value.equals(reported.put(name, value))) {
        output.message('S', name, value);
      }
    }
  }
}
