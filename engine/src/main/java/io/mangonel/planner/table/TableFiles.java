package io.mangonel.planner.table;

import com.google.common.collect.Lists;
import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.input.ParquetCopies;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.Wildcards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The data and delete files of tables that one task, or one look of the planner, has opened. */
public final class TableFiles {
  /** Matches the writers that counted no NULLs in dictionary columns. */
  public static final String OLD_ARROW = "^parquet-cpp(-arrow)? version [0-5][.]";

  private static final int FILES_AT_ONCE = 256;

  /** Runs queries on DuckDB. */
  public interface Queries {
    Statement statement() throws SQLException;

    default void forEachRow(String sql, RowConsumer consumer) throws SQLException {
      try (Statement statement = statement();
          ResultSet rows = statement.executeQuery(sql)) {
        while (rows.next()) {
          consumer.accept(rows);
        }
      }
    }
  }

  /** Takes the current row of an answer. */
  public interface RowConsumer {
    void accept(ResultSet row) throws SQLException;
  }

  /** Adds whole columns, named in lower case, to the sparse copies of objects. */
  public interface Fetcher {
    void fetch(Map<FilePin, Set<String>> columns) throws IOException, SQLException;
  }

  /** What a task needs of a file's footer. */
  record Footer(List<StoredField> layout, long rows) {}

  final Queries queries;
  final Copies copies;
  final TableCache cache;
  private final Fetcher fetcher;
  private final FieldFinder finder = new FieldFinder();
  private final Map<FilePin, String> paths = new HashMap<>();
  private final Map<FilePin, Footer> footers = new HashMap<>();

  public TableFiles(Queries queries, Fetcher fetcher, Copies copies, TableCache cache) {
    this.queries = queries;
    this.fetcher = fetcher;
    this.copies = copies;
    this.cache = cache;
  }

  /** Makes the footers of files readable, and finds their layouts. */
  public void open(Collection<FilePin> files) throws IOException, SQLException {
    paths.putAll(
        new ParquetCopies(copies).withFooters(files.stream().filter(FilePin::needsCopy).toList()));
    List<FilePin> unknown = new ArrayList<>();
    for (FilePin file : files) {
      if (!file.needsCopy() && Files.notExists(Path.of(file.path()))) {
        throw new NoSuchFileException(file.path(), null, "it does not exist");
      }
      cache
          .footer(file)
          .ifPresentOrElse(footer -> footers.put(file, footer), () -> unknown.add(file));
    }
    for (List<FilePin> batch : calls(unknown)) {
      var facts =
          ask(
              batch,
              "parquet_file_metadata",
              "max(num_rows) || ' ' || count(*) FILTER (regexp_matches(created_by, '"
                  + OLD_ARROW
                  + "'))");
      ask(batch, "parquet_schema", StoredField.SCHEMA)
          .forEach((file, schema) -> {
            String[] rowsAndOld = Objects.requireNonNull(facts.get(file)).split(" ", 2);
            long rows = Long.parseLong(rowsAndOld[0]);
            footers.put(file, cache.remember(file, schema, !rowsAndOld[1].equals("0"), rows));
          });
    }
  }

  /**
   * Divides files among calls. A call has lists with an item for each file, which DuckDB builds
   * anew for every 2,048 rows.
   */
  static List<List<FilePin>> calls(List<FilePin> files) {
    return Lists.partition(files, FILES_AT_ONCE);
  }

  /** Returns for each file an aggregate over what a function tells of its footer. */
  Map<FilePin, String> ask(List<FilePin> files, String function, String aggregate)
      throws SQLException {
    Map<Path, String> byPath = new HashMap<>();
    for (List<FilePin> call : calls(files)) {
      queries.forEachRow(
          "SELECT file_name, %s FROM %s(%s) GROUP BY 1"
              .formatted(aggregate, function, list(call.stream().map(this::path).distinct())),
          row -> byPath.put(Path.of(row.getString(1)), row.getString(2)));
    }
    Map<FilePin, String> answers = new HashMap<>();
    files.forEach(file ->
        answers.put(file, Objects.requireNonNull(byPath.get(Path.of(path(file))), file.path())));
    return answers;
  }

