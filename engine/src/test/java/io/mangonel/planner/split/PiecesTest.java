package io.mangonel.planner.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.TableSource.TableStatistics;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The pieces of tasks have exactly their rows, in their order. */
class PiecesTest {
  private static final Relation SCAN = new Relation.Scan("t", List.of(), List.of(), List.of());

  private static SourceFile file(int number, long bytes, List<Long> rowGroups) {
    return new SourceFile(new FilePin.Committed(Integer.toString(number), bytes, 1), rowGroups);
  }

  private static TableSource table(String options, int files, IntFunction<SourceFile> file) {
    return new TableSource(
        "t",
        "read_parquet",
        options,
        List.of(new Column("a", "BIGINT")),
        IntStream.range(0, files).mapToObj(file).toList(),
        new TableStatistics(1, new TreeMap<>()));
  }

  private static List<List<FileSlice>> pieces(TableSource table, int tasks, int pieces) {
    return EvenRuns.inPieces(
        table, SCAN, JoinedKeys.none(), ScanSplits.divided(table, tasks), pieces);
  }

  /** A file whose rows are not known counts as one. */
  private static List<String> rows(TableSource table, List<List<FileSlice>> tasks) {
    List<String> rows = new ArrayList<>();
    for (FileSlice slice : tasks.stream().flatMap(List::stream).toList()) {
      long all =
          table.files().get(Integer.parseInt(slice.path())).rowGroups().stream()
              .reduce(0L, Long::sum);
      RowRange range =
          Objects.requireNonNullElse(slice.range(), new RowRange(0, Math.max(0, all - 1)));
      for (long row = range.first(); row <= range.last(); row++) {
        rows.add(slice.path() + ":" + row);
      }
    }
    return rows;
  }

  @Test
  void noRowIsLostOrMoved() {
    var random = new Random(1);
    int cut = 0;
    for (int run = 0; run < 1_000; run++) {
      TableSource table =
          table(
              "",
              1 + random.nextInt(1 << random.nextInt(7)),
              number ->
                  file(
                      number,
                      random.nextInt(1 << random.nextInt(12)),
                      random.longs(random.nextInt(40), 0, 4).boxed().toList()));
      int tasks = 2 + random.nextInt(4);
      List<List<FileSlice>> pieces = pieces(table, tasks, random.nextBoolean() ? 8 : 64);
      assertThat(rows(table, pieces)).isEqualTo(rows(table, ScanSplits.divided(table, tasks)));
      cut += pieces.size() > tasks ? 1 : 0;
    }
    assertThat(cut).isGreaterThan(300);
  }

  @Test
  void filesOfAboutAPieceStayWhole() {
    TableSource table =
        table("", 16, i -> file(i, 1_000 + 9 * (i % 5), Collections.nCopies(200, 9L)));
    assertThat(pieces(table, 2, 8))
        .isEqualTo(
            table.files().stream().map(file -> List.of(new FileSlice(file.path(), null))).toList());
  }

  @Test
  void aFileThatCannotBeCutDoesNotWaitBehindSmallOnes() {
    assertThat(pieces(table("", 17, i -> file(i, i == 16 ? 160 : 10, List.of())), 2, 8)).hasSize(2);
  }

  @Test
  void filesWithDifferentColumnsStayTogether() {
    assertThat(
            pieces(table(", union_by_name = true", 16, i -> file(i, 10, List.of())), 2, 8)
                .getFirst())
        .hasSize(16);
  }
}
