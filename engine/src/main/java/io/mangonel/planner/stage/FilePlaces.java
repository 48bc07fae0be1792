package io.mangonel.planner.stage;

import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.input.RemoteNames;
import io.mangonel.input.TextSection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where DuckDB finds the inputs of a task.
 *
 * @param copies the paths of the inputs that are not read in place
 * @param prefixPattern matches what such a path has in front of the input's own
 * @param tables the queries for the scans and views of Iceberg and Delta tables, by their names
 * @param masks the bits that those queries expect in variables
 * @param leading the paths of {@link LeadingFiles}, by the names of their scans
 * @param sections the paths of the sections of text files
 * @param runs all that is read of the scans that have decoded text, by their names
 * @param parquet gives what is read for a call of {@code read_parquet}
 */
public record FilePlaces(
    Map<FilePin, String> copies,
    String prefixPattern,
    Map<String, String> tables,
    Map<String, Supplier<byte[]>> masks,
    Map<String, List<String>> leading,
    Map<TextSection, String> sections,
    Map<String, List<TextRun>> runs,
    Function<ParquetCall, ParquetCall.Source> parquet) {
  public static final FilePlaces IN_PLACE = new FilePlaces(Map.of(), "");

  public FilePlaces(Map<FilePin, String> copies, String prefixPattern) {
    this(
        copies,
        prefixPattern,
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        ParquetCall::itself);
  }

  public FilePlaces withParquet(Function<ParquetCall, ParquetCall.Source> sources) {
    return new FilePlaces(copies, prefixPattern, tables, masks, leading, sections, runs, sources);
  }

  public FilePlaces withSections(Map<TextSection, String> paths) {
    return new FilePlaces(copies, prefixPattern, tables, masks, leading, paths, runs, parquet);
  }

  public FilePlaces withRuns(Map<String, List<TextRun>> others) {
    return new FilePlaces(copies, prefixPattern, tables, masks, leading, sections, others, parquet);
  }

  public FilePlaces withLeading(Map<String, List<String>> paths) {
    return new FilePlaces(copies, prefixPattern, tables, masks, paths, sections, runs, parquet);
  }

  /**
   * Returns these places with the leading files of a task, which {@code holder} makes and keeps.
   */
  public FilePlaces withLeading(StagePlan stage, int task, Copies holder) throws IOException {
    Map<String, List<String>> paths = new HashMap<>();
    for (StageInput input : stage.inputs()) {
      if (input instanceof StageInput.Scan scan && !scan.splits().get(task).isEmpty()) {
        LeadingFiles led = LeadingFiles.of(scan.function(), scan.sectionOptions()).orElse(null);
        if (led != null) {
          paths.put(scan.name(), led.place(scan.files(), scan.columns(), holder, this::path));
        }
      }
    }
    return withLeading(paths);
  }

  List<String> leadingPaths(StageInput.Scan scan) {
    return Objects.requireNonNull(leading.get(scan.name()), "the leading files are not placed");
  }

  String table(String name) {
    return Objects.requireNonNull(tables.get(name), "the files of a table are not opened");
  }

  /** Returns the column that these options of a reader fill with the file's name, or null. */
  public static @Nullable String nameColumn(String options, List<StageInput.Column> columns) {
    List<Token> tokens = Tokens.of(options + ",");
    int depth = 0;
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      depth += token.opens() ? 1 : token.closes() ? -1 : 0;
      if (depth == 0
          && tokens.get(i - 1).isSymbol(',')
          && token.value().equalsIgnoreCase("filename")) {
        String name =
            tokens.stream()
                .skip(i)
                .takeWhile(next -> !next.isSymbol(','))
                .filter(next -> next.kind() == Token.Kind.STRING)
                .map(Token::value)
                .findFirst()
                .orElse("filename");
        return columns.contains(new StageInput.Column(name, "VARCHAR")) ? name : null;
      }
    }
    return null;
  }

  /**
   * Returns the expression for a column of file names that gives the names that users know. DuckDB
   * drops a slash behind the scheme from a name with wildcards.
   */
  String originalName(String column) {
    boolean nameless =
        copies.keySet().stream()
            .anyMatch(pin -> RemoteNames.withoutQuery(pin.path()).endsWith("/"));
    String name = Sql.identifier(column);
    return "system.main.regexp_replace("
        + (nameless
            ? "system.main.rtrim(" + name + ", " + Sql.literal(RemoteNames.NAMELESS) + ")"
            : name)
        + ", "
        + Sql.literal("^" + prefixPattern + "(?:([a-z0-9]+:)(/)/?)?")
        + ", '\\1\\2\\2')";
  }

  /** Returns the statements that create the views of a whole statement on its connection. */
  public List<String> views(StagePlan stage) {
    return stage.inputs().stream()
        .flatMap(input ->
            input instanceof StageInput.Files files ? files.views().stream() : Stream.empty())
        .map(view ->
            "CREATE TEMP VIEW " + Sql.identifier(view.name()) + " AS " + selectIn(stage, view))
        .toList();
  }

  private String selectIn(StagePlan stage, StageInput.FileView view) {
    String select = select(view);
    return view.table() != null
        ? PositionFilters.inTable(
            stage, select, view.table().fields().stream().map(TableField::column).toList())
        : select;
  }

  /** Returns the query that a view stands for. */
  public String select(StageInput.FileView view) {
    if (view.table() != null) {
      return table(view.name());
    }
    String column = view.nameColumn();
    String replaced =
        column == null
            ? ""
            : " REPLACE (" + originalName(column) + " AS " + Sql.identifier(column) + ")";
    String files =
        view.files().stream()
            .map(pin -> Sql.literal(copies.getOrDefault(pin, Wildcards.escaped(pin.path()))))
            .collect(Collectors.joining(", ", "system.main.list_value(", ")"));
    return "SELECT *" + replaced + " FROM " + view.function() + "(" + files + view.options() + ")";
  }

  /** Returns the path at which DuckDB reads an input. */
  public String path(FilePin file) {
    return copies.getOrDefault(file, file.path());
  }

  String path(TextSection section) {
    return Objects.requireNonNull(sections.get(section), "a section is not placed");
  }
}
