package io.mangonel.postgres.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import io.mangonel.planner.postgres.PgColumn;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.PgLiterals;
import io.mangonel.planner.postgres.PgTokens;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgBuffer;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.postgres.frame.PgOutput;
import io.mangonel.postgres.value.PgRows;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Sends an answer in one of the formats of COPY TO STDOUT. */
final class PgCopy {
  private static final byte[] SIGNATURE = {'P', 'G', 'C', 'O', 'P', 'Y', '\n', -1, '\r', '\n', 0};
  private static final byte[] END_OF_DATA = {'\\', '.'};
  private static final String OPTIONS =
      "format header delimiter null quote escape force_quote encoding";

  private final Map<String, List<String>> options;
  private final boolean binary;
  private final boolean csv;
  private final boolean header;
  private final byte[] nullText;
  private final char delimiter;
  private final char quote;
  private final char escape;

  PgCopy(Map<String, List<String>> options) {
    this.options = options;
    String format = option("format", "text").toLowerCase(Locale.ROOT);
    require(
        PgTokens.words(OPTIONS).containsAll(options.keySet()), "takes these options: " + OPTIONS);
    require(format.matches("text|csv|binary"), "has the formats text, csv and binary");
    require(option("encoding", "utf8").matches("(?i)utf-?8"), "writes only UTF8");
    binary = format.equals("binary");
    csv = format.equals("csv");
    header = PgLiterals.bool(option("header", "false"));
    nullText = option("null", csv ? "" : "\\N").getBytes(UTF_8);
    delimiter = character("delimiter", csv ? ',' : '\t');
    quote = character("quote", '"');
    escape = character("escape", quote);
    require(!binary || options.size() == 1, "takes no other option with the binary format");
    require(
        csv || Collections.disjoint(options.keySet(), Set.of("quote", "escape", "force_quote")),
        "quotes only in CSV");
    require(
        csv ? delimiter != quote : !String.valueOf(delimiter).matches("[a-z0-9.\\\\]"),
        "cannot use this delimiter");
  }

  private String option(String name, String otherwise) {
    return options.getOrDefault(name, List.of(otherwise)).getFirst();
  }

  private char character(String name, char otherwise) {
    String value = option(name, String.valueOf(otherwise));
    require(
        value.matches("[\\p{ASCII}&&[^\r\n]]"), "needs a single one-byte character as its " + name);
    return value.charAt(0);
  }

  private static void require(boolean condition, String rule) {
    if (!condition) {
      throw new PgException(SqlState.INVALID_PARAMETER, "COPY TO STDOUT " + rule);
    }
  }

  /** Returns the number of rows. */
  long send(PgResult result, PgOutput output) {
    List<String> names = result.columns().stream().map(PgColumn::name).toList();
    List<String> folded = names.stream().map(Ascii::toLowerCase).toList();
    List<String> forced =
        options.getOrDefault("force_quote", List.of()).stream().map(Ascii::toLowerCase).toList();
    require(
        forced.contains("*") || folded.containsAll(forced),
        "has no such column to quote: " + forced);
    List<Boolean> quoted =
        folded.stream().map(name -> forced.contains("*") || forced.contains(name)).toList();
    result.read(0, _ -> binary, (_, _) -> {});
    PgLimits.check(names.size(), Short.MAX_VALUE, "columns");
    PgBuffer start = output.begin('H').put(binary ? 1 : 0).int16(names.size());
    names.forEach(_ -> start.int16(binary ? 1 : 0));
    output.end();
    if (header) {
      PgBuffer line = output.begin('d');
      for (int i = 0; i < names.size(); i++) {
        field(names.get(i).getBytes(UTF_8), false, line)
            .put(i + 1 < names.size() ? delimiter : '\n');
      }
      output.end();
    }
    long count =
        result.read(
            Long.MAX_VALUE,
            _ -> binary,
            (rows, number) -> {
              if (binary) {
                rows.write(binaryData(output, number));
              } else {
                line(rows, quoted, output.begin('d'));
              }
              output.end();
            });
    if (binary) {
      binaryData(output, count).int16(-1);
      output.end();
    }
    output.message('c');
    return count;
  }

  /** Clients expect the signature in one message with the first row. */
  private static PgBuffer binaryData(PgOutput output, long row) {
    return row == 0 ? output.begin('d').put(SIGNATURE).int64(0) : output.begin('d');
  }

  private void line(PgRows rows, List<Boolean> quoted, PgBuffer out) {
    for (int i = 0; i < quoted.size(); i++) {
      int start = out.size();
      if (rows.write(out, i)) {
        field(out.cut(start), quoted.get(i), out);
      } else {
        out.put(nullText);
      }
      out.put(i + 1 < quoted.size() ? delimiter : '\n');
    }
  }

  private PgBuffer field(byte[] value, boolean forced, PgBuffer out) {
    if (!csv) {
      for (byte b : value) {
        boolean control = b >= '\b' && b <= '\r';
        (control || b == '\\' || b == delimiter ? out.put('\\') : out)
            .put(control ? "btnvfr".charAt(b - '\b') : b);
      }
      return out;
    }
    boolean quotes = forced || Arrays.equals(value, nullText) || Arrays.equals(value, END_OF_DATA);
    for (byte b : value) {
      quotes |= b == delimiter || b == quote || b == '\n' || b == '\r';
    }
    if (!quotes) {
      return out.put(value);
    }
    out.put(quote);
    for (byte b : value) {
      (b == quote || b == escape ? out.put(escape) : out).put(b);
    }
    return out.put(quote);
  }
}
