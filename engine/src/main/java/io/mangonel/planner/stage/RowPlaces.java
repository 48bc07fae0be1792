package io.mangonel.planner.stage;

import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.Column;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Two further columns of a Parquet scan, which tell where each row is stored. Only the query of
 * {@link DynamicFilters.Matches} reads them.
 */
public final class RowPlaces {
  /** The path of the row's file, as the plan has it. */
  private static final Column FILE = new Column("file of the row", "VARCHAR");

  /** The row's number in that file. */
  private static final Column ROW = new Column("number of the row", "BIGINT");

  public static final List<Column> COLUMNS = List.of(FILE, ROW);

  /** DuckDB's hidden column with the path at which it reads a file. */
  public static final String PATH = "filename";

  /** A stored column with one of these names would be taken for a part of the place. */
  public static final List<String> NAMES =
      List.of(FILE.name(), ROW.name(), PATH, LeadingFiles.INDEX, PositionFilters.ROW_NUMBER);

  private RowPlaces() {}

  /**
   * Returns what a select list adds for a call of these files. DuckDB numbers only the files that
   * conditions on their paths leave, so the call must have no such columns, or be decoded.
   */
  public static String byIndex(List<FilePin> files) {
    String paths =
        files.stream().map(file -> Sql.literal(file.path())).collect(Collectors.joining(", "));
    return selected(
        "system.main.list_extract([%s], %s + 1)".formatted(paths, PositionFilters.FILE_NUMBER));
  }

  /** Returns the same for any call of {@code read_parquet}. */
  static String byPath(FilePlaces places) {
    return selected(places.originalName(PATH));
  }

  private static String selected(String file) {
    return ", %s AS %s, %s AS %s"
        .formatted(
            file,
            Sql.identifier(FILE.name()),
            PositionFilters.ROW_NUMBER,
            Sql.identifier(ROW.name()));
  }
}
