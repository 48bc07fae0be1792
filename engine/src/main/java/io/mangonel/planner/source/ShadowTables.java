package io.mangonel.planner.source;

import io.mangonel.core.Texts;
import io.mangonel.files.look.Remark;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.input.ParquetCopies;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.TableSource.TableStatistics;
import io.mangonel.planner.cost.UnlikeColumns;
import io.mangonel.planner.database.Errors;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.FileListing.Stamp;
import io.mangonel.planner.source.ParquetFooters.Footer;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.InspectingFunction;
import io.mangonel.planner.stage.LeadingFiles;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.table.TableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tables of the planning database that stand for files. A table has the files' columns and no
 * rows, until a statement needs estimates for some of the columns. A table's rows never change:
 * another sample makes a new table under another name. Files that have changed little keep their
 * table, and with it the plans that are known.
 */
public final class ShadowTables {
  private static final Logger LOG = LoggerFactory.getLogger(ShadowTables.class);

  /** A table with a name longer than this is named by the start of it. */
  private static final int NAME_CHARACTERS_MAX = 200;

  /** The heap that a table takes for each of its files. */
  private static final long FILE_BYTES = 512;

  /**
   * @param source what the files are, under the table's name
   * @param listed the files it was made from
   * @param reading how they are read
   * @param whole why one task has to read all of it, or null
   * @param tried the columns for which statistics were asked; null if no sample is known to fit
   * @param failed the sets of columns that could not be sampled together
   */
  public record Shadow(
      FileCall call,
      TableSource source,
      List<FilePin> listed,
      Reading reading,
      @Nullable String whole,
      @Nullable Set<String> tried,
      Set<Set<String>> failed,
      Sample sample) {
    Shadow with(TableSource other, @Nullable Set<String> asked, Set<Set<String>> bad, Sample rows) {
      return new Shadow(call, other, listed, reading, whole, asked, bad, rows);
    }

    /** Returns whether it has all statistics of these columns that a sample gives. */
    public boolean hasTried(Set<String> columns) {
      return tried != null && tried.containsAll(columns);
    }

    public String qualifiedName() {
      return qualified(source.name());
    }

    /** Returns the view through which a whole statement can read the files. */
    public StageInput.FileView view() {
      String options = reading.call.options();
      return new StageInput.FileView(
          source.name(),
          source.function(),
          options,
          InspectingFunction.of(source.function())
              .map(InspectingFunction::nameColumn)
              .orElse(FilePlaces.nameColumn(options, source.columns())),
          source.pins(),
          false,
          source.table());
    }
  }

  /**
   * @param call the function and options that DuckDB gets
   * @param asWritten whether DuckDB can run the user's own call
   * @param logs whether any of the files may grow
   * @param notices what an answer says about the reading
   * @param snapshot the Iceberg or Delta table whose files are listed once the filters are known,
   *     or null
   */
  public record Reading(
      FileCall call,
      boolean asWritten,
      boolean logs,
      List<String> notices,
      @Nullable TableSnapshot snapshot) {}

  private final PlanningDatabase database;

  final SamplePauses pauses = new SamplePauses();
  private final CopyCache cache;
  private final DataDirectories directories;
  private final FileListing listing;
  final ParquetFooters footers;
  private final ParquetSchemas schemas = new ParquetSchemas();
  private final CsvDialects dialects = new CsvDialects();
  private final LruCache<FileCall, Shadow> shadows =
      new LruCache<>(
          PlannerLimits.SHADOW_TABLES_MAX, PlannerLimits.SAMPLES_BYTES_MAX, ShadowTables::weight);
  private final AtomicLong versions = new AtomicLong();

  /** The files that a thread is sampling. Other statements do not wait for it. */
  private final Set<FileCall> sampling = ConcurrentHashMap.newKeySet();

  public ShadowTables(PlanningDatabase database, CopyCache cache, DataDirectories directories) {
    this.directories = directories;
    this.cache = cache;
    this.listing = new FileListing(directories);
    this.footers =
        new ParquetFooters(
            path -> path.startsWith(cache.root()) || directories.isReallyInside(path));
    this.database = database;
  }

  /** Samples are in DuckDB's memory. Files are in the heap, and count for more if it is small. */
  private static long weight(Shadow table) {
    long heapBytes =
        (table.listed.size() + table.sample.basis().files().size()) * FILE_BYTES
            + table.source().files().stream().mapToLong(TableSource.SourceFile::boundsBytes).sum();
    long allBytes = PlannerLimits.SAMPLES_BYTES_MAX;
    long scaled = heapBytes * allBytes / PlannerLimits.heapShare(allBytes);
    // The largest tables must fit beside others, or each join would sample them anew.
    return table.sample.bytes() + Math.min(scaled, allBytes / 4);
  }

