package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.TypeText;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.LeadingFiles;
import io.mangonel.planner.stage.ScanDemand;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.TextDivision;
import io.mangonel.planner.table.TableCache;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Makes a decoded table of CSV or JSON files. It reads them as tasks do, also through pipes and
 * copies.
 */
record TextDecoder(DuckDbEngine engine, DecodedWriter writer, TextDemand.Order order) {
  /** Files that need leading ones share a call, which sniffs those. Any other part has its own. */
  private static final int LED_FILES_MAX = 100;

  /** More copies at once would displace those that tasks need. */
  private static final long COPIED_BYTES_MAX = 256L << 20;

  /**
   * Returns how many threads DuckDB must believe to have. With more than two CSV files for each,
   * version 2.0.0.1 drops the rows behind an unclosed quote, which a task might refuse.
   */
  static int pretendedThreads(TextDemand.Order order) {
    return order.share().reading().files().isEmpty()
        ? 1
        : Math.ceilDiv(LED_FILES_MAX + LeadingFiles.CSV_FILES, 2);
  }

  /** Returns whether a table can have a column. */
  static boolean takes(Column column) {
    return !column.name().equalsIgnoreCase(LeadingFiles.INDEX)
        && keeps(TypeText.parse(column.type()));
  }

  /** Returns whether a table can have a part. */
  static boolean takes(Scan scan, TextPart part) {
    return part.isSettled()
        && (isPiped(scan, part) || !part.file().needsCopy() || part.bytes() <= COPIED_BYTES_MAX);
  }

  /** DuckDB keeps all JSON of a pipe in memory. */
  private static boolean isPiped(Scan scan, TextPart part) {
    return part.division() != null || scan.function().equals(FileFormats.CSV);
  }

  private static boolean keeps(DataType type) {
    return switch (type) {
      case DataType.ListOf(var element) -> keeps(element);
      case DataType.MapOf(var key, var value) -> key.sql().equals("VARCHAR") && keeps(value);
      case DataType.Struct(var fields) ->
          !fields.isEmpty() && fields.stream().allMatch(field -> keeps(field.type()));
      default ->
          DecodedWriter.isPlain(type.sql()) || Set.of("JSON", "HUGEINT").contains(type.sql());
    };
  }

  /** Returns empty if a needed column cannot be decoded. */
  Optional<DecodedTable.Content> write() throws IOException, SQLException {
    List<Column> columns = new ArrayList<>(order.columns());
    List<TextPart> parts = order.parts();
    try (var _ = order.reader().copies().stores().using(order.reader().keys())) {
      List<TextPart> largest =
          List.of(Collections.max(parts, Comparator.comparingLong(TextPart::bytes)));
      if (order.takesUnread()) {
        read(
            scanOf(largest, columns, this::withoutSpecimen),
            (scan, places) -> columns.addAll(unread(TaskSql.onlyCall(scan, places))));
      }
      read(
          scanOf(largest, columns, UnaryOperator.identity()),
          (scan, places) ->
              writer.create(
                  Stream.concat(columns.stream(), Stream.of(TextIndex.COLUMN)).toList(),
                  writer.variedTexts(columns, TaskSql.onlyCall(scan, places))));
      // Within one transaction, DuckDB writes each row group as soon as small inserts fill it.
      writer.execute("BEGIN");
      int first = 0;
      while (first < parts.size()) {
        int end = endOfCall(first);
        insert(parts.subList(first, end), first, columns);
        first = end;
      }
      writer.execute("COMMIT");
    }
    Set<Column> exact = Set.copyOf(writer.finish(columns));
    return exact.containsAll(order.share().scan().columns())
        ? Optional.of(
            new DecodedTable.Content(
                exact, writer.rows(), 0, TextIndex.of(order.share().reading(), parts)))
        : Optional.empty();
  }

  /**
   * A plan names only the keys that its stage reads, so DuckDB detects the others. Where the
   * planner has found another type, the column serves no task.
   */
  private String withoutSpecimen(String options) {
    return LeadingFiles.of(order.share().scan().function(), options)
        .filter(LeadingFiles::isSpecimen)
        .map(LeadingFiles::options)
        .orElse(options);
  }

  /** Returns the further columns that are decoded. */
  private List<Column> unread(String call) throws SQLException {
    List<Column> all = writer.describe("*", call);
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    taken.addAll(order.read());
    taken.add(LeadingFiles.ADDED_COLUMN);
    return all.size() > DecodedWriter.ALL_COLUMNS_MAX
        ? List.of()
        : all.stream().filter(column -> takes(column) && !taken.contains(column.name())).toList();
  }

  /** Returns the number behind the last part that shares a call with this one. */
  private int endOfCall(int first) {
    List<TextPart> parts = order.parts();
    boolean shares =
        order.share().scan().leading().isPresent() && parts.get(first).division() == null;
    int endMax = Math.min(parts.size(), first + (shares ? LED_FILES_MAX : 1));
    int end = first + 1;
    while (end < endMax
        && parts.get(end).division() == null
        && TextPart.bytesOf(parts.subList(first, end + 1)) <= COPIED_BYTES_MAX) {
      end++;
    }
    return end;
  }

  private void insert(List<TextPart> parts, int first, List<Column> columns)
      throws IOException, SQLException {
    read(
        scanOf(parts, columns, UnaryOperator.identity()),
        (scan, places) -> {
          String place =
              parts.size() == 1
                  ? "0"
                  : scan.leading()
                      .orElseThrow()
                      .placeOfFile(
                          scan.sniffed().size(),
                          parts.stream().map(TextPart::file).map(places::path).toList());
          writer.insert(
              "%s, %s + coalesce(%s, error('a row is of no file'))"
                  .formatted(TaskSql.values(scan, false, places), first, place),
              TaskSql.onlyCall(scan, places));
        });
  }

  @FunctionalInterface
  private interface Statements {
    void run(Scan scan, FilePlaces places) throws SQLException;
  }

  /** Runs statements over some parts, and fails unless they have got exactly the pinned bytes. */
  private void read(Scan scan, Statements statements) throws IOException, SQLException {

    var stage =
        new StagePlan(0, 1, List.of(), "", List.of(scan), new StageOutput.Result(), true, 0);
    TaskStop stop = writer.stop();
    try (var inputs = new PinnedInputs(stage, 0, order.reader().copies(), new TableCache())) {
      FilePlaces places;
      stop.waits();
      try {
        places = inputs.place(engine, stop, UnaryOperator.identity());
      } finally {
        stop.waited();
      }
      statements.run(scan, places);
      Optional<Failure> failure =
          stop.reason().or(inputs::changed).or(() -> inputs.cutOff(0, stop));
      if (failure.isPresent()) {
        throw new IOException(failure.get().message());
      }
    }
  }

  private Scan scanOf(List<TextPart> parts, List<Column> columns, UnaryOperator<String> options) {
    TextDivision division = parts.getFirst().division();
    Scan scan = order.share().scan();
    List<FilePin> sniffed = order.share().reading().files();
    return new Scan(
        scan.name(),
        scan.function(),
        options.apply(scan.options()),
        columns,
        List.of(parts.stream().map(TextPart::slice).toList()),
        Stream.concat(
                sniffed.stream(),
                parts.stream().map(TextPart::file).filter(file -> !sniffed.contains(file)))
            .toList(),
        null,
        new ScanDemand(List.of(), ScanDemand.UNFILTERED, false, isPiped(scan, parts.getFirst())),
        null,
        division == null
            ? null
            : new TextDivision(
                options.apply(division.options()), division.syntax(), division.blockBytes()));
  }
}
