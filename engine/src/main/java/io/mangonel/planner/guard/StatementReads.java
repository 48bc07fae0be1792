package io.mangonel.planner.guard;

import io.mangonel.planner.bind.Inspection;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.names.FileReference;
import io.mangonel.planner.names.NeededDefinition;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The tables and paths that a statement names, directly or through views and macros. A path that is
 * computed while it runs is missing; only an admin may use one.
 */
public final class StatementReads {
  private final SortedSet<String> tables = new TreeSet<>();
  private final SortedSet<String> paths = new TreeSet<>();
  private final Definitions definitions;
  private final String directory;

  private StatementReads(Definitions definitions, String directory) {
    this.definitions = definitions;
    this.directory = directory;
  }

  /** Returns the query whose rows or columns a statement reads, if it has one. */
  public static Optional<String> queryOf(String sql) {
    return switch (StatementHead.of(sql)) {
      case StatementHead.Explain explain -> queryOf(sql.substring(explain.start()));
      case StatementHead.Copy copy -> Optional.of(copy.select(sql));
      case StatementHead.Setting setting ->
          Optional.ofNullable(setting.value())
              .filter(value -> value.contains("("))
              .map(value -> "SELECT " + value);
      case StatementHead.Query query -> {
        List<Token> tokens = Tokens.of(sql).stream().filter(token -> !token.isSymbol(';')).toList();
        boolean files =
            tokens.size() == 3
                && Stream.of("DESCRIBE", "DESC", "SHOW").anyMatch(tokens.getFirst()::is)
                && tokens.get(1).is("FILES");
        yield Optional.of(
            files
                ? "FROM read_blob(" + Sql.literal(tokens.getLast().value()) + ")"
                : sql.substring(query.start(), tokens.getLast().end()));
      }
      case StatementHead _ -> Optional.empty();
    };
  }

  /** Analyses a query. The result is empty if DuckDB does not parse it. */
  public static Optional<StatementReads> of(StatementBinder binder, StatementGuard.Asked query) {
    try {
      return Inspection.run(
          binder,
          inspection -> {
            if (inspection.parse(query.sql()).error() != null) {
              return Optional.<StatementReads>empty();
            }
            var reads = new StatementReads(query.definitions(), query.directory());
            reads.add(query.sql(), inspection);
            for (NeededDefinition needed :
                inspection.needed(query.sql(), query.definitions(), query.schema())) {
              Definition used = needed.definition();
              if (used.kind() == DefinitionKind.VIEW) {
                reads.tables.add((used.temporary() ? "temp" : used.schema()) + "." + used.name());
              }
              for (NeededDefinition.Body body : needed.bodies()) {
                reads.add(body.text(), inspection);
              }
            }
            return Optional.of(reads);
          });
    } catch (RejectedException _) {
      return Optional.empty();
    }
  }

  private void add(String sql, Inspection inspection) throws RejectedException, SQLException {
    for (FileReference file : inspection.parse(sql).files()) {
      List<String> attached = file.attachedName(definitions);
      if (attached.isEmpty()) {
        file.patterns().forEach(this::addPath);
      } else {
        tables.add(String.join(".", attached));
      }
    }
    var uses = new TextUses(sql, inspection.tree(sql));
    for (TextUses.Table table : uses.tables) {
      List<String> name = table.path();
      if (name.size() > 2 && definitions.attached(name.getFirst()).isPresent()) {
        tables.add(String.join(".", name));
      } else if (name.size() == 1 && FileFormats.functionOf(name.getFirst()).isPresent()) {
        addPath(name.getFirst());
      }
    }
    for (TextUses.Call call : uses.calls) {
      for (String text : Objects.requireNonNullElse(call.texts(), List.<String>of())) {
        if (call.name().equals("query")) {
          add(text, inspection);
        } else if (AllowedFunctions.readsFiles(call.name())
            && !FileFormats.isOfTable(call.name())) {
          addPath(text);
        }
      }
    }
  }

  private void addPath(String pattern) {
    paths.add(DataDirectories.resolved(pattern, directory));
  }

  /** Returns the qualified names of views, and of the tables of attached catalogues. */
  public List<String> tables() {
    return List.copyOf(tables);
  }

  /** Returns absolute paths, globs and URLs. */
  public List<String> paths() {
    return List.copyOf(paths);
  }
}