  /**
   * Returns the table for some files as they are at this moment. Statements that ask for new files
   * at the same time each make one, and the last stays.
   *
   * @param retired gets the names of replaced tables, to be dropped when no statement uses them
   */
  public Shadow resolve(PlanningConnection connection, FileCall call, List<String> retired)
      throws RejectedException, SQLException {
    List<FilePin> listed = listing.list(connection, cache.stores(), call);
    Optional<Shadow> known = shadows.get(call).filter(shadow -> shadow.listed.equals(listed));
    if (known.isPresent()) {
      return known.get();
    }
    long outages = cache.stores().outages();
    try (PlanningConnection builder = database.connect();
        var copies = new Copies(cache)) {
      if (InspectingFunction.of(call.function()).isPresent()) {
        return keep(InspectedObjects.shadow(this, builder, call, listed, copies), retired);
      }
      List<FilePin> pins = pins(call, listed);
      var readings = new Readings(builder, copies);
      var decision = readings.decide(call, pins);
      List<FilePin> files = decision.files();
      var reading =
          new Reading(
              decision.call(),
              decision.call().equals(call)
                  && !(call.looked() && FileListing.mayMeanStaged(call.patterns()))
                  && files.equals(pins)
                  && files.stream().noneMatch(FilePin::needsCopy),
              files.stream().anyMatch(FilePin.Growing.class::isInstance),
              Remark.notices(decision.remarks()),
              null);
      // Each round copies at least one more of the logs.
      while (true) {
        var readable = ReadableFiles.of(reading.call, files, reading.asWritten, copies);
        try {
          Shadow shadow =
              describe(
                  builder,
                  call,
                  listed,
                  reading,
                  files,
                  readable,
                  readings.detectedColumns(decision).orElseGet(readable.call()::sql));
          if (call.looked()
              && shadow.whole == null
              && FileFormats.isText(shadow.source.function())) {
            TableSource divided =
                new LargeTextFiles(builder, copies, shadow.source).divided(readable, readings);
            shadow = shadow.with(divided, shadow.tried, shadow.failed, shadow.sample);
          }
          if (!readable.grewInPlace(files)) {
            if (cache.stores().outages() != outages
                && files.stream().anyMatch(file -> ObjectUrl.isUrl(file.path()))) {
              // What could not be looked at is left undivided, which must not last.
              retired.add(shadow.qualifiedName());
              return shadow;
            }
            return keepChanged(shadow, retired);
          }
          retired.add(shadow.qualifiedName());
        } catch (SQLException e) {
          if (!readable.grewInPlace(files)) {
            throw new SQLException(cache.withOriginalNames(String.valueOf(e.getMessage())), e);
          }
        }
      }
    } catch (IOException e) {
      throw new RejectedException("IO Error: " + e.getMessage());
    }
  }

  /**
   * Returns a report in JSON on how files are read. A name that tells no format is taken for CSV.
   */
  public String check(PlanningConnection connection, String pattern, boolean looked)
      throws RejectedException, SQLException {
    if (FileListing.isDirectory(pattern)) {
      throw new RejectedException(
          pattern + " is a directory; name its files with a glob, such as '" + pattern + "/*.csv'");
    }
    List<FilePin> listed =
        listing.list(
            connection, cache.stores(), new FileCall(FileFormats.GLOB, List.of(pattern), ""));
    var call =
        new FileCall(
            FileFormats.functionOf(listed.getFirst().path()).orElse(FileFormats.CSV),
            List.of(pattern),
            "",
            looked);
    try (PlanningConnection builder = database.connect();
        var copies = new Copies(cache)) {
      return new FileCheck(builder, copies, cache).report(call, pins(call, listed)).toString();
    } catch (IOException e) {
      throw new RejectedException("IO Error: " + e.getMessage());
    }
  }

  /**
   * DuckDB refuses a link that leaves the data directories, but text files are also opened without
   * it.
   */
  private List<FilePin> pins(FileCall call, List<FilePin> listed)
      throws RejectedException, SQLException {
    allowBuffers(call, listed.size());
    if (FileFormats.isText(call.function())) {
      for (FilePin file : listed) {
        if (file instanceof FilePin.Fixed) {
          directories.requireInside(Path.of(file.path()));
        }
      }
    }
    return FileListing.withLogs(call, listed);
  }

