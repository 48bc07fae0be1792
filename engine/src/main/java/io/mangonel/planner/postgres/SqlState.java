package io.mangonel.planner.postgres;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's error codes. Those with a pattern are recognized in the engine's messages, in this
 * order.
 */
@SuppressWarnings("ImmutableEnumChecker") // A pattern is immutable.
public enum SqlState {
  QUERY_CANCELED("57014", "^(job \\S+|the statement) was cancelled|did not end within its timeout"),
  INSUFFICIENT_PRIVILEGE(
      "42501", "^permission (denied|error)|" + inOneLine("outside ", "data director")),
  SYNTAX_ERROR("42601", "^Parser Error"),
  INVALID_DATETIME_FORMAT("22007", "(date|time|timestamp) field|according to format specifier"),
  OUT_OF_RANGE("22003", "Out of Range Error|" + inOneLine("Conversion Error", "out of range")),
  INVALID_TEXT("22P02", "Conversion Error|Malformed JSON"),
  DIVISION_BY_ZERO("22012", "division by zero"),
  UNDEFINED_COLUMN("42703", "Referenced column|does not have a column"),
  UNDEFINED_TABLE("42P01", "Table with name|Referenced table|there is no (shared )?(view|table)"),
  UNDEFINED_FUNCTION("42883", "Function with name|No function matches|there is no (table )?macro"),
  INVALID_SCHEMA("3F000", "there is no schema|Schema with name"),
  UNDEFINED_OBJECT("42704", "Type with name|there is no type|unrecognized configuration"),
  UNDEFINED_FILE("58P01", "No files found|no file matches|No such file"),
  DUPLICATE_TABLE("42P07", inOneLine("view named ", " exists already")),
  DUPLICATE_SCHEMA("42P06", inOneLine("schema named ", " exists already")),
  DUPLICATE_OBJECT("42710", "exists already"),
  AMBIGUOUS_COLUMN("42702", "Ambiguous reference"),
  GROUPING_ERROR("42803", "must appear in the GROUP BY"),
  CARDINALITY_VIOLATION("21000", "More than one row returned"),
  NOT_SUPPORTED("0A000", "is not possible|Not implemented Error|about the catalogue"),
  DISK_FULL("53100", "No space left on device|Disk quota exceeded|the state store is full"),
  OUT_OF_MEMORY("53200", "Out of Memory"),
  IO_ERROR("58030", "IO Error"),
  INTERNAL_ERROR("XX000", "INTERNAL Error"),
  DATA_EXCEPTION("22000", "Invalid Input Error"),
  WRONG_STATEMENT("42000"),
  CONNECTION_FAILURE("08006"),
  PROTOCOL_VIOLATION("08P01"),
  INVALID_ENCODING("22021"),
  INVALID_PARAMETER("22023"),
  INVALID_BINARY("22P03"),
  READ_ONLY_TRANSACTION("25006"),
  NO_TRANSACTION("25P01"),
  FAILED_TRANSACTION("25P02"),
  IDLE_TRANSACTION("25P03"),
  UNDEFINED_STATEMENT("26000"),
  INVALID_AUTHORIZATION("28000"),
  INVALID_PASSWORD("28P01"),
  UNDEFINED_CURSOR("34000"),
  UNDEFINED_SAVEPOINT("3B001"),
  UNDEFINED_DATABASE("3D000"),
  DUPLICATE_CURSOR("42P03"),
  DUPLICATE_STATEMENT("42P05"),
  INSUFFICIENT_RESOURCES("53000"),
  TOO_MANY_CONNECTIONS("53300"),
  LIMIT_EXCEEDED("54000"),
  WRONG_STATE("55000"),
  FIXED_SETTING("55P02"),
  ADMIN_SHUTDOWN("57P01"),
  IDLE_SESSION("57P05");

  private final String code;
  private final @Nullable Pattern message;

  SqlState(String code) {
    this.code = code;
    this.message = null;
  }

  SqlState(String code, String message) {
    this.code = code;
    this.message = Pattern.compile(message, Pattern.CASE_INSENSITIVE);
  }

  /** Reads a line once, however often a quoted value repeats the first words. */
  private static String inOneLine(String first, String later) {
    return "(?m:^)(?>.*?" + first + ").*" + later;
  }

  static SqlState of(String text) {
    return Arrays.stream(values())
        .filter(state -> state.message != null && state.message.matcher(text).find())
        .findFirst()
        .orElse(WRONG_STATEMENT);
  }

  /** Returns the code of a failure after which the statement may be tried again. */
  public static SqlState ofRetryable(String text) {
    SqlState known = of(text);
    return known == DISK_FULL || known == OUT_OF_MEMORY ? known : INSUFFICIENT_RESOURCES;
  }

  public String code() {
    return code;
  }

  /** Whether the connection ends with it. */
  public boolean isFatal() {
    return this == CONNECTION_FAILURE
        || this == ADMIN_SHUTDOWN
        || this == IDLE_SESSION
        || this == IDLE_TRANSACTION
        || this == INVALID_AUTHORIZATION;
  }
}
