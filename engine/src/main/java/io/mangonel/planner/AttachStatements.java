package io.mangonel.planner;

import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.iceberg.Attachment;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.DeniedException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Plans ATTACH and DETACH. A catalogue is stored like a schema, and shares its names with schemas.
 */
public final class AttachStatements {
  private AttachStatements() {}

  static PlanResult plan(StatementBinder binder, PlanRequest request) {
    if (!request.access().privileges().isAdmin()) {
      throw DeniedException.because("only an admin can attach and detach catalogues");
    }
    List<Token> tokens =
        Tokens.of(request.sql()).stream().filter(token -> !token.isSymbol(';')).toList();
    return tokens.getFirst().is("ATTACH") ? attach(binder, request) : detach(tokens, request);
  }

  /** Reads an ATTACH, and throws a {@link TableException} if it or its name is wrong. */
  public static Attachment parse(String sql) {
    var attachment = Attachment.parse(sql);
    if (DefinitionStatements.createSchema(new StatementHead.CreateSchema(attachment.name(), false))
        instanceof PlanResult.Rejected(String why)) {
      throw new TableException("a catalogue is named like a schema, and " + why);
    }
    return attachment;
  }

  private static PlanResult attach(StatementBinder binder, PlanRequest request) {
    Attachment attachment = parse(request.sql());
    if (request.definitions().attached(attachment.name()).isPresent()) {
      return attachment.ifNotExists()
          ? new PlanResult.Done()
          : new PlanResult.Rejected(
              "the catalogue \"" + attachment.name() + "\" is attached already: DETACH it first");
    }
    try {
      binder.opener().catalogs().of(attachment, request.access());
    } catch (IOException unreachable) {
      return new PlanResult.Rejected(String.valueOf(unreachable.getMessage()));
    }
    return new PlanResult.Create(attachment.definition(), false, false);
  }

  private static PlanResult detach(List<Token> tokens, PlanRequest request) {
    String head =
        tokens.stream()
            .limit(tokens.size() - 1L)
            .map(Token::value)
            .collect(Collectors.joining(" "))
            .toUpperCase(Locale.ROOT);
    if (!head.matches("DETACH( DATABASE)?( IF EXISTS)?")) {
      return new PlanResult.Rejected("write DETACH [IF EXISTS] name");
    }
    String name = tokens.getLast().value();
    if (request.definitions().attached(name).isPresent()) {
      return new PlanResult.Drop(DefinitionKind.SCHEMA, name, name, false, false);
    }
    return head.endsWith("EXISTS")
        ? new PlanResult.Done()
        : new PlanResult.Rejected("no catalogue is attached as \"" + name + "\"");
  }
}
