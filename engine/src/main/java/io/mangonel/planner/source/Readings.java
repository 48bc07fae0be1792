package io.mangonel.planner.source;

import io.mangonel.files.Conversion;
import io.mangonel.files.look.CsvReadings;
import io.mangonel.files.look.FileBytes;
import io.mangonel.files.look.FileReading;
import io.mangonel.files.look.GivenOptions;
import io.mangonel.files.look.Remark;
import io.mangonel.files.look.Sniffed;
import io.mangonel.input.Compressed;
import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.input.LocalPins;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides how the files of a call are read. */
public final class Readings {
  private static final String ENCODING = "encoding";
  private static final String ALL_VARCHAR = "all_varchar";
  private static final String SHEET = "sheet";
  private static final Set<String> OF_NUMBERS = Set.of("decimal_separator", "thousands");
  private static final Set<String> OF_DATES =
      Set.of("dateformat", "timestampformat", "date_format", "timestamp_format");

  /** These options say nothing about a file's content. The planner adds the first two by itself. */
  private static final Set<String> NEUTRAL =
      Set.of("filename", "file_row_number", "union_by_name", "hive_partitioning");

  private static final Pattern PLAIN_NAME =
      Pattern.compile("[\\p{L}\\w]([\\p{L}\\w -]*[\\p{L}\\w])?");

  private static final Set<String> DUCKDB_ENCODINGS = Set.of("utf-8", "utf-16", "latin-1");

  /**
   * @param call the function and options with which DuckDB reads the files
   * @param files the files that it reads, each with its conversion if it needs one
   */
  public record Decision(FileCall call, List<FilePin> files, List<Remark> remarks) {}

  private final PlanningConnection connection;
  private final Copies copies;

  /** A second look asks what the first has asked, and DuckDB's answer takes longer than a look. */
  private final Map<Question, Optional<DetectedCsv>> sniffed = new HashMap<>();

  private record Question(FilePin file, String options, boolean briefly) {}

  public Readings(PlanningConnection connection, Copies copies) {
    this.connection = connection;
    this.copies = copies;
  }

  /** This is called once for each version of a call's files. */
  public Decision decide(FileCall call, List<FilePin> files) throws IOException, RejectedException {
    boolean workbook = call.function().equals(FileFormats.XLSX);
    var unchanged = new Decision(call, files, List.of());
    if (call.function().equals(FileFormats.PARQUET) || !(call.looked() || workbook)) {
      return unchanged;
    }
    var options = CallOptions.of(call.options());
    if (workbook) {
      CallOptions others =
          options.text(SHEET).isPresent() ? options.without(Set.of(SHEET)) : options;
      // The notation of numbers would apply to those that the workbook stores as numbers, too.
      if (!others.without(NEUTRAL).without(OF_DATES).without(Set.of(ALL_VARCHAR)).isEmpty()) {
        throw new RejectedException(
            "read_xlsx takes sheet = 'name', all_varchar, filename, union_by_name, hive_partitioning,"
                + " dateformat and timestampformat");
      }
      return tables(call, files, others, null, options.text(SHEET).orElse(""));
    }
    if (!call.function().equals(FileFormats.CSV)) {
      return options.without(NEUTRAL).without(OF_DATES).isEmpty()
          ? decision(call, files, options, FileReading.ofJson(bytes(files)))
          : unchanged;
    }
    Optional<String> encoding = options.text(ENCODING).map(name -> name.toLowerCase(Locale.ROOT));
    if (encoding.isEmpty()) {
      return leaveTheLook(options) ? tables(call, files, options, null, null) : unchanged;
    }
    if (call.hasOption("compression")
        || files.stream().anyMatch(file -> Compressed.isOpaque(file.path()))) {
      return unchanged;
    }
    Charset charset = charset(encoding.get());
    CallOptions others = options.without(Set.of(ENCODING));
    if (leaveTheLook(others)) {
      return tables(call, files, others, charset, null);
    }
    var conversions = new HashMap<String, Conversion>();
    files.forEach(file -> conversions.put(file.path(), Conversion.named(charset)));
    return DUCKDB_ENCODINGS.contains(encoding.get())
        ? unchanged
        : decision(call, files, others, new FileReading("", conversions, Set.of(), List.of()));
  }

  /**
   * A user who settles one doubt keeps the rest of the reading. Any other option gives DuckDB's.
   */
  private static boolean leaveTheLook(CallOptions options) {
    return options.without(NEUTRAL).without(OF_NUMBERS).without(OF_DATES).isEmpty();
  }

