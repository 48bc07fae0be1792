package io.mangonel.planner.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.TableSource.TableStatistics;
import io.mangonel.planner.cost.UnlikeColumns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.TableRead;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ScannedRowsTest {
  private static final long ROWS = 1_000_000;
  private static final DataType BIGINT = new DataType.Simple("BIGINT");
  private static final FilePin LOCAL = new FilePin.Fixed("/a", 1_000, 0);
  private static final FilePin OBJECT = new FilePin.Remote("s3://bucket/a", 1_000, "1", 0);

  private final Relation scan = new Relation.Scan("t", List.of("k"), List.of(BIGINT), List.of());
  private final ScannedRows first = new ScannedRows(new Relation.Limit(scan, "10", "5"));

  @Test
  void aLimitEndsTheScanUnlessTheFileIsFetchedWhole() {
    assertThat(first.of(table("read_csv", LOCAL, null))).isEqualTo(15);
    assertThat(first.of(table("read_parquet", OBJECT, null))).isEqualTo(15);
    assertThat(first.of(table("read_csv", OBJECT, null))).isEqualTo(ROWS);
  }

  @Test
  void onlyLocalParquetIsCountedWithoutItsRows() {
    var count =
        new AggregateCall(
            "count_star", List.of(), List.of(), false, null, List.of(), false, BIGINT);
    var counted =
        new ScannedRows(
            new Relation.Aggregate(
                scan, List.of(), List.of(List.of()), List.of(count), List.of(), List.of(BIGINT)));

    assertThat(counted.of(table("read_parquet", LOCAL, null))).isZero();
    assertThat(counted.of(table("read_parquet", OBJECT, null))).isEqualTo(ROWS);
    assertThat(counted.of(table("read_csv", LOCAL, null))).isEqualTo(ROWS);
  }

  @Test
  void aTableWithDeletesCountsWhole() {
    var deletes = new TableRead.Rules(Map.of(), "", List.of(), null, new TableRead.KeyScope(1, 0));

    assertThat(first.of(table("read_parquet", LOCAL, read(TableRead.Rules.NONE)))).isEqualTo(15);
    assertThat(first.of(table("read_parquet", LOCAL, read(deletes)))).isEqualTo(ROWS);
  }

  private static TableRead read(TableRead.Rules rules) {
    return new TableRead(
        "t", "1", List.of(), Map.of(LOCAL.path(), rules), List.of(), List.of(), null, null);
  }

  private static TableSource table(String function, FilePin file, @Nullable TableRead read) {
    return new TableSource(
        "t",
        function,
        "",
        List.of(new StageInput.Column("k", "BIGINT")),
        List.of(new SourceFile(file, List.of(ROWS))),
        new TableStatistics(ROWS, new TreeMap<>()),
        UnlikeColumns.NONE,
        Set.of(),
        read,
        List.of());
  }
}
