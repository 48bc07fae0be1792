package io.mangonel.planner.pivot;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A column after ON in a PIVOT statement whose values the text does not list.
 *
 * @param query makes of the statement the query of the values: one column of different texts in
 *     their order, among which NULL does not count
 * @param expression what is pivoted on
 * @param end of the column, which may have a subquery after its expression
 */
public record OpenPivot(TextEdits query, Range expression, int end) {
  /** DuckDB refuses a PIVOT with this many columns, by its setting {@code pivot_limit}. */
  public static final int TOO_MANY_VALUES = 100_000;

  /** A list after IN cannot be empty, but an ENUM in its place can. */
  private static final Definition NO_VALUES =
      new Definition(
          DefinitionKind.TYPE,
          Definition.MAIN,
          "mangonel_no_values",
          "CREATE TYPE mangonel_no_values AS ENUM ()",
          true);

  private static final Pattern KEYWORD = Pattern.compile("pivot", Pattern.CASE_INSENSITIVE);

  /**
   * DuckDB may replace Unicode spaces in a literal that follows a comment with a quote in it. The
   * check of rights refuses some escapes.
   */
  private static final Pattern FRAGILE = Pattern.compile("[\\p{Z}\\p{Cf}\\p{Cc}&&[^ ]]");

  /** Returns false for most statements without one, and asks no parser. */
  public static boolean mayBeIn(String sql) {
    return KEYWORD.matcher(sql).find() && Tokens.of(sql).stream().anyMatch(OpenPivot::isKeyword);
  }

  static boolean isKeyword(Token token) {
    return token.is("PIVOT") || token.is("PIVOT_WIDER");
  }

  /** Returns the edits that write these values into the statement. */
  public TextEdits listing(List<String> values) {
    String list =
        values.isEmpty()
            ? NO_VALUES.name()
            : values.stream().map(OpenPivot::constant).collect(Collectors.joining(", ", "(", ")"));
    var edits = new TextEdits(query.original());
    edits.replace(expression.start(), expression.start(), "(");
    edits.replace(expression.end(), end, ") IN " + list + " ");
    return edits;
  }

  /**
   * Returns the definitions that a statement needs for what {@link #listing} has written into it.
   */
  public static List<Definition> neededBy(String sql) {
    return sql.contains(NO_VALUES.name()) ? List.of(NO_VALUES) : List.of();
  }

  private static String constant(String value) {
    return FRAGILE.matcher(value).find()
        ? "system.main.decode(system.main.from_hex('%s'))"
            .formatted(HexFormat.of().formatHex(value.getBytes(StandardCharsets.UTF_8)))
        : Sql.literal(value);
  }
}
