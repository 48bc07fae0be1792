package io.mangonel.planner.table;

import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.ParquetCall;
import io.mangonel.planner.stage.PositionFilters;
import io.mangonel.planner.stage.RowHints;
import io.mangonel.planner.stage.RowPlaces;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.table.TableCache.Deleted;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the queries that read data files as rows of their tables. */
public final class TableSql {

  /**
   * What is read of an opened file.
   *
   * @param rows null for all
   * @param condition on the table's columns; empty for none
   */
  public record Piece(FilePin file, StageInput.@Nullable RowRange rows, String condition) {}

  /**
   * @param ranges how many pieces with a range there are up to its own, which keep their places
   */
  private record Branch(
      Object kind, StageInput.@Nullable RowRange rows, String condition, long mask, int ranges) {}

  private record Outputs(List<TableField> fields, boolean placed) {
    List<StageInput.Column> columns() {
      return Lists.concat(
          fields.stream().map(TableField::column).toList(), placed ? RowPlaces.COLUMNS : List.of());
    }
  }

  private record Call(String select, long overlookedRows) {}

  private final TableFiles files;
  private final Function<ParquetCall, ParquetCall.Source> sources;
  private final boolean hinted;
  private final DeleteMasks masks = new DeleteMasks();

  public TableSql(TableFiles files) {
    this(files, ParquetCall::itself, false);
  }

  /**
   * @param sources gives what is read for a call of {@code read_parquet}
   * @param hinted whether the queries get {@link RowHints}
   */
  public TableSql(
      TableFiles files, Function<ParquetCall, ParquetCall.Source> sources, boolean hinted) {
    this.files = files;
    this.sources = sources;
    this.hinted = hinted;
  }

  /** Returns the bits that the queries need, by the names of their variables. */
  public Map<String, Supplier<byte[]>> masks() {
    return masks.variables();
  }

  /** Returns the query for some columns of the rows that are not deleted. */
  public String select(TableRead table, List<TableField> fields, List<Piece> pieces)
      throws IOException, SQLException {
    return select(table, fields, false, pieces);
  }

  /**
   * Returns the same query, which may have further columns.
   *
   * @param placed whether {@link RowPlaces} follow the fields
   */
  public String select(TableRead table, List<TableField> fields, boolean placed, List<Piece> pieces)
      throws IOException, SQLException {
    return select(
        table,
        new Outputs(fields, placed),
        pieces,
        new DeletedRows(files, table).of(pieces.stream().map(Piece::file).toList()));
  }

  /** Returns a query that includes deleted rows, which is enough for estimates. */
  public String sample(TableRead table, List<TableField> fields, List<Piece> pieces) {
    return select(table, new Outputs(fields, false), pieces, Map.of());
  }

  private String select(
      TableRead table, Outputs outputs, List<Piece> pieces, Map<FilePin, Deleted> deleted) {
    if (pieces.isEmpty()) {
      return empty(outputs.fields);
    }
    Map<Branch, List<FilePin>> branches = new LinkedHashMap<>();
    long masked = 0;
    int ranges = 0;
    for (Piece piece : pieces) {
      Deleted rows = deleted.get(piece.file);
      masked += rows == null ? 0 : rows.rows();
      ranges += piece.rows == null ? 0 : 1;
      branches
          .computeIfAbsent(
              new Branch(
                  files.kind(table, piece.file),
                  piece.rows,
                  piece.condition,
                  rows == null ? -1 : masked / DeleteMasks.CALL_ROWS,
                  ranges),
              _ -> new ArrayList<>())
          .add(piece.file);
    }
    List<Call> calls = new ArrayList<>();
    branches.forEach((branch, alike) ->
        TableFiles.calls(alike)
            .forEach(call -> calls.add(call(table, outputs, branch, call, deleted))));
    return RowHints.ahead(
        calls.stream().map(Call::select).collect(Collectors.joining("\n  UNION ALL ")),
        hinted ? calls.stream().mapToLong(Call::overlookedRows).sum() : 0,
        outputs.columns());
  }

  private Call call(
      TableRead table,
      Outputs outputs,
      Branch branch,
      List<FilePin> alike,
      Map<FilePin, Deleted> deleted) {
    List<TableField> fields = outputs.fields;
    FieldMapping mapping = files.mapping(table, alike);
    mapping.requireIdentified(table.fields(), mapping.layout());
    var call = new ParquetCall(files.from(alike), alike, mapping.aliases(fields));
    String rows = sources.apply(call).sql();
    long overlooked = rows.equals(call.sql()) ? RowHints.overlooked(alike, files::rows) : 0;
    if (branch.rows != null) {
      rows += PositionFilters.where(branch.rows);
    }
    if (branch.mask >= 0) {
      List<Deleted> ofFiles =
          alike.stream().map(file -> Objects.requireNonNull(deleted.get(file))).toList();
      rows = masked(masks.isDeleted(ofFiles, branch.rows), rows, outputs.placed);
    }
    // The table's names are given outside, where they cannot be taken for the file's columns.
    String select =
        "FROM (SELECT %s FROM %s) AS r(%s)%s"
            .formatted(
                fields.stream().map(mapping::column).collect(Collectors.joining(", "))
                    + (outputs.placed ? RowPlaces.byIndex(alike) : ""),
                rows,
                outputs.columns().stream()
                    .map(column -> Sql.identifier(column.name()))
                    .collect(Collectors.joining(", ")),
                branch.condition.isEmpty() ? "" : " WHERE " + branch.condition);
    return new Call(select, overlooked);
  }

  /** Returns a query with these columns and no rows. */
  public static String empty(List<TableField> fields) {
    return fields.stream()
        .map(field -> "CAST(NULL AS " + field.typeSql() + ") AS " + Sql.identifier(field.name()))
        .collect(Collectors.joining(", ", "SELECT ", " WHERE false"));
  }

  /**
   * DuckDB's profiler prints every bit of a mask that stands in a filter, which takes as long as
   * the scan. Being volatile, {@code isDeleted} stays in a projection, of which only the alias is
   * printed. The volatile barrier keeps the statement's conditions that can fail above the filter,
   * away from deleted rows.
   */
  private static String masked(String isDeleted, String rows, boolean placed) {
    return """
    (SELECT *, coalesce(gone, system.main.error('no mask')) AS barrier
    FROM (SELECT *, file_index%s, %s AS gone FROM %s)
    WHERE gone = 0)\
    """
        .formatted(placed ? ", " + PositionFilters.ROW_NUMBER : "", isDeleted, rows);
  }
}
