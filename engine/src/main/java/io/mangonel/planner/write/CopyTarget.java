package io.mangonel.planner.write;

import io.mangonel.files.Mounts;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.planner.stage.WriteTarget.IfExists;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.StatementHead.CopyOption;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a COPY writes to and how, as far as its text and the data directories tell. DuckDB itself
 * checks the values of its options, see {@link #checkSql}.
 *
 * @param options of the COPY that tasks run, as SQL
 * @param partitionBy columns as SQL; empty for none
 */
public record CopyTarget(WriteTarget target, String options, String partitionBy) {
  /** Options of every format; others are the format's own. */
  static final List<String> OPTIONS =
      List.of(
          "APPEND",
          "COMPRESSION",
          "FILE_EXTENSION",
          "FORMAT",
          "OVERWRITE",
          "OVERWRITE_OR_IGNORE",
          "PARTITION_BY",
          "PER_THREAD_OUTPUT",
          "WRITE_PARTITION_COLUMNS");

  /** DuckDB's default counts only rows, and a row group that is being written cannot spill. */
  private static final String ROW_GROUP_BYTES = "ROW_GROUP_SIZE_BYTES '128MB'";

  /** A column of the query: its name and type as SQL. */
  public record Column(String name, String type) {}

  /**
   * @throws RejectedException when it cannot be written so; positions are of the whole statement
   */
  public static CopyTarget of(
      StatementHead.Copy copy, DataDirectories directories, String workingDirectory)
      throws RejectedException {
    Range at = new Range(copy.targetStart(), copy.targetStart() + 1);
    if (FileFormats.isGlob(copy.target())) {
      throw new RejectedException("COPY writes to one path, without * ? [", at);
    }
    // These would overwrite more than DuckDB does, as for a script whose variable is not set.
    if (copy.target().isEmpty()
        || (ObjectUrl.isUrl(copy.target()) && copy.target().endsWith("//"))) {
      throw new RejectedException("the last name of COPY's target is empty", at);
    }
    String path;
    try {
      path = directories.absoluteName(copy.target(), workingDirectory);
      if (ObjectUrl.isUrl(path)) {
        path = StoreTarget.path(path);
      }
      if (ObjectUrl.isHidden(ObjectUrl.isUrl(path) ? path : "/" + copy.target())) {
        throw new RejectedException(
            "names that begin with " + WriteTarget.HIDDEN + " are reserved: choose another");
      }
    } catch (RejectedException outside) {
      throw new RejectedException(outside.text(), at);
    }
    return new Reader(copy, directories, path, at).read();
  }

  /** What the tasks of the last stage that has rows do with them. */
  public StageOutput.Write output(List<String> columns) {
    return new StageOutput.Write(target, columns, options, partitionBy);
  }

  /** A statement that DuckDB accepts if it accepts the options for these columns. */
  public String checkSql(List<Column> columns) {
    List<String> nulls =
        columns.stream()
            .map(
                column -> "CAST(NULL AS " + column.type() + ") AS " + Sql.identifier(column.name()))
            .toList();
    String divided = partitionBy.isEmpty() ? "" : ", PARTITION_BY (" + partitionBy + ")";
    String path =
        target.inStore()
            ? PlanningDatabase.NO_FILE
            : target.parent() + "/" + WriteTarget.HIDDEN + "check";
    return "EXPLAIN COPY (SELECT "
        + String.join(", ", nulls)
        + ") TO "
        + Sql.literal(path)
        + " ("
        + options
        + divided
        + ")";
  }

  /**
   * Why the statement fails if what is there now stays there; empty where nothing is, or this
   * machine does not see it.
   */
  public Optional<String> obstacle(ObjectStores stores) {
    if (target.inStore()) {
      return StoreTarget.obstacle(target, stores);
    }
    Path path = Path.of(target.path());
    if (!Files.isDirectory(Path.of(target.parent()))) {
      return Optional.empty();
    }
    return obstacle(target, Files.isDirectory(path), () -> hasFiles(path));
  }

  static Optional<String> obstacle(
      WriteTarget target, boolean isDirectory, BooleanSupplier hasFiles) {
    String path = target.path();
    if (!target.directory() && isDirectory) {
      return Optional.of(
          "'%s' is a directory: a slash at its end, or PER_THREAD_OUTPUT, writes files into it"
              .formatted(path));
    }
    return target.ifExists() == IfExists.REFUSE && hasFiles.getAsBoolean()
        ? Optional.of("the directory '" + path + "' is not empty: OVERWRITE or APPEND allows it")
        : Optional.empty();
  }

  /** Before the work, as far as it is seen from here; who publishes looks again. */
  private static boolean hasFiles(Path directory) {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> all = Files.walk(directory)) {
      return all.anyMatch(path ->
          Files.isRegularFile(path)
              && !directory.relativize(path).toString().contains(WriteTarget.HIDDEN));
    } catch (IOException | UncheckedIOException unreadable) {
      return false;
    }
  }

  /** Reads the options of one statement. */
  private static final class Reader {
    private final StatementHead.Copy copy;
    private final DataDirectories directories;
    private final String path;
    private final Range at;
    private final SortedMap<String, CopyOption> options = new TreeMap<>();

    Reader(StatementHead.Copy copy, DataDirectories directories, String path, Range at) {
      this.copy = copy;
      this.directories = directories;
      this.path = path;
      this.at = at;
    }

    CopyTarget read() throws RejectedException {
      for (CopyOption option : copy.options()) {
        if (options.put(option.name(), option) != null) {
          throw new RejectedException(
              "the option " + option.name() + " is there twice", range(option));
        }
      }
      CopyOption format = options.get("FORMAT");
      FileForm form = format == null ? formOfPath() : form(format);
      for (CopyOption option : options.values()) {
        if (!OPTIONS.contains(option.name()) && !form.understands(option.name())) {
          throw new RejectedException(
              "COPY to "
                  + form.word()
                  + " files does not understand "
                  + option.name()
                  + ". Possible are "
                  + form.options(),
              range(option));
        }
      }
      String partitionBy = partitionBy();
      boolean directory =
          !partitionBy.isEmpty() || copy.target().endsWith("/") || flag("PER_THREAD_OUTPUT");
      Optional<String> ending = text("FILE_EXTENSION").map(this::extension);
      String compression = text("COMPRESSION").orElse("");
      var passed = new ArrayList<String>();
      passed.add("FORMAT " + form.word());
      // Tasks write under other names, so DuckDB cannot tell the compression from the ending. It
      // ignores a final .tmp there.
      boolean byEnding =
          form != FileForm.PARQUET && compression.matches("(?i)|auto|auto_detect|infer");
      if (byEnding) {
        FileForm.compressionOf(directory ? ending.orElse("") : path.replaceFirst("\\.tmp$", ""))
            .ifPresent(known -> passed.add("COMPRESSION " + known));
      } else if (form != FileForm.PARQUET
          && directory
          && ending.isEmpty()
          && !compression.matches("\\w+")) {
        throw new RejectedException(
            "the files' ending depends on COMPRESSION: write a constant, or add FILE_EXTENSION",
            range(options.get("COMPRESSION")));
      }
      for (CopyOption option : copy.options()) {
        boolean columns = option.name().equals("WRITE_PARTITION_COLUMNS") && !partitionBy.isEmpty();
        if (form.understands(option.name())
            || (option.name().equals("COMPRESSION") && !byEnding)
            || columns) {
          passed.add((option.name() + " " + option.value()).strip());
        }
      }
      if (form == FileForm.PARQUET
          && options.keySet().stream().noneMatch(name -> name.startsWith("ROW_GROUP_SIZE"))) {
        passed.add(ROW_GROUP_BYTES);
      }
      String extension = ending.orElse(form.extension(compression));
      if (!extension.matches("[A-Za-z0-9_.-]+")) {
        throw new RejectedException("FILE_EXTENSION takes letters, digits and dots", at);
      }
      return new CopyTarget(
          new WriteTarget(path, directory, ifExists(directory), parent(directory), extension),
          String.join(", ", passed),
          partitionBy);
    }

    private String extension(String written) {
      return written.startsWith(".") ? written.substring(1) : written;
    }

    private FileForm formOfPath() throws RejectedException {
      return FileForm.ofPath(path)
          .orElseThrow(() ->
              new RejectedException(
                  "COPY writes Parquet, CSV and JSON: change the name's ending, or say FORMAT",
                  at));
    }

    private FileForm form(CopyOption format) throws RejectedException {
      return FileForm.named(unquoted(format.value()))
          .orElseThrow(
              () -> new RejectedException("FORMAT is one of parquet, csv and json", range(format)));
    }

    private IfExists ifExists(boolean directory) throws RejectedException {
      boolean overwrite = flag("OVERWRITE");
      boolean orIgnore = flag("OVERWRITE_OR_IGNORE");
      boolean append = flag("APPEND");
      if ((overwrite ? 1 : 0) + (orIgnore ? 1 : 0) + (append ? 1 : 0) > 1) {
        throw new RejectedException("one of OVERWRITE, OVERWRITE_OR_IGNORE and APPEND", at);
      }
      if (directory && orIgnore) {
        throw new RejectedException(
            "OVERWRITE_OR_IGNORE is for one file: no two statements write files of equal names"
                + " into a directory. OVERWRITE removes what is there, APPEND leaves it",
            range(options.get("OVERWRITE_OR_IGNORE")));
      }
      if (!directory && append) {
        throw new RejectedException(
            "APPEND adds files to a directory (PER_THREAD_OUTPUT, PARTITION_BY)",
            range(options.get("APPEND")));
      }
      if (append) {
        return IfExists.APPEND;
      }
      return overwrite || !directory ? IfExists.OVERWRITE : IfExists.REFUSE;
    }

    /**
     * Beside it, where it is renamed on one file system; in it, if nothing beside it is allowed or
     * could be renamed into it.
     */
    private String parent(boolean directory) throws RejectedException {
      if (ObjectUrl.isUrl(path)) {
        return StoreTarget.parent(path, directories.stores())
            .or(() -> Optional.of(path).filter(_ -> directory))
            .orElseThrow(() ->
                new RejectedException(
                    "'" + path + "' is a bucket or a prefix of --data-dirs: name a file in it",
                    at));
      }
      Path parent = Path.of(path).getParent();
      if (parent != null && directories.all().stream().anyMatch(parent::startsWith)) {
        return directory && isApart(Path.of(path), parent) ? path : parent.toString();
      }
      if (copy.target().endsWith("/") || !options.isEmpty()) {
        return path;
      }
      throw new RejectedException("'" + path + "' is a data directory, not a file in one", at);
    }

    /** Whether a directory exists, and is another volume or the only place to write to. */
    private static boolean isApart(Path directory, Path parent) {
      try {
        return Files.isDirectory(directory)
            && ((Files.isWritable(directory) && !Files.isWritable(parent))
                || !Mounts.holding(directory).equals(Mounts.holding(parent)));
      } catch (IOException unknown) {
        return false;
      }
    }

    private String partitionBy() throws RejectedException {
      CopyOption option = options.get("PARTITION_BY");
      if (option == null) {
        return "";
      }
      String value = option.value();
      boolean list = value.startsWith("(") && value.endsWith(")");
      List<Token> tokens = Tokens.of(value);
      // A comment behind the last column would hide the parenthesis that follows it.
      String columns =
          list ? value.substring(1, tokens.get(tokens.size() - 2).end()).strip() : value;
      if (columns.isEmpty() || columns.equals("*")) {
        throw new RejectedException("PARTITION_BY takes columns", range(option));
      }
      return columns;
    }

    private boolean flag(String name) throws RejectedException {
      CopyOption option = options.get(name);
      if (option == null || option.value().isEmpty()) {
        return option != null;
      }
      return switch (unquoted(option.value()).toLowerCase(Locale.ROOT)) {
        case "true", "1", "on", "yes" -> true;
        case "false", "0", "off", "no" -> false;
        default -> throw new RejectedException(name + " is true or false", range(option));
      };
    }

    private Optional<String> text(String name) {
      return Optional.ofNullable(options.get(name)).map(option -> unquoted(option.value()));
    }

    private static String unquoted(String value) {
      return Tokens.constant(Tokens.of(value)).map(Token::value).orElse(value);
    }

    private Range range(@Nullable CopyOption option) {
      return option == null
          ? at
          : new Range(option.position(), option.position() + option.name().length());
    }
  }
}
