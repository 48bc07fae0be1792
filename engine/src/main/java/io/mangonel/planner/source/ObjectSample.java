package io.mangonel.planner.source;

import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.ColumnChunks.Demand;
import io.mangonel.planner.stage.StageInput;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Chooses and fetches the rows by which Parquet objects are sampled. A chunk is fetched whole, so
 * they come from fewer places than in local files.
 */
final class ObjectSample {
  /**
   * There is one place for this many row groups, which bounds the share of bytes that is fetched
   * twice.
   */
  private static final int ROW_GROUPS_PER_PLACE = 32;

  private static final long PLACE_BYTES_MAX = 32 << 20;

  private record Group(FilePin file, long firstRow, long rows) {}

  private ObjectSample() {}

  /**
   * Returns a FROM clause for each place.
   *
   * @throws SQLException if the store does not deliver them in the time that a sample may take
   */
  static List<String> places(
      Copies copies, TableSource source, List<StageInput.Column> sampled, long rowsMax)
      throws SQLException {
    Set<String> columns =
        sampled.stream()
            .map(column -> column.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    List<Demand> demands = demands(source, columns, rowsMax);
    Map<FilePin, String> paths;
    try (var thread = Executors.newSingleThreadExecutor()) {
      paths =
          thread.invokeAny(
              List.of(() -> ColumnChunks.fetch(copies, demands, PLACE_BYTES_MAX)),
              PlannerLimits.SAMPLE_TIMEOUT_SECONDS,
              TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      throw new SQLException("the sample was not fetched: " + failed, failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new SQLException("the sample was interrupted", stopped);
    }
    List<String> places = new ArrayList<>();
    for (Demand demand : demands) {
      StageInput.RowRange rows = Objects.requireNonNull(demand.rows());
      places.add(
          "read_parquet(%s%s) WHERE file_row_number BETWEEN %s AND %s"
              .formatted(
                  Sql.literal(Objects.requireNonNull(paths.get(demand.file()))),
                  source.options(),
                  rows.first(),
                  rows.last()));
    }
    return places;
  }

  private static List<Demand> demands(TableSource source, Set<String> columns, long rowsMax) {
    if (ManyFiles.are(source.function(), source.pins())) {
      // A statement may need few of the partitions, so the others stay closed.
      int places = source.partitions().isEmpty() ? PlannerLimits.SAMPLE_CHUNKS : 1;
      var head = new StageInput.RowRange(0, rowsMax / places - 1);
      return Lists.spread(source.pins(), places).stream()
          .map(file -> new Demand(file, columns, head))
          .toList();
    }
    List<Group> groups = new ArrayList<>();
    for (TableSource.SourceFile file : source.files()) {
      long first = 0;
      for (long rows : file.rowGroups()) {
        groups.add(new Group(file.pin(), first, rows));
        first += rows;
      }
    }
    long groupRows = groups.stream().mapToLong(Group::rows).max().orElse(1);
    long wanted =
        Math.max(
            groups.size() / ROW_GROUPS_PER_PLACE, Math.ceilDiv(rowsMax, Math.max(1, groupRows)));
    int count = (int) Math.min(wanted, Math.min(groups.size(), PlannerLimits.SAMPLE_CHUNKS));
    return IntStream.range(0, count)
        .mapToObj(i -> groups.get((int) ((long) i * groups.size() / count)))
        .map(group ->
            new Demand(
                group.file,
                columns,
                new StageInput.RowRange(
                    group.firstRow, group.firstRow + Math.min(group.rows, rowsMax / count) - 1)))
        .toList();
  }
}
