package io.mangonel.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.mangonel.identity.Identity;
import io.mangonel.planner.completion.Completion;
import io.mangonel.planner.completion.Completions;
import io.mangonel.planner.completion.Place;
import io.mangonel.planner.completion.Vocabulary;
import io.mangonel.planner.iceberg.AttachedNames;
import io.mangonel.planner.iceberg.AttachedTable;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.state.StateException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.duckdb.DuckDBConnection;

/**
 * What an editor needs to know: tables, their columns, and completions. None of it starts a job.
 */
final class EditorApi {
  private final QueryService queries;
  private final Path directory;
  private final DataDirectories data;
  private List<String> engineWords = List.of();

  /** Completion is asked at each key, and a list takes two requests for each namespace. */
  private final Cache<Listed, List<Definition>> typedTables =
      CacheBuilder.newBuilder()
          .expireAfterWrite(Duration.ofMillis(WebLimits.COMPLETED_TABLES_MS))
          .softValues()
          .build();

  /** A user, and their session or an empty text. */
  private record Asker(Identity user, String session) {}

  /** Who has listed which catalogues. */
  private record Listed(Identity user, List<Definition> catalogues) {}

  /**
   * @param directory what relative paths are relative to
   */
  EditorApi(QueryService queries, Path directory, List<Path> dataDirectories) {
    this.queries = queries;
    this.directory = directory;
    this.data = new DataDirectories(dataDirectories);
  }

  Answer<JsonNode> tables(HttpQuestion question) {
    List<String> notices = new ArrayList<>();
    return views(
            new Asker(question.identity(), question.parameter("session", "")),
            (all, asker) -> attached(all, asker, notices))
        .then(views -> {
          ObjectNode node = JobJson.object();
          notices.forEach(notice -> node.withArrayProperty("notices").add(notice));
          ArrayNode tables = node.putArray("tables");
          for (Definition view : views) {
            tables
                .addObject()
                .put("schema", view.schema())
                .put("name", view.name())
                .put("temporary", view.temporary())
                .put("sql", qualifier(view) + written(view.name()));
          }
          return new Answer.Ok<>(node);
        });
  }

  private String qualifier(Definition view) {
    return view.temporary() || view.schema().equals(Definition.MAIN)
        ? ""
        : Stream.of(view.schema().split("\\.", -1))
                .map(this::written)
                .collect(Collectors.joining("."))
            + ".";
  }

  /** The name as a statement has it: in quotes unless it is a plain word and no keyword. */
  private String written(String name) {
    boolean plain =
        name.matches("[A-Za-z_][A-Za-z0-9_]*")
            && !engineWords().contains(name.toUpperCase(Locale.ROOT));
    return plain ? name : Sql.identifier(name);
  }

  Answer<JsonNode> columns(HttpQuestion question) {
    var asker = new Asker(question.identity(), question.parameter("session", ""));
    String schema = question.parameter("schema", Definition.MAIN);
    String table = question.parameter("table", "");
    List<String> notices = new ArrayList<>();
    return views(asker, (all, _) -> attached(all, asker, notices))
        .then(views ->
            views.stream()
                .filter(view -> view.isNamed(DefinitionKind.VIEW, schema, table))
                .findFirst()
                .map(view -> describe(source(view), asker))
                .orElseGet(() ->
                    schema.contains(".") && !notices.isEmpty()
                        ? new Answer.Retryable<>(String.join("; ", notices))
                        : new Answer.NotFound<>(
                            "there is no table '" + table + "' in the schema '" + schema + "'")))
        .then(this::columnsJson);
  }

  private Answer<JsonNode> columnsJson(List<ResultColumn> columns) {
    ObjectNode node = JobJson.object();
    ArrayNode array = node.putArray("columns");
    for (ResultColumn column : columns) {
      array
          .addObject()
          .put("name", column.name())
          .put("type", column.type())
          .put("sql", written(column.name()));
    }
    return new Answer.Ok<>(node);
  }

  Answer<JsonNode> completions(JsonNode body, Identity user) {
    String sql = body.path("sql").asText();
    JsonNode cursor = body.path("cursor");
    if (!body.path("sql").isTextual()
        || !cursor.isInt()
        || cursor.asInt() < 0
        || cursor.asInt() > sql.length()) {
      return new Answer.UserFault<>(
          "sql must be a string, and cursor a whole number from 0 to its length");
    }
    var asker = new Asker(user, body.path("session").asText(""));
    Place place = Place.of(sql.substring(0, cursor.asInt()));
    return views(asker, this::recentlyAttached)
        .then(views -> {
          List<Completion> found =
              new Completions(new SessionVocabulary(asker, views), directory).at(place, sql);
          ObjectNode node = JobJson.object().put("start", cursor.asInt() - place.word().length());
          ArrayNode array = node.putArray("completions");
          for (Completion one :
              found.stream().distinct().limit(WebLimits.COMPLETIONS_MAX).toList()) {
            array
                .addObject()
                .put("text", one.text() + (one.spaced() ? " " : ""))
                .put("label", one.label())
                .put("group", one.group());
          }
          return new Answer.Ok<>(node);
        });
  }