  /** Lets the planning database sample the files of a call, of which there are at most so many. */
  public void allowBuffers(FileCall call, int files) throws SQLException {
    if (call.function().contains("json")) {
      database.allowJsonFiles(
          ReadableFiles.sniffsAllFiles(call)
              ? files
              : Math.min(files, ReadableFiles.SNIFFED_FILES));
    }
  }

  /**
   * Replaces a table by one that has statistics of these columns, too.
   *
   * @param urgent whether it is taken even while another statement samples the same files
   * @return the new table, which the statement may use even if the files have changed again; else
   *     {@code old}
   */
  public Shadow sample(Shadow old, Set<String> columns, boolean urgent, List<String> retired)
      throws SQLException {
    if (old.hasTried(columns)
        || old.failed.stream().anyMatch(columns::containsAll)
        || pauses.has(old.call)) {
      return old;
    }
    boolean first = sampling.add(old.call);
    if (!first && !urgent) {
      return old;
    }
    try (PlanningConnection builder = database.connect();
        var copies = new Copies(cache)) {
      Shadow sampled =
          new Sampler(this, builder, old).sampled(columns, input(builder, old, copies));
      replace(old, sampled, retired);
      return sampled;
    } catch (IOException e) {
      LOG.debug("{} is planned without a sample: {}", old.source.name(), e.getMessage());
      return old;
    } finally {
      if (first) {
        sampling.remove(old.call);
      }
    }
  }

  /** Returns the last table of these files, which may have changed. */
  public Optional<Shadow> known(FileCall call) {
    return shadows.get(call);
  }

  /** Replaces a table, unless it has been replaced meanwhile. New rows are then retired. */
  void replace(Shadow old, Shadow sampled, List<String> retired) {
    synchronized (shadows) {
      if (known(old.call).filter(now -> isSameVersion(now, old)).isPresent()) {
        keep(sampled, retired);
      } else if (!sampled.source.name().equals(old.source.name())) {
        retired.add(sampled.qualifiedName());
      }
    }
  }

  private static boolean isSameVersion(Shadow one, Shadow other) {
    return one.source.name().equals(other.source.name())
        && one.reading.call.equals(other.reading.call)
        && one.listed.equals(other.listed);
  }

  /**
   * Keeps the empty table of new files, or lets them take over the rows of the earlier files.
   *
   * @return the table that stands for the new files
   */
  Shadow keepChanged(Shadow empty, List<String> retired) {
    // The earlier table must not be retired between the look and its takeover.
    synchronized (shadows) {
      Optional<Shadow> heir =
          known(empty.call)
              .filter(earlier -> earlier.sample.mayOutliveItsFiles())
              .filter(earlier -> earlier.source.columns().equals(empty.source.columns()))
              .flatMap(earlier -> heir(earlier, empty));
      heir.ifPresent(_ -> retired.add(empty.qualifiedName()));
      return keep(heir.orElse(empty), retired);
    }
  }

  /**
   * A snapshot's files are listed only when statistics are wanted, so until then it gets the rows
   * without them.
   */
  private static Optional<Shadow> heir(Shadow earlier, Shadow empty) {
    TableSource source = empty.source;
    String table = earlier.source.name();
    if (source.files().isEmpty()) {
      return Optional.of(
          empty.with(source.with(table, source.statistics()), null, Set.of(), earlier.sample));
    }
    if (!earlier.reading.call.equals(empty.reading.call)
        || !earlier.sample.describes(basis(source))) {
      return Optional.empty();
    }
    var statistics =
        source
            .statistics()
            .sampled(
                Math.max((double) earlier.sample.rows(), source.statistics().rows()),
                earlier.source.statistics().columns());
    return Optional.of(
        empty.with(source.with(table, statistics), earlier.tried, Set.of(), earlier.sample));
  }

  private static Sample.Basis basis(TableSource source) {
    return new Sample.Basis(source.pins(), source.statistics().rows());
  }

  Shadow keep(Shadow shadow, List<String> retired) {
    shadows.put(shadow.call, shadow).stream()
        .map(Shadow::qualifiedName)
        .filter(name -> !name.equals(shadow.qualifiedName()))
        .forEach(retired::add);
    return shadow;
  }