  /** Returns where DuckDB finds an opened file. */
  public String path(FilePin file) {
    return paths.getOrDefault(file, file.path());
  }

  /** Has DuckDB read these copies of files. */
  public void use(Map<FilePin, String> others) {
    paths.putAll(others);
  }

  List<StoredField> layout(FilePin file) {
    return footer(file).layout;
  }

  long rows(FilePin file) {
    return footer(file).rows;
  }

  private Footer footer(FilePin file) {
    return Objects.requireNonNull(footers.get(file));
  }

  /** Returns a value that is equal for the files that one call can read. */
  Object kind(TableRead table, FilePin file) {
    return kind(table, file, footer(file));
  }

  private static Object kind(TableRead table, FilePin file, Footer footer) {
    return List.of(footer.layout, table.rulesOf(file).constants().keySet());
  }

  /** Returns whether these files have been opened, and are all of one kind. */
  public static boolean areAlike(TableRead table, List<FilePin> files, TableCache cache) {
    Set<Optional<Object>> kinds =
        files.stream()
            .map(file -> cache.footer(file).map(footer -> kind(table, file, footer)))
            .collect(Collectors.toSet());
    return kinds.size() <= 1 && !kinds.contains(Optional.empty());
  }

  FieldMapping mapping(TableRead table, List<FilePin> alike) {
    return new FieldMapping(
        alike.getFirst().path(),
        layout(alike.getFirst()),
        alike.stream().map(file -> table.rulesOf(file).constants()).toList(),
        finder);
  }

  /** Returns the names that columns have in an opened file, by their names in the table. */
  public Map<String, String> storedNames(TableRead table, FilePin file, List<TableField> fields) {
    FieldMapping mapping = mapping(table, List.of(file));
    Map<String, String> names = new HashMap<>();
    for (TableField field : fields) {
      int index = mapping.find(field, mapping.layout());
      if (index >= 0) {
        names.put(field.name(), mapping.layout().get(index).name());
      }
    }
    return names;
  }

  /** Returns the columns of an opened file that have these fields, in lower case. */
  public Set<String> storedColumns(TableRead table, FilePin file, List<TableField> fields) {
    return storedNames(table, file, fields).values().stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  /** Makes all values of some fields of opened files readable. */
  public void fetch(TableRead table, List<FilePin> files, List<TableField> fields)
      throws IOException, SQLException {
    Map<FilePin, Set<String>> columns = new HashMap<>();
    files.stream()
        .filter(FilePin::needsCopy)
        .forEach(file -> columns.put(file, storedColumns(table, file, fields)));
    if (!columns.isEmpty()) {
      fetcher.fetch(columns);
    }
  }

  /**
   * Returns the call that reads files of one layout. Its aliases keep DuckDB's own columns visible.
   */
  String from(List<FilePin> alike) {
    String untrusted =
        layout(alike.getFirst()).stream()
            .filter(StoredField::miscounted)
            .map(field -> Sql.literal(field.name()) + ": MAP {}")
            .collect(Collectors.joining(", "));
    return "system.main.read_parquet(%s, hive_partitioning = false, can_have_nan = true%s) AS f(%s)"
        .formatted(
            list(alike.stream().map(this::path)),
            untrusted.isEmpty() ? "" : ", column_statistics = MAP {" + untrusted + "}",
            IntStream.range(0, layout(alike.getFirst()).size())
                .mapToObj(i -> "c" + i)
                .collect(Collectors.joining(", ")));
  }

  private static String list(Stream<String> paths) {
    return paths
        .map(Wildcards::escaped)
        .map(Sql::literal)
        .collect(Collectors.joining(", ", "system.main.list_value(", ")"));
  }
}
