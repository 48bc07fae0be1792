package io.mangonel.planner.split;

import static io.mangonel.planner.ir.Types.BIGINT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.TableSource.TableStatistics;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.ValueSpan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DealtScansTest {
  /** No sample shows that the key is clustered: paths or manifests give its values. */
  @Test
  void aJoinWithFewRowsDealsOutFilesWhoseListedValuesAreApart() {
    assertThat(ofTwoTasks(file -> ValueSpan.of(file, file)).orElseThrow().getFirst())
        .extracting(FileSlice::path)
        .containsExactly("f0", "f2", "f4", "f6");
    assertThat(ofTwoTasks(file -> ValueSpan.of(file, 100))).isEmpty();
  }

  private static Optional<List<List<FileSlice>>> ofTwoTasks(IntFunction<ValueSpan> keys) {
    List<SourceFile> files =
        IntStream.range(0, 8)
            .mapToObj(i ->
                new SourceFile(new FilePin.Fixed("f" + i, 1_000, 0), List.of(10L))
                    .withListed(Map.of("k", keys.apply(i))))
            .toList();
    var table =
        new TableSource(
            "facts",
            "read_parquet",
            "",
            List.of(new Column("k", "BIGINT")),
            files,
            new TableStatistics(80, new TreeMap<>()));
    var key = new Expression.Column(0, BIGINT);
    List<DataType> types = List.of(BIGINT);
    var join =
        new Relation.Join(
            new Relation.Scan("facts", List.of("k"), types, List.of()),
            new Relation.Scan("picks", List.of("k"), types, List.of()),
            JoinType.SEMI,
            List.of(new JoinCondition(ComparisonOperator.EQUAL, key, key)),
            0,
            null,
            types);
    return new DealtScans(table, JoinedKeys.none(), _ -> 2).in(join, 2);
  }
}
