package io.mangonel.planner.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates to_date and to_timestamp. A regular expression cuts the fields out, because PostgreSQL
 * takes any separator, a text that ends early, and one that goes on.
 */
final class PgParsing {
  /** The start of a field of digits. */
  private static final Pattern NUMBER = Pattern.compile("(?i)Y|M[MIS]|DD|HH|SS|US|FF");

  private static final String SEPARATOR = "[^\\pL\\pN]";
  private static final Map<String, String> WIDTHS =
      PgFormats.pairs("YYYY=4 YY=2 MM=2 DD=2 HH24=2 HH=2 MI=2 SS=2 MS=3 US=6");
  private static final Map<String, String> SYNONYMS =
      PgFormats.pairs("HH12=HH FF3=MS FF6=US PM=AM MONTH=MON DAY=DY TZH=OF TZH:TZM=OF TZHTZM=OF");
  private static final Map<String, String> TEXTS =
      PgFormats.pairs("AM=[ap]m MON=\\pL+ DY=\\pL+ OF=[-+]\\d\\d(?::?\\d\\d)?");

  private final String arguments;
  private final List<String> fields;

  private PgParsing(String arguments, List<String> fields) {
    this.arguments = arguments;
    this.fields = fields;
  }

  /**
   * @param type DATE or TIMESTAMPTZ
   */
  static String of(String value, String template, String type) {
    var fields = new ArrayList<String>();
    var regex = new StringBuilder("(?i)^\\s*");
    var gap = new StringBuilder();
    String stripped = template.strip();
    Matcher field = PgFormats.FIELD.matcher(stripped);
    while (field.find()) {
      if (field.group(3) == null) {
        gap.append(PgFormats.plain(field));
        continue;
      }
      String written = field.group(3).toUpperCase(Locale.ROOT);
      String name = SYNONYMS.getOrDefault(written, written);
      if (field.group(4) != null || !(WIDTHS.containsKey(name) || TEXTS.containsKey(name))) {
        return "CAST(strptime("
            + value
            + ", "
            + PgFormats.forParsing(template)
            + ") AS "
            + type
            + ")";
      }
      boolean packed = NUMBER.matcher(stripped).region(field.end(), stripped.length()).lookingAt();
      regex
          .append("(?:")
          .append(
              gap.toString()
                  .replaceAll(SEPARATOR + "+", " ")
                  .replaceAll("\\S", ".")
                  .replace(" ", SEPARATOR + (TEXTS.containsKey(name) ? "*?" : "+")));
      regex
          .append('(')
          .append(TEXTS.getOrDefault(name, packed ? "\\d{" + WIDTHS.get(name) + "}" : "\\d+"))
          .append(')');
      gap.setLength(0);
      fields.add(name);
    }
    var parsing =
        new PgParsing(value + ", '" + regex + "|\\s*$)".repeat(fields.size()) + "'", fields);
    return "CASE regexp_matches(%s) WHEN true THEN %s WHEN false THEN error(%s || (%s)) END"
        .formatted(
            parsing.arguments,
            type.equals("DATE") ? parsing.date() : parsing.instant(),
            PgLiterals.quoted("invalid date field for \"" + template + "\" in: "),
            value);
  }

  private String text(String field) {
    return fields.contains(field)
        ? "nullif(regexp_extract(" + arguments + ", " + (fields.indexOf(field) + 1) + "), '')"
        : "CAST(NULL AS VARCHAR)";
  }

  private String number(String field) {
    return "CAST(" + text(field) + " AS INTEGER)";
  }

  private String date() {
    String year =
        fields.contains("YY")
            ? "if(%1$s < 100, 1970 + (%1$s + 30) %% 100, %1$s)".formatted(number("YY"))
            : number("YYYY");
    String month =
        fields.contains("MON")
            ? "month(strptime(left(" + text("MON") + ", 3), '%b'))"
            : number("MM");
    return "make_date(coalesce(%s, 0), coalesce(%s, 1), coalesce(%s, 1))"
        .formatted(year, month, number("DD"));
  }

  private String instant() {
    String hour =
        fields.contains("HH") || (fields.contains("HH24") && fields.contains("AM"))
            ? "hour(strptime("
                + text(fields.contains("HH") ? "HH" : "HH24")
                + " || coalesce("
                + text("AM")
                + ", 'AM'), '%I%p'))"
            : number("HH24");
    String seconds =
        "CAST(concat('0', %s, '.', %s, %s) AS DOUBLE)"
            .formatted(text("SS"), text("MS"), text("US"));
    String local =
        "%s + make_time(coalesce(%s, 0), coalesce(%s, 0), %s)"
            .formatted(date(), hour, number("MI"), seconds);
    return "CAST("
        + (fields.contains("OF") ? "concat(" + local + ", " + text("OF") + ")" : local)
        + " AS TIMESTAMPTZ)";
  }
}
