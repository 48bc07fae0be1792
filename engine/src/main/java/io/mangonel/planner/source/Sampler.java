package io.mangonel.planner.source;

import com.google.common.base.Throwables;
import io.mangonel.files.Shortage;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.source.ParquetFooters.Footer;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.stage.StageInput.Column;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives one shadow table the statistics of more columns. It reads the files only if the table's
 * rows lack those columns, or no longer describe the files.
 *
 * <p>The first sample of a large table has only the columns that its statement needs. A table that
 * is asked about others will be asked again, so its second sample takes the remaining narrow
 * columns along, as does the first of a small table.
 */
final class Sampler {
  private static final Logger LOG = LoggerFactory.getLogger(Sampler.class);

  /** Each costs about a tenth of what a sample of one column does. */
  private static final int FURTHER_COLUMNS_MAX = 40;

  /** Longer texts are seldom keys, and their pages take long to read. */
  private static final double FURTHER_TEXT_BYTES_MAX = 24;

  /** Reads rows of some columns into an empty table, and returns where they are from. */
  @FunctionalInterface
  interface Filling {
    Sample.Spread fill(TableSample into, List<Column> columns) throws IOException, SQLException;
  }

  /**
   * The present files of a table.
   *
   * @param opened the footers of some of those that are read
   * @param bounding footers whose ranges bound the table's values
   */
  record Input(Sample.Basis basis, List<Footer> opened, List<Footer> bounding, Filling filling) {}

  private record Filled(String table, Sample sample) {}

  private final ShadowTables tables;
  private final PlanningConnection connection;
  private final Shadow old;
  private final Set<Set<String>> failed;

  Sampler(ShadowTables tables, PlanningConnection connection, Shadow old) {
    this.tables = tables;
    this.connection = connection;
    this.old = old;
    this.failed = new HashSet<>(old.failed());
  }

  /** Returns the table with statistics of these columns, too, or else as {@link #failed}. */
  Shadow sampled(Set<String> needed, Input input) throws IOException, SQLException {
    Set<String> wanted = new HashSet<>(needed);
    Set<String> tried = old.tried();
    if (tried != null && tried.size() + needed.size() <= PlannerLimits.SAMPLE_COLUMNS_MAX) {
      wanted.addAll(tried);
    }
    List<Column> columns =
        fitting(input).stream()
            .filter(column -> wanted.contains(column.name()))
            .limit(PlannerLimits.SAMPLE_COLUMNS_MAX)
            .toList();
    Filled filled = new Filled(old.source().name(), old.sample());
    try {
      filled = withRows(columns, input);
      return measured(filled, columns, wanted, input);
    } catch (SQLException unreadable) {
      if (!filled.table.equals(old.source().name())) {
        drop(filled.table);
      }
      return failed(needed, input.basis.rows(), unreadable);
    }
  }

  /**
   * A sample that cannot be read costs only estimates: the table stays, and remembers a try that
   * would fail again.
   */
  Shadow failed(Set<String> needed, double rows, Exception why) {
    TableSource source = old.source();
    LOG.debug("{} is planned without a sample: {}", source.name(), why.getMessage());
    if (isPassing(why)) {
      tables.pauses.begin(old.call());
    } else {
      failed.add(Set.copyOf(needed));
    }
    var statistics = source.statistics().sampled(rows, source.statistics().columns());
    return old.with(source.with(source.name(), statistics), old.tried(), failed, old.sample());
  }

  private static boolean isPassing(Exception why) {
    return Throwables.getCausalChain(why).stream()
        .anyMatch(cause ->
            cause instanceof TimeoutException
                || Shortage.isCauseIn(String.valueOf(cause.getMessage()))
                || (cause instanceof ObjectStoreException store
                    && store.kind() == ObjectStoreException.Kind.UNAVAILABLE));
  }

