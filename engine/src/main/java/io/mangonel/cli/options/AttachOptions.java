package io.mangonel.cli.options;

import io.mangonel.planner.AttachStatements;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The Iceberg catalogues that a scheduler attaches when it starts. */
public final class AttachOptions {
  @Option(
      names = "--attach",
      paramLabel = "SQL",
      description =
          "ATTACH statements for Iceberg catalogues, separated by semicolons. They are stored for"
              + " the whole cluster, and replace catalogues of the same names.")
  private @Nullable String statements;

  /** Returns the catalogues, and refuses anything else. */
  public List<Definition> checked() {
    if (statements == null) {
      return List.of();
    }
    List<Definition> catalogs = new ArrayList<>();
    String text = statements + "\n;";
    int start = 0;
    for (Token end :
        Tokens.of(text).stream()
            .filter(token -> token.isSymbol(';') || token.end() == text.length())
            .toList()) {
      String sql = text.substring(start, end.start());
      start = end.end();
      try {
        if (!sql.isBlank()) {
          catalogs.add(AttachStatements.parse(sql).definition());
        }
      } catch (TableException wrong) {
        throw CommandFailure.usage("--attach: " + wrong.getMessage());
      }
    }
    return Collections.unmodifiableList(catalogs);
  }
}