  /** Temporary views come first, because they hide others of the same name. */
  private Answer<List<Definition>> views(
      Asker asker, BiFunction<List<Definition>, Asker, Stream<Definition>> tables) {
    Comparator<Definition> order =
        Comparator.comparing((Definition view) -> !view.temporary())
            .thenComparing(view -> !view.schema().equals(Definition.MAIN))
            .thenComparing(Definition::schema)
            .thenComparing(Definition::name, String.CASE_INSENSITIVE_ORDER);
    try {
      return queries
          .definitions(request("", asker))
          .then(all ->
              new Answer.Ok<>(
                  Stream.concat(all.stream(), tables.apply(all, asker))
                      .filter(one -> one.kind() == DefinitionKind.VIEW)
                      .sorted(order)
                      .toList()));
    } catch (StateException e) {
      return new Answer.Retryable<>("the state store does not answer; try again later");
    }
  }

  private static String source(Definition view) {
    return (view.temporary() ? "" : Sql.identifier(view.schema()).replace(".", "\".\"") + ".")
        + Sql.identifier(view.name());
  }

  private Answer<List<ResultColumn>> describe(String source, Asker asker) {
    return queries
        .describe(request("FROM " + source, asker))
        .then(header -> new Answer.Ok<>(header.columns()));
  }

  private Stream<Definition> recentlyAttached(List<Definition> all, Asker asker) {
    var key = new Listed(asker.user, all.stream().filter(Definition::isAttached).toList());
    try {
      return typedTables.get(key, () -> attached(all, asker, new ArrayList<>()).toList()).stream();
    } catch (ExecutionException | UncheckedExecutionException failed) {
      Throwables.throwIfUnchecked(Objects.requireNonNull(failed.getCause()));
      throw new IllegalStateException(failed);
    }
  }

  /**
   * The page shows the tables of a catalogue like views of a schema {@code lake.sales}.
   *
   * @param notices gets why some are missing
   */
  private Stream<Definition> attached(List<Definition> all, Asker asker, List<String> notices) {
    if (all.stream().noneMatch(Definition::isAttached)) {
      return Stream.empty();
    }
    if (!(queries.attached(request("", asker), _ -> false)
        instanceof Answer.Ok<AttachedNames>(var names))) {
      notices.add("the tables of attached catalogues are not listed: try again later");
      return Stream.empty();
    }
    notices.addAll(names.notices());
    return names.tables().stream().map(AttachedTable::asView);
  }

  private StatementRequest request(String sql, Asker asker) {
    return new StatementRequest(
        sql,
        asker.user,
        asker.session.isEmpty() ? null : asker.session,
        null,
        directory.toString(),
        new TreeMap<>(),
        List.of(),
        0,
        false);
  }

  /** Keywords, then functions. They are read once, from the DuckDB library that also plans. */
  private synchronized List<String> engineWords() {
    if (engineWords.isEmpty()) {
      try (DuckDBConnection duckdb = ScratchDatabase.open();
          Statement statement = duckdb.createStatement();
          ResultSet rows = statement.executeQuery(Vocabulary.WORDS_SQL + "\nORDER BY word")) {
        List<String> words = new ArrayList<>();
        while (rows.next()) {
          words.add(rows.getString(1));
        }
        engineWords = List.copyOf(words);
      } catch (SQLException e) {
        throw new IllegalStateException("DuckDB does not list its keywords", e);
      }
    }
    return engineWords;
  }

  /** The names that one request sees. Once its time is up, it opens no more files. */
  private final class SessionVocabulary implements Vocabulary {
    private final Asker asker;
    private final List<Definition> views;
    private final Map<String, List<String>> described = new HashMap<>();
    private final long startNs = System.nanoTime();

    SessionVocabulary(Asker asker, List<Definition> views) {
      this.asker = asker;
      this.views = views;
    }

    @Override
    public List<String> words() {
      return engineWords();
    }

    @Override
    public List<String> tables() {
      return views.stream().map(view -> Vocabulary.tableName(view.schema(), view.name())).toList();
    }

    @Override
    public List<String> columnsOfTable(String name) {
      return views.stream()
          .filter(view -> view.name().equalsIgnoreCase(name))
          .findFirst()
          .map(view -> described.computeIfAbsent(source(view), this::columnNames))
          .orElse(List.of());
    }

    @Override
    public List<String> columnsOfFile(String path) {
      return described.computeIfAbsent(Sql.literal(path), this::columnNames);
    }

    private List<String> columnNames(String source) {
      boolean inTime = System.nanoTime() - startNs < WebLimits.COMPLETION_MS * 1_000_000;
      return inTime && describe(source, asker) instanceof Answer.Ok<List<ResultColumn>>(var columns)
          ? columns.stream().map(ResultColumn::name).toList()
          : List.of();
    }

    @Override
    public boolean mayList(Path listed) {
      return asker.user.admin()
          && data.all().stream().anyMatch(listed.normalize()::startsWith)
          && data.isReallyInside(listed);
    }
  }
}
