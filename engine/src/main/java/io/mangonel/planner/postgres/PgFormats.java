package io.mangonel.planner.postgres;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates the templates of to_char, to_date and to_timestamp. A pattern without a translation is
 * an error.
 */
final class PgFormats {
  static final Pattern FIELD =
      Pattern.compile(
          "\"([^\"]*)\"|(?i:(FM)?(HH24|HH12|HH|MI|SSSSS?|SS|MS|US|FF[1-6]|[AP]M|[AP]\\.M\\.|Y,YYY|Y{1,4}"
              + "|IDDD|IW|ID|IY{0,3}|BC|AD|B\\.C\\.|A\\.D\\.|MONTH|MON|MM|DAY|DY|D{1,3}|WW?|CC|J|Q|RM"
              + "|TZH:?TZM|TZ[HM]?|OF|TM|FX)(TH)?)|(?s:.)");
  private static final Pattern NUMBER =
      Pattern.compile("(?i)(FM)?([$€£]?)(S)?([90][90,G]*)(?:[.D]([90]+))?([% ]*)");

  /** DuckDB's specifier for each pattern that has one. */
  private static final Map<String, String> SPECIFIERS =
      pairs(
          "YYYY=Y YY=y MM=m DD=d DDD=j HH24=H HH12=I HH=I MI=M SS=S MS=g FF3=g US=f FF6=f AM=p PM=p"
              + " MONTH=B MON=b DAY=A DY=a IYYY=G IW=V ID=u OF=z TZH=z TZH:TZM=z TZHTZM=z");

  /** The width and the value of each numeric pattern, in which @ is the argument. */
  private static final Map<String, String> NUMBERS =
      pairs(
          "YYYY=4year(@) YYY=3year(@)%1000 YY=2year(@)%100 Y=1year(@)%10 IYYY=4isoyear(@) IY=2isoyear(@)%100"
              + " MM=2month(@) DD=2day(@) DDD=3dayofyear(@) D=1dayofweek(@)+1 ID=1isodow(@) IW=2week(@)"
              + " WW=2(dayofyear(@)+6)//7 W=1(day(@)+6)//7 Q=1quarter(@) CC=2century(@) HH24=2hour(@)"
              + " HH12=2(hour(@)+11)%12+1 HH=2(hour(@)+11)%12+1 MI=2minute(@) SS=2second(@)"
              + " MS=3millisecond(@)%1000 FF3=3millisecond(@)%1000 US=6microsecond(@)%1000000"
              + " FF6=6microsecond(@)%1000000 SSSS=1hour(@)*3600+minute(@)*60+second(@)");

  private PgFormats() {}

