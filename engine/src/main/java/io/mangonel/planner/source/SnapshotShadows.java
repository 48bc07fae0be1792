package io.mangonel.planner.source;

import com.google.common.base.Ascii;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.TableSource.TableStatistics;
import io.mangonel.planner.cost.UnlikeColumns;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.source.ParquetFooters.Footer;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.split.FirstGroups;
import io.mangonel.planner.split.KeyLimits;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.table.RowFilter;
import io.mangonel.planner.table.RowFilters;
import io.mangonel.planner.table.TableCache;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableFiles;
import io.mangonel.planner.table.TableSnapshot;
import io.mangonel.planner.table.TableSnapshot.Listing;
import io.mangonel.planner.table.TableSql;
import io.mangonel.planner.table.ValueRanges;
import io.mangonel.rights.DeniedException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The shadow tables of Iceberg and Delta snapshots. Such a table has its columns from the metadata,
 * and no files until a statement's filters are known. This class is thread-safe.
 */
public final class SnapshotShadows {
  /** Of more files than this, only those are opened that are large enough to be worth dividing. */
  private static final int OPENED_FILES_MAX = 256;

  private static final double LARGE_SHARE = 1.0 / 64;
  private static final long SAMPLED_BYTES_MAX = 32 << 20;

  /** So many spans take about as much of the heap as a listed file. */
  private static final int SPANS_PER_FILE = 4;

  /** So do this many characters of a table's metadata, which has all its former schemas. */
  private static final int CHARACTERS_PER_FILE = 400;

  private record Question(
      String snapshot,
      RowFilter filter,
      List<TableField> ranged,
      boolean divided,
      boolean checksLinks) {}

  /**
   * A listing with those of its files that each statement must check again.
   *
   * @param checks of the filter under which it is kept, each about as large as a span
   */
  private record Known(Listing listing, List<String> foreign, long checks) {
    long weight() {
      TableRead read = listing.read();
      TableSnapshot.Sliced sliced = listing.sliced();
      return checks / SPANS_PER_FILE
          + read.keys().stream().mapToLong(keys -> keys.files().size()).sum()
          + read.positions().size()
          + read.fields().size()
          + listing.partitions().size() / SPANS_PER_FILE
          + listing.spans().values().stream().mapToLong(Map::size).sum() / SPANS_PER_FILE
          + (sliced == null
              ? 0
              : sliced.pins().size() + sliced.slices().metadata().length() / CHARACTERS_PER_FILE)
          + Math.max(listing.files().size(), foreign.size());
    }
  }

  private final ShadowTables shadows;
  private final PlanningDatabase database;
  private final CopyCache cache;
  private final TableCache contents = new TableCache();
  private final LruCache<Question, Known> listings =
      new LruCache<>(
          PlannerLimits.CACHE_ENTRIES_MAX, 2L * PlannerLimits.TABLE_FILES_MAX, Known::weight);

  public SnapshotShadows(ShadowTables shadows, PlanningDatabase database, CopyCache cache) {
    this.shadows = shadows;
    this.database = database;
    this.cache = cache;
  }

  public TableCache contents() {
    return contents;
  }

  /**
   * Returns the table for a snapshot, and adds the names of those that it replaces to {@code
   * retired}.
   */
  public Shadow resolve(FileCall call, TableSnapshot snapshot, List<String> retired)
      throws SQLException {
    var version = new FileCall(call.function(), List.of(snapshot.identity()), "");
    Optional<Shadow> known =
        shadows.known(call).filter(shadow -> shadow.reading().call().equals(version));
    if (known.isPresent()) {
      return with(known.get(), snapshot);
    }
    if (snapshot.fields().isEmpty()) {
      throw TableException.unsupported(call.displayName(), "no columns");
    }
    requireDistinct(call, snapshot.fields());
    var statistics = new TableStatistics(snapshot.rows(), new TreeMap<>());
    try (PlanningConnection builder = database.connect()) {
      String name =
          shadows.createEmpty(builder, call, "(" + TableSql.empty(snapshot.fields()) + ")");
      List<Column> columns = builder.describe(ShadowTables.qualified(name));
      // DuckDB lacks this function, so a task would fail if the files were never listed.
      var source = new TableSource(name, call.function(), "", columns, List.of(), statistics);
      var reading = new ShadowTables.Reading(version, false, false, List.of(), null);
      return with(
          shadows.keepChanged(
              new Shadow(
                  call,
                  source,
                  List.of(),
                  reading,
                  null,
                  null,
                  Set.of(),
                  Sample.none(columns.size())),
              retired),
          snapshot);
    }
  }

