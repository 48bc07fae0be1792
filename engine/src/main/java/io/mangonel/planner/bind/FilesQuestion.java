package io.mangonel.planner.bind;

import io.mangonel.planner.bind.Binding.Invalid;
import io.mangonel.planner.bind.StatementBinder.Rows;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.text.Token;
import java.util.List;
import java.util.Optional;

/** Answers {@code DESCRIBE FILES 'path'} with one value, a report in JSON. */
public final class FilesQuestion {
  private FilesQuestion() {}

  /** Returns empty for any other statement. */
  public static Optional<Rows> answer(
      StatementBinder binder, List<Token> tokens, StatementContext context) {
    if (tokens.size() != 3
        || !tokens.get(1).is("FILES")
        || tokens.getLast().kind() != Token.Kind.STRING) {
      return Optional.empty();
    }
    try {
      String pattern =
          binder.directories().absolute(tokens.getLast().value(), context.workingDirectory());
      String report =
          binder.with((here, connection) ->
              here.tables.check(
                  connection, pattern, SessionSettings.looksAtFiles(context.settings())));
      return Optional.of(
          new Rows(List.of(new Column("report", "VARCHAR")), List.of(List.of(report)), null));
    } catch (RejectedException e) {
      return Optional.of(new Rows(List.of(), List.of(), new Invalid(e.text(), null)));
    }
  }
}
