package io.mangonel.planner.guard;

import com.google.common.base.Ascii;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.ViewRestriction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A view as one reader gets it. A statement has several versions of a view if, say, its user reads
 * it through a row filter while another view's owner reads all of it.
 */
final class ViewVersion {
  /** DuckDB folds only these in names. */
  private static final String CAPITALS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

  final Definition view;

  /** The view's query with the reader's filters, masks and columns around it. */
  final String query;

  /** The places in the query that name other views. */
  final Map<TextUses.Table, ViewVersion> reads = new LinkedHashMap<>();

  /** Whether a text that is not rewritten names it. */
  boolean keepsName;

  /** Whether DuckDB must keep the reader's expressions away from the rows that it drops. */
  boolean secure;

  String name;
  private final String columns;

  ViewVersion(Definition view, ViewRestriction restriction) {
    var head = (StatementHead.CreateView) StatementHead.of(view.createSql());
    String body = view.createSql().substring(head.bodyStart());
    String names = Objects.requireNonNullElse(head.columns(), "");
    boolean whole = restriction.equals(ViewRestriction.NONE);
    this.view = view;
    this.name = view.name();
    this.columns = whole ? names : "";
    this.query =
        whole
            ? body
            : restricted("(" + body + "\n) AS " + Sql.identifier(view.name()) + names, restriction);
  }

  private static String restricted(String table, ViewRestriction restriction) {
    var sql = new StringBuilder("SELECT *");
    if (!restriction.masks().isEmpty()) {
      sql.append(
          restriction.masks().entrySet().stream()
              .map(mask ->
                  "cast_to_type((%s), %2$s) AS %2$s"
                      .formatted(mask.getValue(), Sql.identifier(mask.getKey())))
              .collect(Collectors.joining(", ", " REPLACE (", ")")));
    }
    sql.append(" FROM ").append(table);
    if (restriction.filters().stream().filter(ViewVersion::expandsColumns).count() > 1) {
      // DuckDB would repeat both for each column, and pass a row that fails each of them.
      throw DeniedException.because(
          "two filters of one view use COLUMNS for one reader: list the columns in one of them");
    }
    if (!restriction.filters().isEmpty()) {
      sql.append(" WHERE (").append(String.join(") OR (", restriction.filters())).append(')');
    }
    return restriction.columns().isEmpty()
        ? sql.toString()
        : "SELECT COLUMNS(lambda c: translate(c, '%s', '%s') IN (%s)) FROM (%s)"
            .formatted(
                CAPITALS,
                Ascii.toLowerCase(CAPITALS),
                restriction.columns().stream().map(Sql::literal).collect(Collectors.joining(", ")),
                sql);
  }

  private static boolean expandsColumns(String filter) {
    List<Token> tokens = Tokens.of(filter);
    return IntStream.range(1, tokens.size())
        .anyMatch(i -> tokens.get(i - 1).is("COLUMNS") && tokens.get(i).opens());
  }

  /** Returns the definition that the binder gets, once all versions have their names. */
  Definition definition() {
    var edits = new TextEdits(query);
    reads.forEach((table, version) -> {
      if (!version.name.equals(version.view.name())) {
        List<Token> rest = Tokens.of(query.substring(table.start()));
        // An alias may stand in front, with a colon.
        int first = rest.size() > 2 && rest.get(1).isSymbol(':') ? 2 : 0;
        edits.replace(
            table.start() + rest.get(first).start(),
            table.start() + rest.get(first + 2 * (table.path().size() - 1)).end(),
            Sql.identifier(version.view.schema())
                + "."
                + Sql.identifier(version.name)
                + (table.alias() ? "" : " AS " + Sql.identifier(table.path().getLast())));
      }
    });
    String rows = secure ? Barrier.over(edits.edited()) : edits.edited();
    String sql = "CREATE VIEW " + Sql.identifier(name) + columns + " AS " + rows;
    var made = new Definition(DefinitionKind.VIEW, view.schema(), name, sql, view.temporary());
    return view.looksAtFiles() ? made.lookingAtFiles() : made;
  }
}