  static Map<String, String> pairs(String list) {
    return PgTokens.words(list).stream()
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toUnmodifiableMap(pair -> pair[0], pair -> pair[1]));
  }

  /** Returns the format with which strptime reads a template. */
  static String forParsing(String template) {
    var format = new StringBuilder();
    Matcher field = FIELD.matcher(template);
    while (field.find()) {
      if (field.group(3) == null) {
        format.append(plain(field).replace("%", "%%"));
        continue;
      }
      String specifier = SPECIFIERS.get(field.group(3).toUpperCase(Locale.ROOT));
      if (specifier == null || field.group(4) != null) {
        throw unsupported(field.group());
      }
      format.append('%').append(specifier);
    }
    return PgLiterals.quoted(format.toString());
  }

  /** Returns the expression for to_char of a number, date, time or interval. */
  static String toChar(String value, String template) {
    Matcher number = NUMBER.matcher(template);
    if (number.matches()) {
      return number("(" + value + ")", number);
    }
    var pieces = new StringJoiner(" || ", "(", ")");
    boolean fields = false;
    Matcher field = FIELD.matcher(template);
    while (field.find()) {
      fields |= field.group(3) != null;
      pieces.add(
          field.group(3) == null
              ? PgLiterals.quoted(plain(field))
              : field(field).replace("@", value));
    }
    if (!fields || (template.contains("9") && template.matches("(?i)[90,.DGSLV$ FMIPRE]*"))) {
      throw unsupported(template);
    }
    return pieces.toString();
  }

  static String plain(Matcher field) {
    return Objects.requireNonNullElse(field.group(1), field.group());
  }

  private static String field(Matcher field) {
    String written = field.group(3);
    String pattern = written.toUpperCase(Locale.ROOT);
    boolean padded = field.group(2) == null;
    String number = NUMBERS.get(pattern);
    if (number != null) {
      String value =
          "("
              + number
                  .substring(1)
                  .replaceFirst(
                      "^year\\(@\\)",
                      "if(year(@) > 0 OR typeof(@) = 'INTERVAL', year(@), 1 - year(@))")
              + ")";
      String width = padded || value.contains("second(@)%") ? "0" + number.charAt(0) : "";
      String digits =
          "if(" + value + " < 0, '-', '') || printf('%" + width + "d', abs" + value + ")";
      String ordinal =
          "CASE WHEN #%100//10 = 1 THEN 'th' ELSE coalesce(['st', 'nd', 'rd'][#%10], 'th') END";
      return field.group(4) == null
          ? digits
          : digits + " || " + cased(ordinal.replace("#", value), field.group(4));
    }
    String text = "strftime(@, '%" + SPECIFIERS.get(pattern) + "')";
    return switch (pattern) {
      case "MONTH", "DAY" -> cased(padded ? "rpad(" + text + ", 9, ' ')" : text, written);
      case "MON", "DY", "OF" -> cased(text, written);
      case "AM", "PM" -> cased("['AM', 'PM'][hour(@) % 24 // 12 + 1]", written);
      case "TZH" -> "left(" + text + ", 3)";
      case "TZH:TZM" -> "left(" + text + " || ':00', 6)";
      default -> throw unsupported(field.group());
    };
  }

  private static String cased(String text, String pattern) {
    String function =
        Character.isLowerCase(pattern.charAt(0))
            ? "lower"
            : Character.isUpperCase(pattern.charAt(1)) ? "upper" : "";
    return function + "(" + text + ")";
  }

  /**
   * Fills every place of the template with a digit, and then removes the zeros that are not asked
   * for.
   */
  private static String number(String value, Matcher template) {
    boolean padded = template.group(1) == null;
    String whole = template.group(4).replaceAll("[Gg]", ",");
    String fraction = Objects.requireNonNullElse(template.group(5), "");
    String shape = whole + (fraction.isEmpty() ? "" : "." + fraction);
    int places = shape.replace(",", "").length();
    String rounded = "CAST(" + value + " AS DECIMAL(38, " + fraction.length() + "))";
    String digits = "CAST(abs(" + rounded + ") AS VARCHAR)";
    var groups = new StringBuilder();
    var grouped = new StringJoiner(",");
    int count = 0;
    for (String group : shape.split(",", -1)) {
      groups.append("(.{").append(group.length()).append("})");
      grouped.add("\\" + ++count);
    }
    int optional =
        whole.contains("0") ? whole.indexOf('0') : whole.length() - (fraction.isEmpty() ? 1 : 0);
    String text =
        "regexp_replace(regexp_replace(lpad(%s, %s, '0'), '%s', '%s'), '^[0,]{0,%s}', '')"
            .formatted(digits, places, groups, grouped, optional);
    if (!padded) {
      text =
          "regexp_replace(regexp_replace(%s, '0{0,%s}$', ''), '^[.]$', '0.')"
              .formatted(text, fraction.length() - fraction.lastIndexOf('0') - 1);
    }
    text =
        "if(%s < 0, '-', '%s') || if(length(%s) > %s, '%s', %s)"
            .formatted(
                rounded,
                template.group(3) == null ? "" : "+",
                digits,
                places,
                shape.replaceAll("\\d", "#"),
                text);
    return "('%s' || %s || '%s')"
        .formatted(
            template.group(2),
            padded ? "lpad(" + text + ", " + (shape.length() + 1) + ", ' ')" : text,
            template.group(6));
  }

  private static PgException unsupported(String pattern) {
    return new PgException(
        SqlState.NOT_SUPPORTED,
        "the pattern \"" + pattern + "\" is not supported: use strftime, strptime or format");
  }
}
