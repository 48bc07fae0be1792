package io.mangonel.planner;

import io.mangonel.objectstore.Impatience;
import io.mangonel.planner.bind.AttachedDatabases;
import io.mangonel.planner.bind.Binding;
import io.mangonel.planner.bind.Binding.Invalid;
import io.mangonel.planner.bind.CatalogDatabase;
import io.mangonel.planner.bind.DefinitionBinder;
import io.mangonel.planner.bind.FilesQuestion;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.bind.StatementBinder.Rows;
import io.mangonel.planner.bind.StatementContext;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.iceberg.AttachedNames;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Statements about the catalogue, which the planner answers by itself: SHOW and DESCRIBE, {@code
 * information_schema}, {@code duckdb_views()}.
 */
final class CatalogQuestions implements AutoCloseable {
  private static final Set<String> DESCRIBE = Set.of("DESCRIBE", "DESC", "SHOW");

  /** A question waits this long for failing stores, and then shows their views as broken. */
  private static final long STORES_WAIT_NS = TimeUnit.SECONDS.toNanos(2);

  private final StatementBinder binder;
  private final DefinitionBinder definitions;
  private final CatalogDatabase catalog;
  private final PostgresQuestions postgres;

  CatalogQuestions(StatementBinder binder, CatalogDatabase catalog) {
    this.binder = binder;
    this.definitions = new DefinitionBinder(binder);
    this.catalog = catalog;
    this.postgres = new PostgresQuestions(binder);
  }

  /** Empty when the statement is about something else. */
  Optional<Rows> answer(String statement, StatementContext context) {
    DefinitionBinder.Question question = definitions.question(statement, context);
    if (question.asksCatalog()) {
      String reads = question.reads();
      return Optional.of(
          reads == null
              ? postgres.answer(
                  statement,
                  context,
                  () ->
                      ofDuckDb(
                          question.statement(),
                          context,
                          AttachedDatabases.neededBy(statement, binder, context)))
              : new Rows(
                  List.of(),
                  List.of(),
                  new Invalid(
                      "a statement about the catalogue cannot read " + reads + " as well", null)));
    }
    String keyword = Tokens.of(statement).getFirst().value().toUpperCase(Locale.ROOT);
    return DESCRIBE.contains(keyword)
        ? FilesQuestion.answer(binder, Tokens.of(statement), context)
            .or(() -> Optional.of(binder.describe(statement, context)))
        : Optional.empty();
  }

  private Rows ofDuckDb(String question, StatementContext context, AttachedNames names) {
    long endNs = System.nanoTime() + STORES_WAIT_NS;
    try (var _ = Impatience.begin(() -> System.nanoTime() - endNs > 0)) {
      return catalog.answer(question, context, names, view -> ownColumns(view, context));
    }
  }

  /**
   * Returns the columns of a view whose files DuckDB does not read as they are written, or none.
   */
  private List<StageInput.Column> ownColumns(Definition view, StatementContext context) {
    boolean ofTable =
        Tokens.of(view.createSql()).stream()
            .anyMatch(token ->
                FileFormats.isOfTable(token.value())
                    || context.definitions().attached(token.value()).isPresent());
    if (view.kind() != DefinitionKind.VIEW
        || !(view.looksAtFiles() || view.createSql().contains("://") || ofTable)) {
      return List.of();
    }
    // All sessions share the answer, so no session's settings or temporary namesakes apply.
    var settings = new TreeMap<>(context.settings());
    settings.keySet().removeIf(name -> !view.temporary() || !name.equals(SessionSettings.SCHEMA));
    var shared =
        new StatementContext(
            settings,
            view.temporary() || context.definitions().stream().noneMatch(Definition::temporary)
                ? context.definitions()
                : Definitions.of(
                    context.definitions().stream().filter(each -> !each.temporary()).toList()),
            context.workingDirectory(),
            context.submittedAtMs(),
            context.access());
    String schema = view.temporary() ? "" : Sql.identifier(view.schema()) + ".";
    return binder.bind("FROM " + schema + Sql.identifier(view.name()), shared)
                instanceof Binding.Bound bound
            && (ofTable || !bound.files().get().views().isEmpty())
        ? bound.columns()
        : List.of();
  }

  @Override
  public void close() {
    catalog.close();
    postgres.close();
  }
}