  private static void requireDistinct(FileCall call, List<TableField> fields) {
    Set<String> names = new HashSet<>();
    for (TableField field : fields) {
      if (!names.add(Ascii.toLowerCase(field.name()))) {
        throw TableException.unsupported(
            call.displayName(), "columns named \"" + field.name() + "\" that differ only in case");
      }
    }
  }

  /** A snapshot carries the rights of one statement, so the tables that are kept have none. */
  private static Shadow with(Shadow shadow, @Nullable TableSnapshot snapshot) {
    return new Shadow(
        shadow.call(),
        shadow.source(),
        List.of(),
        new ShadowTables.Reading(shadow.reading().call(), false, false, List.of(), snapshot),
        null,
        shadow.tried(),
        shadow.failed(),
        shadow.sample());
  }

  private static TableSnapshot snapshot(Shadow shadow) {
    return Objects.requireNonNull(shadow.reading().snapshot());
  }

  private static RowFilter filter(Shadow shadow, @Nullable Relation statement) {
    return statement == null
        ? RowFilter.everything()
        : RowFilters.of(statement, shadow.source().name(), snapshot(shadow).fields());
  }

  /**
   * Returns the columns whose ranges matter for estimates or dynamic filters. Manifests are read
   * faster without any.
   */
  private static List<TableField> ranged(Shadow shadow, @Nullable Relation statement) {
    if (statement == null) {
      return List.of();
    }
    Set<String> counted = new HashSet<>();
    if (statement.joinsOrGroups()) {
      statement.scans().stream()
          .filter(scan -> scan.table().equals(shadow.source().name()))
          .flatMap(scan -> scan.columns().stream())
          .filter(Objects::nonNull)
          .forEach(counted::add);
    }
    Set<String> limited =
        KeyLimits.in(FirstGroups.aheadOfProjections(statement)).columnsOf(shadow.source().name());
    return snapshot(shadow).fields().stream()
        .filter(field ->
            limited.contains(field.name())
                || (counted.contains(field.name()) && ValueRanges.isCountable(field)))
        .toList();
  }

  private Listing listing(Shadow shadow, @Nullable Relation statement, boolean divided) {
    TableSnapshot snapshot = snapshot(shadow);
    var question =
        new Question(
            snapshot.identity(),
            filter(shadow, statement),
            ranged(shadow, statement),
            divided,
            snapshot.storage().checksLinks());
    Listing listing =
        listings
            .get(question)
            .map(known -> checked(snapshot, known))
            .orElseGet(() -> list(snapshot, question));
    if (listing.files().size() > PlannerLimits.TABLE_FILES_MAX) {
      throw new TableException(
          "the statement reads more than %s files of %s%s: filter by its partitions, or compact it"
              .formatted(
                  PlannerLimits.TABLE_FILES_MAX,
                  listing.read().title(),
                  divided ? "" : ", and cannot be divided among tasks"));
    }
    return listing;
  }

  private static Listing checked(TableSnapshot snapshot, Known known) {
    try {
      known.foreign.forEach(snapshot.storage()::locateParquet);
      return known.listing;
    } catch (DeniedException refused) {
      throw new TableException(refused.text());
    }
  }

  private Listing list(TableSnapshot snapshot, Question question) {
    int filesMax = PlannerLimits.TABLE_FILES_MAX + 1;
    Listing listing =
        question.divided
            ? snapshot.listOrSlice(question.filter, question.ranged, filesMax, contents)
            : snapshot.list(question.filter, question.ranged, filesMax);
    snapshot
        .storage()
        .foreign()
        .ifPresent(foreign ->
            listings.put(question, new Known(listing, foreign, question.filter.checks())));
    return listing;
  }

  /**
   * Asks the store about one file, because caches would serve a user whose credentials it refuses.
   */
  private static void probe(Shadow shadow, Listing listing) throws IOException {
    if (!listing.files().isEmpty() && listing.files().getFirst().needsCopy()) {
      snapshot(shadow).storage().require(listing.files().getFirst().path());
    }
  }

  /** Returns the partitions that {@link #listed} would give the files of, and opens none. */
  public ListedPartitions partitions(Shadow shadow, Relation statement, boolean divided) {
    return new ListedPartitions(
        snapshot(shadow).fields(), listing(shadow, statement, divided).partitions());
  }

  /** Fails if the store refuses the table's files to a statement that needs only its metadata. */
  public void requireAccess(Shadow shadow, Relation statement) {
    Listing listing = listing(shadow, statement, true);
    try {
      probe(shadow, listing);
    } catch (IOException failed) {
      throw unreadable(listing, failed);
    }
  }