  /**
   * Reads only footers, or the head that DuckDB sniffs.
   *
   * @param like a table expression with the files' columns
   */
  private Shadow describe(
      PlanningConnection builder,
      FileCall asked,
      List<FilePin> listed,
      Reading reading,
      List<FilePin> pins,
      ReadableFiles readable,
      String like)
      throws SQLException {
    FileCall call = readable.call();
    List<Stamp> stamps = readable.stamps();
    boolean parquet = call.function().equals(FileFormats.PARQUET);
    Set<String> keys = keysAheadOfFooters(builder, reading.call, pins, stamps);
    boolean many = ManyFiles.are(call.function(), pins);
    List<Stamp> opened = keys.isEmpty() && !many ? stamps : stamps.subList(0, 1);
    List<Footer> read = footers(builder, call, opened);
    String name = createEmpty(builder, asked, like);
    try (var copies = new Copies(cache)) {
      List<Column> columns = builder.describe(qualified(name));
      double rows =
          parquet
              ? read.stream().mapToDouble(Footer::rows).sum()
              : TextRowEstimate.of(opened, columns.size());
      if (!keys.isEmpty() || many) {
        // An empty first file does not make an empty table.
        rows = Math.max(1, rows);
        rows *=
            pins.stream().mapToDouble(FilePin::bytes).sum() / Math.max(1, pins.getFirst().bytes());
      }
      var split =
          keys.isEmpty()
              ? SplitOptions.of(
                  call,
                  stamps,
                  columns,
                  () -> dialects.common(builder, stamps, pins, call.options()))
              : SplitOptions.ofPartitions(call, pins, stamps, columns);
      if (split.whole() != null && asked.looked()) {
        split = split.orShared(builder, readable, pins, columns, copies);
      }
      // Text files have no footers, by which a task's share could follow a filter.
      Set<String> partitions =
          parquet || split.whole() != null ? keys : HivePartitions.ofAnyFiles(reading.call, pins);
      boolean byName = parquet && call.says(FileCall.BY_NAME, true);
      boolean mayDiffer =
          (byName && many) || read.stream().map(Footer::signature).distinct().count() > 1;
      UnlikeColumns irregular =
          split.whole() == null && mayDiffer
              ? schemas.irregular(builder, byName ? stamps : opened, columns, byName)
              : UnlikeColumns.NONE;
      var source =
          new TableSource(
              name,
              call.function(),
              split.options()
                  + (parquet && split.whole() == null
                      ? OldWriters.option(call, opened, read, columns, irregular)
                          + HiddenNans.option(call, pins.size(), read, columns)
                      : ""),
              columns,
              HivePartitions.withBounds(
                      reading.call,
                      sourceFiles(pins, many ? List.of() : read, call.options()),
                      columns)
                  .stream()
                  .map(file -> file.withoutKeys(irregular.all()))
                  .toList(),
              new TableStatistics(
                  rows,
                  new TreeMap<>(),
                  read.size() == pins.size() ? ParquetFooters.fewValues(read) : Map.of(),
                  ParquetFooters.textWidths(read),
                  pins.size() == 1 && read.stream().anyMatch(Footer::exactBounds)),
              OldWriters.wroteAny(read) ? new UnlikeColumns(irregular.all(), Set.of()) : irregular,
              columns.stream().map(Column::name).toList().containsAll(partitions)
                  ? partitions
                  : Set.of(),
              null,
              LeadingFiles.sniffed(call.function(), split.options(), pins));
      String whole = split.whole() == null ? null : shortName(asked) + ": " + split.whole();
      return new Shadow(
          asked,
          source,
          List.copyOf(listed),
          reading,
          whole,
          null,
          Set.of(),
          Sample.none(columns.size()));
    } catch (SQLException e) {
      builder.execute("DROP TABLE " + qualified(name));
      throw e;
    }
  }

  /**
   * Returns the keys of the partitions that are left out before their files are opened. As in
   * DuckDB, a file that is still being written does not fail a statement about other partitions.
   */
  private Set<String> keysAheadOfFooters(
      PlanningConnection builder, FileCall call, List<FilePin> pins, List<Stamp> stamps)
      throws SQLException {
    Set<String> keys = HivePartitions.keys(call, pins);
    Set<String> any = keys.isEmpty() ? HivePartitions.ofAnyFiles(call, pins) : Set.of();
    try {
      if (!any.isEmpty()) {
        footers(builder, call, stamps);
      }
      return keys;
    } catch (SQLException unreadable) {
      if (Errors.isFatal(unreadable) || Thread.currentThread().isInterrupted()) {
        throw unreadable;
      }
      return any;
    }
  }

