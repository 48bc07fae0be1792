package io.mangonel.planner.bind;

import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.names.NeededDefinition;
import io.mangonel.planner.names.ParsedStatement;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import java.util.List;
import java.util.Optional;

/** Finds the views that a statement reads, directly or through other views and macros. */
public final class ViewsRead {
  private ViewsRead() {}

  /** Returns their qualified names, or nothing if the statement cannot be analysed. */
  public static Optional<List<String>> by(
      String sql, StatementBinder binder, StatementContext context) {
    return switch (StatementHead.of(sql)) {
      case StatementHead.Explain explain -> by(sql.substring(explain.start()), binder, context);
      case StatementHead.Copy copy ->
          byQuery(
              (copy.named() ? "FROM " : "")
                  + sql.substring(copy.query().start(), copy.query().end()),
              binder,
              context);
      case StatementHead.Query query -> byQuery(sql.substring(query.start()), binder, context);
      case StatementHead _ -> Optional.of(List.of());
    };
  }

  private static Optional<List<String>> byQuery(
      String query, StatementBinder binder, StatementContext context) {
    try {
      return binder.with(
          (here, connection) -> {
            ParsedStatement parsed = here.parser.parse(connection, query);
            if (parsed.error() != null) {
              return Optional.<List<String>>empty();
            }
            return Optional.of(
                new DefinitionSet(
                        here.parser, connection, context.definitions(), context.currentSchema())
                    .needed(parsed).stream()
                        .map(NeededDefinition::definition)
                        .filter(each -> each.kind() == DefinitionKind.VIEW)
                        .map(
                            view -> (view.temporary() ? "temp" : view.schema()) + "." + view.name())
                        .sorted()
                        .toList());
          });
    } catch (RejectedException _) {
      return Optional.empty();
    }
  }
}