  private Filled withRows(List<Column> columns, Input input) throws IOException, SQLException {
    boolean again = old.sample().describes(input.basis);
    if (again && old.sample().columns().containsAll(names(columns))) {
      return new Filled(old.source().name(), old.sample());
    }
    if (!again && input.basis.rows() > PlannerLimits.SAMPLE_ROWS_MAX) {
      return filled(columns, input);
    }
    List<Column> more = withFurther(columns, input);
    if (more.size() > columns.size() && failed.stream().noneMatch(names(more)::containsAll)) {
      try {
        return filled(more, input);
      } catch (SQLException ofAnyColumn) {
        LOG.debug("{} is sampled in part: {}", old.source().name(), ofAnyColumn.getMessage());
        failed.add(names(more));
      }
    }
    return filled(columns, input);
  }

  /** Returns the columns that a sample can have. */
  private List<Column> fitting(Input input) {
    TableSource source = old.source();
    return source.columns().stream()
        .filter(TableSample::canHold)
        .filter(column -> !source.partitions().contains(column.name()))
        .filter(column -> !source.irregular().contains(column.name()))
        .filter(
            column -> input.opened.stream().noneMatch(file -> file.heavy().contains(column.name())))
        .toList();
  }

  /** Adds the narrow columns, unless they would have to be fetched or cost the sample rows. */
  private List<Column> withFurther(List<Column> columns, Input input) {
    Map<String, Double> widths = ParquetFooters.textWidths(input.opened);
    List<Column> all = new ArrayList<>(columns);
    fitting(input).stream()
        .filter(column -> !columns.contains(column))
        .filter(column -> widths.getOrDefault(column.name(), 0.0) <= FURTHER_TEXT_BYTES_MAX)
        .forEach(all::add);
    TableSource source = old.source();
    return all.size() - columns.size() <= FURTHER_COLUMNS_MAX
            && TableSample.rowsMax(source, all) == TableSample.rowsMax(source, columns)
            && input.basis.files().stream().noneMatch(FilePin::needsCopy)
        ? all
        : columns;
  }

  private Filled filled(List<Column> columns, Input input) throws IOException, SQLException {
    String table = tables.createEmpty(connection, old.call(), old.qualifiedName());
    try {
      var rows = new TableSample(connection, ShadowTables.qualified(table));
      Sample.Spread spread = input.filling.fill(rows, columns);
      TableSample.Size size = rows.size(old.source(), columns);
      var basis = new Sample.Basis(input.basis.files(), allRows(spread, size.rows(), input));
      return new Filled(
          table, new Sample(spread, size.rows(), names(columns), size.bytes(), basis));
    } catch (IOException | SQLException | RuntimeException unreadable) {
      drop(table);
      throw unreadable;
    }
  }

  private Shadow measured(Filled filled, List<Column> columns, Set<String> wanted, Input input)
      throws SQLException {
    Sample sample = filled.sample;
    double rows = allRows(sample.spread(), sample.rows(), input);
    TableSource source = old.source();
    SortedMap<String, ColumnStatistics> known = new TreeMap<>(source.statistics().columns());
    known.keySet().retainAll(names(columns));
    known.putAll(
        new SampleStatistics(ShadowTables.qualified(filled.table), sample, input.bounding, rows)
            .of(
                connection,
                columns.stream().filter(column -> !known.containsKey(column.name())).toList()));
    return old.with(
        source.with(filled.table, source.statistics().sampled(rows, known)),
        wanted,
        failed,
        sample);
  }

  private static double allRows(Sample.Spread spread, long sampled, Input input) {
    return spread == Sample.Spread.ALL
        ? (double) sampled
        : Math.max((double) sampled, input.basis.rows());
  }

  private void drop(String table) throws SQLException {
    connection.execute("DROP TABLE " + ShadowTables.qualified(table));
  }

  private static Set<String> names(List<Column> columns) {
    return columns.stream().map(Column::name).collect(Collectors.toUnmodifiableSet());
  }
}
