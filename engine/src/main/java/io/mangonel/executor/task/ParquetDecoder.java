package io.mangonel.executor.task;

import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.ParquetCall;
import io.mangonel.planner.stage.StageInput.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Makes a decoded table of Parquet files. */
record ParquetDecoder(DecodedWriter writer, DecodingDemand.Order order) {
  /** Of larger files, varied texts are decoded only once tasks have read them. */
  private static final long ALL_TEXTS_BYTES_MAX = 16L << 20;

  /** Returns empty if a needed column cannot be decoded. */
  Optional<DecodedTable.Content> write() throws SQLException {
    List<Column> all = writer.describe("*", call());
    List<Column> columns = candidates(all);
    if (!hasNeeded(columns)) {
      return Optional.empty();
    }
    try {
      columns = copy(columns);
    } catch (SQLException failed) {
      List<Column> readable = readable(columns);
      if (readable.size() == columns.size() || !hasNeeded(readable)) {
        throw failed;
      }
      columns = copy(readable);
    }
    columns = writer.finish(columns);
    return hasNeeded(columns)
        ? Optional.of(
            new DecodedTable.Content(
                Set.copyOf(columns), writer.rows(), order.key().bytes() / all.size(), null))
        : Optional.empty();
  }

  private String call() {
    return order.key().call();
  }

  private boolean hasNeeded(List<Column> columns) {
    return !columns.isEmpty()
        && columns.stream().filter(column -> order.needed().contains(column.name())).count()
            == order.needed().size();
  }

  private List<Column> candidates(List<Column> all) {
    if (all.stream()
        .anyMatch(
            column -> ParquetCall.POSITIONS.stream().anyMatch(column.name()::equalsIgnoreCase))) {
      return List.of();
    }
    // The copy of an object has only the chunks that tasks have fetched.
    boolean takesUnread =
        all.size() <= DecodedWriter.ALL_COLUMNS_MAX
            && order.key().files().stream().noneMatch(FilePin::needsCopy);
    return all.stream()
        .filter(column -> takesUnread || order.read().contains(column.name()))
        .filter(column -> DecodedWriter.isPlain(column.type()))
        .toList();
  }

  /** Returns the columns that it has copied. */
  private List<Column> copy(List<Column> candidates) throws SQLException {
    Set<Column> varied = writer.variedTexts(candidates, call());
    List<Column> columns =
        candidates.stream()
            .filter(column ->
                !varied.contains(column)
                    || order.read().contains(column.name())
                    || order.key().bytes() <= ALL_TEXTS_BYTES_MAX)
            .toList();
    List<Column> stored = new ArrayList<>(columns);
    stored.addAll(writer.describe(String.join(", ", ParquetCall.POSITIONS), call()));
    writer.create(stored, varied);
    writer.insert(DecodedWriter.list(stored, DecodedWriter::name), call());
    return columns;
  }

  /**
   * A column may have a hole, be damaged, or be missing from a file. They are tried in halves,
   * because each try reads the footers of all.
   */
  private List<Column> readable(List<Column> columns) {
    if (areReadable(columns)) {
      return columns;
    }
    int half = columns.size() / 2;
    return half == 0
        ? List.of()
        : Stream.of(columns.subList(0, half), columns.subList(half, columns.size()))
            .flatMap(some -> readable(some).stream())
            .toList();
  }

  private boolean areReadable(List<Column> columns) {
    try {
      var _ =
          writer.matching(
              columns, each -> "max(hash(" + DecodedWriter.name(each) + ")) > 0", call());
      return true;
    } catch (SQLException unreadable) {
      return false;
    }
  }
}