  /**
   * Returns a table with the files that a statement has to read.
   *
   * @param statement null if its filters are unknown
   * @param divided whether tasks share the files, for which their row groups are looked up
   */
  public TableSource listed(Shadow shadow, @Nullable Relation statement, boolean divided) {
    Listing listing = listing(shadow, statement, divided);
    TableSnapshot.Sliced sliced = listing.sliced();
    boolean all = listing.files().size() <= OPENED_FILES_MAX;
    double largeBytes = ManyFiles.bytes(listing.files()) * LARGE_SHARE;
    Map<FilePin, Footer> footers;
    try (PlanningConnection builder = database.connect();
        var copies = new Copies(cache)) {
      probe(shadow, listing);
      footers =
          footers(
              builder,
              files(builder, copies),
              listing.read(),
              listing.files().stream()
                  .filter(file ->
                      divided && sliced == null && (all || (double) file.bytes() > largeBytes))
                  .toList());
    } catch (IOException | SQLException failed) {
      throw unreadable(listing, failed);
    }
    List<SourceFile> files = new ArrayList<>();
    for (FilePin file : sliced == null ? listing.files() : sliced.pins()) {
      Footer footer = footers.get(file);
      // A table is cut by ranges of a key only if the bounds of all its files are known.
      files.add(Footer.sourceFile(file, footer, all).withListed(listing.spansOf(file)));
    }
    TableSource source = shadow.source();
    var columns = new TreeMap<>(source.statistics().columns());
    listing
        .distinctMax()
        .forEach((column, most) ->
            columns.merge(
                column,
                new ColumnStatistics(Math.min(most, Math.max(1, listing.rows())), Long.BYTES),
                (sampled, bound) ->
                    sampled.withDistinct(Math.min(sampled.distinct(), bound.distinct()))));
    return new TableSource(
        source.name(),
        FileFormats.PARQUET,
        "",
        source.columns(),
        files,
        new TableStatistics(listing.rows(), columns),
        UnlikeColumns.NONE,
        Set.of(),
        sliced == null ? listing.read() : listing.read().bySlices(sliced.slices()),
        List.of());
  }

  private TableException unreadable(Listing listing, Exception failed) {
    return new TableException(
        cache.withOriginalNames(TableException.of(listing.read().title(), failed).getMessage()));
  }

  /** Returns what fetches whole columns of objects into these copies. */
  public static TableFiles.Fetcher fetcher(Copies copies) {
    return columns ->
        ColumnChunks.fetch(
            copies,
            columns.entrySet().stream()
                .map(file -> new ColumnChunks.Demand(file.getKey(), file.getValue(), null))
                .toList(),
            Long.MAX_VALUE);
  }

  /** Returns a reader of tables' files on a connection of the planning database. */
  private TableFiles files(PlanningConnection connection, Copies copies) {
    return new TableFiles(connection::statement, fetcher(copies), copies, contents);
  }

  /** Returns footers in which columns have the table's names. */
  private Map<FilePin, Footer> footers(
      PlanningConnection builder, TableFiles files, TableRead table, List<FilePin> pins)
      throws IOException, SQLException {
    files.open(pins);
    // DuckDB would take such a name for a pattern, and might answer for other files.
    if (pins.stream().anyMatch(pin -> FileFormats.isGlob(pin.path()))) {
      return Map.of();
    }
    List<Footer> read =
        shadows.footers.read(
            builder,
            pins.stream()
                .map(pin ->
                    new FileListing.Stamp(
                        files.path(pin), pin.bytes(), ((FilePin.Committed) pin).commit()))
                .toList());
    Set<String> times =
        table.fields().stream()
            .filter(field -> field.type().startsWith("TIMESTAMP"))
            .map(TableField::name)
            .collect(Collectors.toSet());
    Map<FilePin, Footer> footers = new LinkedHashMap<>();
    for (int i = 0; i < pins.size(); i++) {
      Footer stored = read.get(i);
      var footer =
          new Footer(
              stored.rowGroups(),
              new HashMap<>(),
              new TreeMap<>(),
              new HashMap<>(),
              new HashSet<>(),
              Map.of(),
              new HashMap<>(),
              false,
              stored.writer(),
              stored.signature());
      files
          .storedNames(table, pins.get(i), table.fields())
          .forEach((name, inFile) -> {
            Optional.ofNullable(stored.ranges().get(inFile))
                .ifPresent(range -> footer.ranges().put(name, range));
            Optional.ofNullable(stored.textBytes().get(inFile))
                .ifPresent(bytes -> footer.textBytes().put(name, bytes));
            // A date that was widened to a timestamp has its bounds in days.
            boolean widened = times.contains(name) && stored.ranges().containsKey(inFile);
            Optional.ofNullable(widened ? null : stored.keys().get(inFile))
                .ifPresent(keys -> footer.keys().put(name, keys));
            Optional.ofNullable(widened ? null : stored.coarse().get(inFile))
                .ifPresent(bounds -> footer.coarse().put(name, bounds));
            if (stored.heavy().contains(inFile)) {
              footer.heavy().add(name);
            }
          });
      footers.put(pins.get(i), footer);
    }
    return Collections.unmodifiableMap(footers);
  }