  private static Charset charset(String name) throws RejectedException {
    try {
      return Charset.forName(name.replace("latin-", "latin"));
    } catch (IllegalArgumentException e) {
      throw new RejectedException(
          "there is no encoding '"
              + name
              + "'; a name is like 'utf-16', 'cp1252', 'iso-8859-2', 'shift_jis' or 'gbk'");
    }
  }

  private Decision tables(
      FileCall call,
      List<FilePin> files,
      CallOptions options,
      @Nullable Charset charset,
      @Nullable String sheet)
      throws IOException {
    var given =
        new GivenOptions(
            charset,
            sheet,
            !options.only(OF_NUMBERS).isEmpty(),
            !options.only(OF_DATES).isEmpty(),
            options.isOn(ALL_VARCHAR),
            call.hasOption("union_by_name"),
            null);
    FileReading reading =
        CsvReadings.of(
            bytes(files),
            given,
            (path, conversion, more, briefly) -> {
              FilePin pin =
                  files.stream().filter(file -> file.path().equals(path)).findFirst().orElseThrow();
              return sniff(
                  new Question(
                      converted(pin, conversion.orElse(null)),
                      options.without(NEUTRAL).sql() + more,
                      briefly));
            });
    return decision(call, files, options, reading);
  }

  private static Decision decision(
      FileCall call, List<FilePin> files, CallOptions kept, FileReading reading) {
    if (reading.isPlain()) {
      return new Decision(call, files, reading.remarks());
    }
    String function = call.function().equals(FileFormats.XLSX) ? FileFormats.CSV : call.function();
    return new Decision(
        new FileCall(function, call.patterns(), kept.sql() + reading.options()),
        files.stream()
            .filter(file -> !reading.omitted().contains(file.path()))
            .map(file -> converted(file, reading.conversions().get(file.path())))
            .toList(),
        reading.remarks());
  }

  private static FilePin converted(FilePin file, @Nullable Conversion conversion) {
    return conversion == null ? file : new FilePin.Converted(file, conversion);
  }

  private List<FileBytes> bytes(List<FilePin> files) {
    return files.stream()
        .map(file ->
            new FileBytes(
                file.path(), file.bytes(), (offset, length) -> copies.open(file, offset, length)))
        .toList();
  }

  /**
   * Returns a subquery with the columns of a call, if the look has had DuckDB detect them already.
   * Partitions add columns, {@code read_csv} renames some, and a wildcard may mean another file.
   */
  Optional<String> detectedColumns(Decision decision) {
    FilePin file = decision.files.getFirst();
    if (decision.files.size() > 1
        || !decision.call.options().isEmpty()
        || file.path().contains("=")
        || FileFormats.isGlob(file.path())) {
      return Optional.empty();
    }
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    return known(file, "")
        .map(DetectedCsv::columns)
        .filter(columns ->
            columns.stream()
                .allMatch(column ->
                    PLAIN_NAME.matcher(column.name()).matches() && names.add(column.name())))
        .map(columns ->
            columns.stream()
                .map(column ->
                    "CAST(NULL AS " + column.type() + ") AS " + Sql.identifier(column.name()))
                .collect(Collectors.joining(", ", "(SELECT ", ")")));
  }

  /** Returns what DuckDB has detected in a file with these options, if the look has asked it. */
  Optional<DetectedCsv> known(FilePin file, String options) {
    return sniffed.getOrDefault(new Question(file, options, false), Optional.empty());
  }

  /** Returns what DuckDB detects in a CSV file, or empty if it refuses the file. */
  Optional<Sniffed> sniff(FilePin file, String options) throws IOException {
    return sniff(new Question(file, options, false));
  }

  private Optional<Sniffed> sniff(Question question) throws IOException {
    Optional<DetectedCsv> answer =
        sniffed.containsKey(question) ? sniffed.get(question) : ask(question);
    sniffed.put(question, answer);
    return Objects.requireNonNull(answer).map(DetectedCsv::forLook);
  }

  private Optional<DetectedCsv> ask(Question question) throws IOException {
    FilePin file = question.file;
    boolean inPlace = !question.briefly && !file.needsCopy() && !LocalPins.hasGrown(file);
    String path =
        inPlace
            ? file.path()
            : copies.of(file, question.briefly ? Copies.Extent.CSV_START : Copies.Extent.CSV_HEAD);
    Optional<DetectedCsv> found = DetectedCsv.of(connection, path, question.options);
    return inPlace && LocalPins.hasGrown(file) ? ask(question) : found;
  }
}
