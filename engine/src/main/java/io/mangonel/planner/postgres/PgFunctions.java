package io.mangonel.planner.postgres;

import static java.util.Objects.requireNonNull;

import io.mangonel.planner.text.Parameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** PostgreSQL's functions that DuckDB lacks, as expressions that any executor can run. */
final class PgFunctions {
  private static final Pattern ARGUMENT = Pattern.compile("#(\\d)");
  private static final Pattern PLACEHOLDER = Pattern.compile("%(?:([1-9])\\$)?([sIL%])|[^%]+|%");
  private static final String RESERVED =
      "all|analy[sz]e|and|any|array|as|asc|at|between|both|by|case|cast|check|collate|column|constraint"
          + "|create|cross|current_(date|time|timestamp|user)|default|desc|describe|distinct|do|else|end"
          + "|except|false|fetch|for|foreign|from|full|grant|group|having|ilike|in|inner|intersect"
          + "|interval|into|is|join|lambda|lateral|leading|left|like|limit|natural|not|null|offset|on|only"
          + "|or|order|outer|pivot|position|primary|qualify|references|returning|right|select|show|some"
          + "|table|then|time|timestamp|to|trailing|true|union|unique|unpivot|user|using|values|when|where"
          + "|window|with";

  /** Functions that DuckDB has under another name. */
  static final Map<String, String> RENAMED =
      PgFormats.pairs(
          "json_build_object=json_object jsonb_build_object=json_object json_build_array=json_array"
              + " jsonb_build_array=json_array to_jsonb=to_json"
              + " jsonb_array_length=json_array_length btrim=trim"
              + " every=bool_and statement_timestamp=now");

  /** By name and number of arguments. */
  private static final Map<String, String> TEMPLATES =
      Map.of(
          "initcap/1",
              "array_to_string(list_transform(regexp_extract_all(#1, '[\\pL\\pN]+|[^\\pL\\pN]+'),"
                  + " lambda word_: upper(word_[1]) || lower(word_[2:])), '')",
          // A width in microseconds keeps the bins equal when the clocks change.
          "date_bin/3",
              "time_bucket(if(year(CAST(#1 AS INTERVAL)) = 0 AND month(CAST(#1 AS INTERVAL)) = 0,"
                  + " to_microseconds(epoch_us(CAST(#1 AS INTERVAL))),"
                  + " error('date_bin takes no months or years')), #2, #3)",
          "quote_ident/1",
              "if(regexp_full_match(#1, '[a-z_][a-z0-9_]*') AND NOT regexp_full_match(#1, '"
                  + RESERVED
                  + "'), #1, '\"' || replace(#1, '\"', '\"\"') || '\"')",
          "quote_literal/1", "('''' || replace(CAST(#1 AS VARCHAR), '''', '''''') || '''')",
          "array_upper/2", "CAST(nullif(array_length(#1, #2), 0) AS INTEGER)",
          "array_lower/2", "CASE WHEN array_length(#1, #2) > 0 THEN 1 END",
          "array_remove/2", "list_filter(#1, lambda item_: item_ IS DISTINCT FROM (#2))",
          "pg_advisory_unlock_all/0", "''");

  private static final Set<String> NAMES =
      Stream.concat(
              TEMPLATES.keySet().stream().map(key -> key.substring(0, key.indexOf('/'))),
              Stream.of("to_char", "to_date", "to_timestamp", "format", "substring"))
          .collect(Collectors.toUnmodifiableSet());

  private final PgTokens tokens;
  private final Function<PgTokens.Part, String> translated;

  PgFunctions(PgTokens tokens, Function<PgTokens.Part, String> translated) {
    this.tokens = tokens;
    this.translated = translated;
  }

  /** Returns the expression for a call, or nothing if DuckDB takes the call as it is. */
  Optional<String> call(String name, PgTokens.Part inside) {
    if (!NAMES.contains(name) || inside.from() > inside.to()) {
      return Optional.empty();
    }
    List<PgTokens.Part> arguments = tokens.items(inside);
    String signature = name + "/" + arguments.size();
    if (TEMPLATES.containsKey(signature)) {
      var values = new ArrayList<>(arguments.stream().map(translated).toList());
      if (name.equals("date_bin") && tokens.constant(arguments.get(2)).isPresent()) {
        values.set(
            2,
            "cast_to_type("
                + values.get(2)
                + ", "
                + "("
                + values.get(1)
                + ") + INTERVAL 0 SECOND)");
      }
      return Optional.of(filled(signature, values));
    }
    if (name.startsWith("to_") && arguments.size() == 2) {
      return Optional.of(formatted(name, translated.apply(arguments.get(0)), arguments.get(1)));
    }
    if (name.equals("format") && arguments.size() > 1) {
      return tokens
          .constant(arguments.getFirst())
          .filter(format -> format.matches("(?s).*%[-*$\\d]*[sIL].*"))
          .map(format -> format(format, arguments));
    }
    return name.equals("substring") ? substring(inside) : Optional.empty();
  }

