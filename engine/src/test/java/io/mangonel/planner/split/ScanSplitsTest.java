package io.mangonel.planner.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.input.RowSyntax;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.TableSource.TableStatistics;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.TextDivision;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScanSplitsTest {
  @Test
  void theTasksOfOneTextFileHaveAllItsBytesInOrder() {
    var division = new TextDivision("", RowSyntax.JSON_LINES, 100);
    for (int tasks : new int[] {2, 3, 16, 32}) {
      for (long bytes = 800; bytes < 20_000; bytes += 37) {
        var file =
            new TableSource.SourceFile(new FilePin.Fixed("/a", bytes, 0), List.of())
                .divided(division);
        var table =
            new TableSource(
                "a",
                "read_json",
                "",
                List.of(),
                List.of(file),
                new TableSource.TableStatistics(1, new TreeMap<>()));
        long next = 0;
        for (var slice : ScanSplits.divided(table, tasks).stream().flatMap(List::stream).toList()) {
          var range = Objects.requireNonNull(slice.range());
          assertThat(range.first()).isEqualTo(next);
          next += range.length();
        }
        assertThat(next).isEqualTo(bytes);
      }
    }
  }

  @Test
  void balancesWholeFilesByBytes() {
    TableSource source =
        source("", file("a", 100), file("c", 60), file("b", 10), file("d", 50), file("e", 5));
    assertThat(ScanSplits.divided(source, 2))
        .containsExactly(
            List.of(whole("a"), whole("b"), whole("e")), List.of(whole("c"), whole("d")));
  }

  @Test
  void keepsTheOrderOfFilesThatAreAboutEqual() {
    TableSource source = source("", file("a", 102), file("b", 101), file("c", 100), file("d", 99));
    assertThat(ScanSplits.divided(source, 2))
        .containsExactly(List.of(whole("a"), whole("b")), List.of(whole("c"), whole("d")));
  }

  @Test
  void cutsABigFileAtRowGroups() {
    TableSource source = source("", file("big", 1000, 10L, 10L, 10L, 5L), file("small", 10, 3L));
    assertThat(ScanSplits.divided(source, 2))
        .containsExactly(
            List.of(range("big", 0, 19)), List.of(range("big", 20, 34), whole("small")));
  }

  @Test
  void keepsTheOrderOfTheFilesWhereItIsSeen() {
    TableSource source =
        source(
            "", file("a", 10), file("big", 1000, 10L, 10L, 10L, 5L), file("c", 20), file("d", 9));
    assertThat(ScanSplits.inOrder(source, 2))
        .containsExactly(
            List.of(whole("a"), range("big", 0, 19)),
            List.of(range("big", 20, 34), whole("c"), whole("d")));
    assertThat(ScanSplits.inOrder(source("", file("a", 0), file("b", 0)), 2))
        .containsExactly(List.of(whole("a"), whole("b")), List.of());
  }

  /** DuckDB parses the file's footer again for each range. */
  @Test
  void aTaskReadsItsPartOfAFewLargeFilesInFewRanges() {
    Long[] groups = Collections.nCopies(123, 122_880L).toArray(Long[]::new);
    groups[122] = 9_000L;
    TableSource source =
        source(
            "",
            IntStream.range(0, 4)
                .mapToObj(number -> file("f" + number, 553_000_000 + 90_000L * number, groups))
                .toArray(SourceFile[]::new));
    for (int tasks = 5; tasks <= 64; tasks++) {
      for (var splits :
          List.of(ScanSplits.inOrder(source, tasks), ScanSplits.divided(source, tasks))) {
        assertThat(splits).allSatisfy(slices -> assertThat(slices).isNotEmpty());
        assertThat(splits.stream().mapToInt(List::size).sum())
            .as("ranges of %s tasks", tasks)
            .isLessThanOrEqualTo(tasks + 3);
      }
    }
  }

  @Test
  void everyRowIsInExactlyOneTask() {
    for (int tasks = 1; tasks <= 7; tasks++) {
      TableSource source = source("", file("x", 900, 7L, 1L, 1L, 30L, 2L, 2L), file("y", 1, 4L));
      boolean[] seen = new boolean[43];
      for (List<FileSlice> slices : ScanSplits.divided(source, tasks)) {
        for (FileSlice slice : slices) {
          if (slice.path().equals("x")) {
            RowRange range = slice.range() == null ? new RowRange(0, 42) : slice.range();
            for (long row = range.first(); row <= range.last(); row++) {
              assertThat(seen[(int) row]).as("row %s twice", row).isFalse();
              seen[(int) row] = true;
            }
          }
        }
      }
      assertThat(seen).doesNotContain(false);
    }
  }

  @Test
  void growingPartsKeepTheOrderOfTheRows() {
    var random = new Random(17);
    for (int run = 0; run < 200; run++) {
      List<SourceFile> files = new ArrayList<>();
      long rows = 0;
      for (int i = 0; i <= random.nextInt(5); i++) {
        Long[] groups = new Long[random.nextInt(60)];
        for (int group = 0; group < groups.length; group++) {
          groups[group] = (long) random.nextInt(3) * random.nextInt(50_000);
          rows += groups[group];
        }
        files.add(file("f" + i, random.nextLong(3L << 30), groups));
      }
      TableSource table = source("", files.toArray(SourceFile[]::new));
      List<List<FileSlice>> parts = growing(table, Integer.MAX_VALUE);
      int partsMax = 2 + random.nextInt(9);
      List<List<FileSlice>> fewer = growing(table, partsMax);
      assertThat(rowsInOrder(files, fewer)).as("run %s", run).isEqualTo(rows);
      assertThat(fewer)
          .as("run %s", run)
          .hasSizeLessThanOrEqualTo(partsMax)
          .first()
          .isEqualTo(parts.getFirst());
      assertThat(rowsInOrder(files, parts)).as("run %s", run).isEqualTo(rows);
      assertThat(parts).as("run %s", run).hasSizeLessThan(150);
    }
  }

  @Test
  void evenRunsKeepEachRowOnceAndInOrder() {
    var random = new Random(23);
    int taken = 0;
    for (int run = 0; run < 300; run++) {
      List<SourceFile> files = new ArrayList<>();
      long rows = 0;
      for (int i = 0; i <= random.nextInt(6); i++) {
        Long[] groups = new Long[random.nextInt(12)];
        for (int group = 0; group < groups.length; group++) {
          groups[group] = (long) random.nextInt(3) * random.nextInt(50_000);
          rows += groups[group];
        }
        files.add(file("f" + i, random.nextLong(1L << 30), groups));
      }
      TableSource table = source("", files.toArray(SourceFile[]::new));
      var usual = ScanSplits.divided(table, 2 + random.nextInt(6));
      var scan = new Relation.Scan("t", List.of(), List.of(), List.of());
      var runs = EvenRuns.orUsual(table, scan, JoinedKeys.none(), usual);
      if (!runs.equals(usual)) {
        taken++;
        assertThat(runs).as("run %s", run).hasSameSizeAs(usual);
        assertThat(rowsInOrder(files, runs)).as("run %s", run).isEqualTo(rows);
      }
    }
    assertThat(taken).isPositive();
  }

  /** The filter keeps the last ten of 900 files, of which one column in fifty is read. */
  @Test
  void noRunOpensAllFilesThatAFilterSkips() {
    List<SourceFile> files = new ArrayList<>();
    for (long i = 0; i < 900; i++) {
      var keys = new TreeMap<>(Map.of("c0", List.of(new TableSource.KeyBounds(i, i, 0))));
      files.add(new SourceFile(new FilePin.Fixed("f" + i, 100 << 20, 0), List.of(1_000L), keys));
    }
    var columns = IntStream.range(0, 50).mapToObj(i -> new Column("c" + i, "BIGINT")).toList();
    var table =
        new TableSource(
            "t", "read_parquet", "", columns, files, new TableStatistics(1, new TreeMap<>()));
    var type = new DataType.Simple("BIGINT");
    var late =
        new Expression.Comparison(
            Expression.ComparisonOperator.GREATER_OR_EQUAL,
            new Expression.Column(0, type),
            new Expression.Constant("890", type),
            new DataType.Simple("BOOLEAN"));
    var scan = new Relation.Scan("t", List.of("c0"), List.of(type), List.of(late));
    assertThat(EvenRuns.orUsual(table, scan, JoinedKeys.none(), ScanSplits.inOrder(table, 16)))
        .allSatisfy(run -> assertThat(run).hasSizeLessThan(100))
        .filteredOn(run -> run.stream().anyMatch(slice -> slice.path().matches("f89.")))
        .hasSizeGreaterThan(3);
  }

  /** Checks that each part goes on where the one before it ended; counts the rows. */
  private static long rowsInOrder(List<SourceFile> files, List<List<FileSlice>> parts) {
    Deque<SourceFile> left = new ArrayDeque<>(files);
    long next = 0;
    long rows = 0;
    for (FileSlice slice : parts.stream().flatMap(List::stream).toList()) {
      SourceFile file = left.element();
      long all = file.rowGroups().stream().mapToLong(Long::longValue).sum();
      assertThat(slice.path()).isEqualTo(file.path());
      RowRange range = slice.range() == null ? new RowRange(0, all - 1) : slice.range();
      assertThat(range.first()).isEqualTo(next);
      rows += range.last() + 1 - range.first();
      next = range.last() + 1;
      if (next == all) {
        left.remove();
        next = 0;
      }
    }
    assertThat(left).isEmpty();
    return rows;
  }

  @Test
  void theFirstPartsAreSmall() {
    Long[] groups = Collections.nCopies(120, 100_000L).toArray(Long[]::new);
    List<List<FileSlice>> parts =
        growing(source("", file("big", 480L << 20, groups)), Integer.MAX_VALUE);
    assertThat(parts.subList(0, 4))
        .containsExactly(
            List.of(range("big", 0, 99_999)),
            List.of(range("big", 100_000, 199_999)),
            List.of(range("big", 200_000, 399_999)),
            List.of(range("big", 400_000, 599_999)));
    assertThat(parts).hasSizeBetween(10, 20);
  }

  @Test
  void keepsFilesOfDifferentColumnsTogether() {
    TableSource source = source(", union_by_name = true", file("a", 100, 5L, 5L), file("b", 100));
    assertThat(ScanSplits.parts(source)).isEqualTo(1);
    assertThat(ScanSplits.divided(source, 3))
        .containsExactly(List.of(whole("a"), whole("b")), List.of(), List.of());
  }

  private static TableSource source(String options, SourceFile... files) {
    return new TableSource(
        "t",
        "read_parquet",
        options,
        List.of(new Column("a", "INTEGER")),
        List.of(files),
        new TableStatistics(1, new TreeMap<>()));
  }

  private static SourceFile file(String path, long bytes, Long... rowGroups) {
    return new SourceFile(new FilePin.Fixed(path, bytes, 0), List.of(rowGroups));
  }

  private static FileSlice whole(String path) {
    return new FileSlice(path, null);
  }

  private static FileSlice range(String path, long first, long last) {
    return new FileSlice(path, new RowRange(first, last));
  }

  private static List<List<FileSlice>> growing(TableSource table, int partsMax) {
    return GrowingParts.merged(GrowingParts.of(List.of(table)), partsMax).stream()
        .map(part -> part.of(table))
        .toList();
  }
}
