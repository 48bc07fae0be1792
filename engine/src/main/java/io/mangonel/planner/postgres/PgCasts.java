package io.mangonel.planner.postgres;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Translates casts to types that DuckDB lacks or reads differently. */
final class PgCasts {
  /** Types whose values are the numbers of objects, and are written as their names. */
  static final Set<String> OBJECT_TYPES =
      PgTokens.words("regclass regtype regproc regnamespace regrole");

  /** Stands for a numeric without a scale, of which DuckDB would keep three places. */
  static final String NUMERIC = "DECIMAL(38,10)";

  private static final Map<String, String> RENAMED =
      PgFormats.pairs(
          "numeric="
              + NUMERIC
              + " decimal="
              + NUMERIC
              + " dec="
              + NUMERIC
              + " float=DOUBLE jsonb=JSON name=VARCHAR \"char\"=VARCHAR");
  private static final Pattern EXACT =
      Pattern.compile("CAST\\('[-\\d.]+' AS DECIMAL\\(\\d+,\\d+\\)\\)|(?<!\\d)\\d++\\.\\d+");

  private PgCasts() {}

  /** Returns DuckDB's name of a type. */
  static String renamed(String written, boolean catalog) {
    String element = plain(written).replace("[]", "");
    String renamed = catalog && element.equals("oid") ? "UINTEGER" : RENAMED.get(element);
    return renamed == null
        ? written.replaceFirst("(?i)^pg_catalog\\.", "")
        : renamed + written.replaceFirst("^[^\\[]*", "");
  }

  /**
   * Returns the expression for the cast of a constant, or nothing if DuckDB reads it as PostgreSQL
   * does.
   *
   * @param string the operand's value if it is a string
   */
  static Optional<String> ofConstant(
      String operand, Optional<String> string, String type, boolean catalog) {
    return switch (plain(type)) {
      case "bytea" -> string.map(text -> PgLiterals.of(text, PgType.Scalar.BYTEA.type()));
      case "bytea[]", "bool[]", "boolean[]", "date[]", "interval[]" ->
          string
              .filter(text -> text.startsWith("{"))
              .map(text -> PgLiterals.of(text, PgType.named(plain(type)).orElseThrow()));
      case "date", "timestamp", "timestamptz" ->
          string.map(text -> PgLiterals.of(text, PgType.of(plain(type).toUpperCase(Locale.ROOT))));
      // A constant keeps exactly its digits.
      case "numeric", "decimal" ->
          string
              .map(text -> PgLiterals.of(text, PgType.Scalar.NUMERIC.type()))
              .or(() -> Optional.of(operand).filter(EXACT.asMatchPredicate()));
      case "numeric[]" ->
          string
              .filter(text -> text.startsWith("{"))
              .map(text -> PgLiterals.of(text, PgType.of("DECIMAL[]")))
              .or(() ->
                  Optional.of(operand)
                      .filter(list ->
                          EXACT.matcher(list).replaceAll("").matches("\\(\\[[, NUL]*]\\)")));
      default ->
          string
              .filter(text -> type.endsWith("[]") && text.startsWith("{"))
              .map(text -> "CAST([" + elements(text) + "] AS " + renamed(type, catalog) + ")")
              .or(() ->
                  string
                      .filter(_ -> plain(type).startsWith("timestamp"))
                      .flatMap(PgLiterals::beforeChrist)
                      .map(time -> "CAST(" + time + " AS " + renamed(type, catalog) + ")"));
    };
  }

  static String plain(String type) {
    return type.toLowerCase(Locale.ROOT).replace("pg_catalog.", "");
  }

  /** Returns the elements of an array's text as string literals. */
  static String elements(String array) {
    var literals = new StringJoiner(", ");
    PgLiterals.elements(array, element -> literals.add(PgLiterals.quoted(element)));
    return literals.toString();
  }
}