  /** Whether DuckDB lacks the function. */
  static boolean adds(String name) {
    return NAMES.contains(name) && !name.equals("substring");
  }

  /** A translation repeats the argument for each field of the template. */
  private static void checkCopies(String value, String template) {
    checkSize((value.length() + 4L * template.length()) * template.length());
    var argument = new PgTokens(value);
    if (IntStream.range(0, argument.size())
        .anyMatch(
            i -> argument.at(i + 1, "(") && argument.word(i).matches("random|.*uuid(v\\d)?"))) {
      throw new PgException(
          SqlState.NOT_SUPPORTED,
          "compute a random value in a subquery before you format or parse it");
    }
  }

  private static void checkSize(long characters) {
    if (characters > PgDialect.CHARACTERS_MAX) {
      throw new PgException(SqlState.LIMIT_EXCEEDED, "a format and its arguments are too long");
    }
  }

  private static String filled(String signature, List<String> values) {
    return ARGUMENT
        .matcher(requireNonNull(TEMPLATES.get(signature)))
        .replaceAll(
            match -> Matcher.quoteReplacement(values.get(Integer.parseInt(match.group(1)) - 1)));
  }

  private String formatted(String name, String value, PgTokens.Part template) {
    String type =
        name.equals("to_char") ? "VARCHAR" : name.equals("to_date") ? "DATE" : "TIMESTAMPTZ";
    Optional<String> constant = tokens.constant(template);
    if (constant.isPresent()) {
      checkCopies(value, constant.get());
      return name.equals("to_char")
          ? PgFormats.toChar(value, constant.get())
          : PgParsing.of(value, constant.get(), type);
    }
    if (Parameters.of(tokens.text(template)).count() == 0) {
      throw new PgException(
          SqlState.NOT_SUPPORTED,
          "the format of " + name + " must be a constant or a parameter",
          tokens.get(template.from()).start());
    }
    // A statement with open parameters is only described, so only the types matter.
    return "TRY_CAST(CAST(%s AS VARCHAR) || CAST(%s AS VARCHAR) AS %s)"
        .formatted(value, tokens.text(template), type);
  }

  private String format(String format, List<PgTokens.Part> arguments) {
    var pieces = new StringJoiner(", ", "concat(", ")");
    Matcher piece = PLACEHOLDER.matcher(format);
    int number = 0;
    while (piece.find()) {
      String kind = piece.group(2);
      if (piece.group().equals("%")) {
        throw new PgException(
            SqlState.NOT_SUPPORTED, "format() takes %s, %I, %L and %% without a width");
      }
      if (kind == null || kind.equals("%")) {
        pieces.add(PgLiterals.quoted(kind == null ? piece.group() : kind));
        continue;
      }
      number = piece.group(1) == null ? number + 1 : Integer.parseInt(piece.group(1));
      if (number >= arguments.size()) {
        throw new PgException(SqlState.INVALID_PARAMETER, "too few arguments for format()");
      }
      String value = "CAST(" + translated.apply(arguments.get(number)) + " AS VARCHAR)";
      checkSize(pieces.length());
      pieces.add(
          switch (kind) {
            case "I" -> filled("quote_ident/1", List.of(value));
            case "L" -> "coalesce(" + filled("quote_literal/1", List.of(value)) + ", 'NULL')";
            default -> value;
          });
    }
    return pieces.toString();
  }

  /** With a pattern, substring gives the first group, or the whole match if there is no group. */
  private Optional<String> substring(PgTokens.Part inside) {
    int from = Math.min(tokens.find(inside, "from"), tokens.find(inside, ","));
    if (from == inside.to()) {
      return Optional.empty();
    }
    return tokens
        .constant(new PgTokens.Part(from + 1, inside.to()))
        .map(pattern -> {
          boolean group = pattern.replaceAll("\\\\.|\\[[^]]*]?|\\(\\?", "").contains("(");
          String arguments =
              translated.apply(new PgTokens.Part(inside.from(), from))
                  + ", "
                  + PgLiterals.quoted(pattern);
          return "(regexp_extract_all(" + arguments + ", " + (group ? 1 : 0) + ", 's')[1])";
        });
  }
}