  /** As {@link ShadowTables#sample}. A statement of one scan opens no file that it has pruned. */
  public Shadow sample(Shadow old, Set<String> needed, Relation statement, List<String> retired)
      throws SQLException {
    if (old.hasTried(needed) || old.failed().contains(needed) || shadows.pauses.has(old.call())) {
      return old;
    }
    Listing listing = listing(old, statement, true);
    if (listing.files().isEmpty() || (listing.pruned() && statement.scans().size() == 1)) {
      return old;
    }
    double rows = Math.max(old.source().statistics().rows(), listing.rows());
    try (PlanningConnection builder = database.connect();
        var copies = new Copies(cache)) {
      var sampler = new Sampler(shadows, builder, old);
      Shadow sampled;
      try {
        sampled = sampler.sampled(needed, input(builder, copies, old, listing, rows));
      } catch (IOException | SQLException | TableException | DeniedException failed) {
        sampled = sampler.failed(needed, rows, failed);
      }
      shadows.replace(old, with(sampled, null), retired);
      return sampled;
    }
  }

  private Sampler.Input input(
      PlanningConnection builder, Copies copies, Shadow table, Listing listing, double rows)
      throws IOException, SQLException {
    Listing first =
        listing.pruned() || !hasAllFiles(listing)
            ? snapshot(table).list(RowFilter.everything(), List.of(), OPENED_FILES_MAX)
            : listing;
    Listing whole = listing.pruned() ? first : listing;
    TableFiles files = files(builder, copies);
    Map<FilePin, Footer> opened =
        footers(
            builder, files, whole.read(), Lists.spread(whole.files(), PlannerLimits.SAMPLE_CHUNKS));
    // The ranges of some files are no bounds of the table.
    List<FilePin> bounding = !listing.pruned() && hasAllFiles(whole) ? whole.files() : List.of();
    return new Sampler.Input(
        new Sample.Basis(first.files(), rows),
        List.copyOf(opened.values()),
        List.copyOf(footers(builder, files, whole.read(), bounding).values()),
        (into, columns) -> {
          List<TableSql.Piece> pieces =
              places(opened, TableSample.rowsMax(table.source(), columns));
          into.insert(
              "SELECT %s FROM (%s)"
                  .formatted(
                      TableSample.values(table.source(), columns),
                      fetched(copies, files, whole.read(), columns, pieces)));
          return Sample.Spread.RUNS;
        });
  }

  private static boolean hasAllFiles(Listing listing) {
    return listing.sliced() == null && listing.files().size() < OPENED_FILES_MAX;
  }

  /** Fetches these columns of the pieces, and returns the query that reads them. */
  private static String fetched(
      Copies copies,
      TableFiles files,
      TableRead read,
      List<Column> columns,
      List<TableSql.Piece> pieces)
      throws IOException, SQLException {
    List<TableField> fields =
        read.fields().stream()
            .filter(
                field -> columns.stream().anyMatch(column -> column.name().equals(field.name())))
            .toList();
    ColumnChunks.fetch(
        copies,
        pieces.stream()
            .filter(piece -> piece.file().needsCopy())
            .map(piece ->
                new ColumnChunks.Demand(
                    piece.file(), files.storedColumns(read, piece.file(), fields), piece.rows()))
            .toList(),
        SAMPLED_BYTES_MAX);
    return new TableSql(files)
        .sample(read, fields.isEmpty() ? read.fields().subList(0, 1) : fields, pieces);
  }

  /** Returns all rows of small files, or else the heads of row groups from all over them. */
  private static List<TableSql.Piece> places(Map<FilePin, Footer> footers, long rowsMax) {
    if (footers.values().stream().mapToLong(Footer::rows).sum() <= rowsMax) {
      return footers.keySet().stream().map(file -> new TableSql.Piece(file, null, "")).toList();
    }
    List<Map.Entry<FilePin, Long>> starts = new ArrayList<>();
    footers.forEach((file, footer) -> {
      long first = 0;
      for (long rows : footer.rowGroups()) {
        starts.add(Map.entry(file, first));
        first += rows;
      }
    });
    long rows = rowsMax / PlannerLimits.SAMPLE_CHUNKS;
    return Lists.spread(starts, PlannerLimits.SAMPLE_CHUNKS).stream()
        .map(start ->
            new TableSql.Piece(
                start.getKey(),
                new StageInput.RowRange(start.getValue(), start.getValue() + rows - 1),
                ""))
        .toList();
  }
}