  private Sampler.Input input(PlanningConnection builder, Shadow table, Copies copies)
      throws SQLException, IOException {
    TableSource source = table.source;
    var readable =
        ReadableFiles.of(table.reading.call, source.pins(), table.reading.asWritten, copies);
    boolean all = source.partitions().isEmpty() && !ManyFiles.are(source.function(), source.pins());
    List<Footer> read =
        footers(
            builder, readable.call(), all ? readable.stamps() : readable.stamps().subList(0, 1));
    // The ranges of the first file are no bounds of the table.
    return new Sampler.Input(
        basis(source),
        read,
        all ? read : List.of(),
        (into, columns) -> into.fill(readable.call(), table, columns, copies));
  }

  /** Returns a partitioned table with only these files, whose footers are read if they have any. */
  public TableSource narrowed(PlanningConnection connection, TableSource table, List<FilePin> kept)
      throws RejectedException, SQLException {
    return HivePartitions.withSpans(opened(connection, table, kept), table.partitions());
  }

  private TableSource opened(PlanningConnection connection, TableSource table, List<FilePin> kept)
      throws RejectedException, SQLException {
    if (FileFormats.isText(table.function()) || ManyFiles.are(table.function(), kept)) {
      double rows =
          table.statistics().rows()
              * ManyFiles.bytes(kept)
              / Math.max(1, ManyFiles.bytes(table.pins()));
      Set<FilePin> wanted = Set.copyOf(kept);
      return new TableSource(
          table.name(),
          table.function(),
          table.options(),
          table.columns(),
          table.division().isPresent()
              ? table.files().stream().filter(file -> wanted.contains(file.pin())).toList()
              : sourceFiles(kept, List.of(), table.options()),
          table.statistics().ofSomeFiles(rows),
          UnlikeColumns.NONE,
          Set.of(),
          null,
          table.sniffed());
    }
    // The first of all files has given the columns their types.
    List<FilePin> compared =
        Stream.concat(kept.stream(), Stream.of(table.files().getFirst().pin())).toList();
    try (var copies = new Copies(cache)) {
      Map<FilePin, String> paths =
          new ParquetCopies(copies)
              .withFooters(compared.stream().filter(FilePin::needsCopy).toList());
      List<Stamp> stamps =
          compared.stream()
              .map(file ->
                  new Stamp(
                      paths.getOrDefault(file, file.path()),
                      file.bytes(),
                      file instanceof FilePin.Fixed local ? local.modifiedMs() : 0))
              .toList();
      List<Footer> read = footers.read(connection, stamps.subList(0, kept.size()));
      var statistics =
          table.statistics().ofSomeFiles(read.stream().mapToDouble(Footer::rows).sum());
      UnlikeColumns irregular = schemas.irregular(connection, stamps, table.columns(), false);
      var call = new FileCall(table.function(), List.of(), table.options());
      return new TableSource(
          table.name(),
          table.function(),
          table.options() + OldWriters.option(call, stamps, read, table.columns(), irregular),
          table.columns(),
          sourceFiles(kept, read, table.options()),
          statistics,
          OldWriters.wroteAny(read) ? new UnlikeColumns(irregular.all(), Set.of()) : irregular,
          Set.of(),
          null,
          List.of());
    } catch (IOException e) {
      throw new RejectedException("IO Error: " + e.getMessage());
    }
  }

  /**
   * @param read the footers of the first files
   */
  private static List<SourceFile> sourceFiles(
      List<FilePin> pins, List<Footer> read, String options) {
    boolean withBounds = ParquetFooters.boundColumnsUnder(options);
    return IntStream.range(0, pins.size())
        .mapToObj(
            i -> Footer.sourceFile(pins.get(i), i < read.size() ? read.get(i) : null, withBounds))
        .toList();
  }

  private List<Footer> footers(PlanningConnection builder, FileCall call, List<Stamp> stamps)
      throws SQLException {
    return call.function().equals(FileFormats.PARQUET) ? footers.read(builder, stamps) : List.of();
  }

  /** Names are never used twice, because a plan in the making may still read the old table. */
  String createEmpty(PlanningConnection builder, FileCall call, String like) throws SQLException {
    String name = shortName(call) + "#" + versions.incrementAndGet();
    builder.execute(
        "CREATE TABLE " + qualified(name) + " AS SELECT * FROM " + like + " WHERE false");
    return name;
  }

  private static String shortName(FileCall call) {
    String name = call.displayName();
    return name.length() > NAME_CHARACTERS_MAX
        ? Texts.start(name, NAME_CHARACTERS_MAX) + "..."
        : name;
  }

  static String qualified(String name) {
    return PlanningDatabase.FILES + "." + Sql.identifier(name);
  }
}
