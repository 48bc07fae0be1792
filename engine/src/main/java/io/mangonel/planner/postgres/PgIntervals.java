package io.mangonel.planner.postgres;

import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns intervals as PostgreSQL reads them into DuckDB's literals. */
final class PgIntervals {
  /** ISO 8601's form with designators, as Java's {@code Duration} and {@code Period} print it. */
  private static final Pattern ISO =
      Pattern.compile(
          "P(?=.)(?:(-?\\d+)Y)?(?:(-?\\d+)M)?(?:(-?\\d+)W)?(?:(-?\\d+)D)?"
              + "(?:T(?=.)(?:(-?\\d+)H)?(?:(-?\\d+)M)?(?:(-?\\d+(?:\\.\\d+)?)S)?)?");

  private static final List<String> ISO_UNITS =
      List.of("years", "months", "weeks", "days", "hours", "minutes", "seconds");

  private static final String AGO = " ago";

  private PgIntervals() {}

  static String literal(String text) {
    Matcher iso = ISO.matcher(text);
    if (iso.matches()) {
      var words = new StringJoiner(" ");
      for (int unit = 0; unit < ISO_UNITS.size(); unit++) {
        String count = iso.group(unit + 1);
        if (count != null) {
          words.add(count + " " + ISO_UNITS.get(unit));
        }
      }
      return cast(words.toString());
    }
    String plain = (" " + text).replace(" +", " ").strip();
    int end = plain.length() - AGO.length();
    // DuckDB ignores what follows a time such as 01:00:00.
    return plain.regionMatches(true, end, AGO, 0, AGO.length())
        ? "(-" + cast(plain.substring(0, end)) + ")"
        : cast(plain);
  }

  private static String cast(String text) {
    return "CAST(" + PgLiterals.quoted(text) + " AS INTERVAL)";
  }
}
