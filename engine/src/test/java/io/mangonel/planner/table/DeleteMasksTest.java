package io.mangonel.planner.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.table.TableCache.Deleted;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.roaringbitmap.RoaringBitmap;

/** Masks stay small, and mark exactly the deleted rows on both sides of their borders. */
class DeleteMasksTest {
  private static final Deleted LARGE =
      new Deleted(
          RoaringBitmap.bitmapOf(0, 999_999, 1_000_000, 1_000_004, 1_000_005, 3_000_010),
          3_000_011);

  @TempDir Path directory;

  @Test
  void largeAndSmallFilesShareACall() throws SQLException {
    var small = new Deleted(RoaringBitmap.bitmapOf(0, 12), 13);
    check(List.of(small, LARGE, small, new Deleted(RoaringBitmap.bitmapOf(3), 5), LARGE), null);
  }

  @Test
  void aRangeOfRowsHasMasksOfItsOwn() throws SQLException {
    check(List.of(LARGE), new RowRange(5, RowRange.NO_END));
    check(List.of(LARGE), new RowRange(999_999, 1_000_004));
  }

  private void check(List<Deleted> files, @Nullable RowRange rows) throws SQLException {
    RowRange read = rows == null ? new RowRange(0, RowRange.NO_END) : rows;
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      List<String> paths = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      for (Deleted file : files) {
        file.positions().stream()
            .filter(row -> row >= read.first() && row <= read.last())
            .forEach(row -> expected.add(List.of(paths.size(), row).toString()));
        paths.add(Sql.literal(directory + "/" + paths.size() + ".parquet"));
        duckDb.execute("COPY (SELECT true FROM range(" + file.rows() + ")) TO " + paths.getLast());
      }
      var masks = new DeleteMasks();
      String query =
          """
          SELECT file_index, file_row_number FROM (
            SELECT file_index, file_row_number, %s AS gone FROM read_parquet(%s)
            WHERE file_row_number BETWEEN %s AND %s) WHERE gone = 1\
          """
              .formatted(masks.isDeleted(files, rows), paths, read.first(), read.last());
      duckDb.setBits(masks.variables());
      assertThat(duckDb.rows(query)).map(Object::toString).isEqualTo(expected);
      assertThat(masks.variables().values()).allMatch(mask -> mask.get().length <= 128 << 10);
    }
  }
}
