package io.mangonel.workbench.bench;

import io.mangonel.cli.demo.LocalMinio;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.tpch.TpchGenerator;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestAnswer;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.Contestant;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a query over local files, over new objects and over cached ones, and beside it on httpfs.
 */
final class LakeBenchmark {
  /** The figures of one run, in the order of the table's columns. */
  enum Measure {
    LOCAL_MS,
    CACHED_MS,
    COLD_MS,
    HTTPFS_MS,
    FAR_MS,
    FAR_HTTPFS_MS,
    NEEDED_MB,
    READ_MB,
    HTTPFS_MB,
    ICEBERG_MS,
    DELETED_MS
  }

  static final long FAR_DELAY_MS = 20;

  private static final int CACHED_TURNS = 6;

  private final TpchData data;
  private final long limitMs;
  private final String bucket;
  private final ObjectStores store;
  private final DistantLink link;
  private final PlainDuckDb plain;
  private final ClusterClient local;
  private final ClusterClient lake;
  private final HttpfsShell httpfs;
  private int versions;

  LakeBenchmark(TpchData data, ClusterOptions options, Resources resources) throws IOException {
    this.data = data;
    this.limitMs = options.timeLimitMs();
    Path work = resources.directory();
    var minio =
        resources.add(
            new LocalMinio(
                installed(LocalMinio.PACKAGE).resolve("bin/minio"),
                work.resolve("minio"),
                work.resolve("minio.log")));
    minio.awaitReady();
    StoreSettings settings = minio.settings();
    bucket = settings.prefixes().getFirst();
    store = resources.add(new ObjectStores(settings));
    link =
        resources.add(new DistantLink(URI.create(String.valueOf(settings.endpoint())).getPort()));
    int executors = options.executors();
    plain = resources.add(PlainDuckDb.open(executors, options.memoryMb(), work.resolve("spill")));
    httpfs =
        resources.add(
            new HttpfsShell(
                installed("duckdb-cli=" + HttpfsShell.VERSION).resolve("bin/duckdb"),
                installed("duckdb-extension-httpfs=" + HttpfsShell.VERSION),
                executors,
                link.address(),
                settings));
    var cluster =
        ContestCluster.start(
            new ContestCluster.Setup(
                    "lake", work, data.directory(), executors, 1, options.memoryMb() / executors)
                .withDecoding(false),
            minio.clientHost(),
            List.of(
                "--data-dirs=" + bucket,
                "--s3-endpoint=http://" + link.address(),
                "--s3-region=" + settings.region()),
            resources);
    local = resources.add(cluster.connect("local", Map.of()));
    lake = resources.add(cluster.connect("lake", Map.of()));
    for (String view : TpchGenerator.createViews(data.directory())) {
      plain.execute(view);
      answer(local, view);
    }
    replaceObjects(TpchGenerator.TABLES);
    for (String table : TpchGenerator.TABLES) {
      String view = "CREATE TEMP VIEW %s AS FROM '%s/%s/*.parquet'".formatted(table, bucket, table);
      answer(lake, view);
      httpfs.rows(view);
    }
  }

  /** Returns the directory of a package of conda-forge, which is installed once. */
  private static Path installed(String name) throws IOException {
    Path script = Path.of(System.getProperty("mangonel.home", "."), "scripts/conda-package");
    Process process =
        new ProcessBuilder(script.toString(), name)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String prefix = process.inputReader().readAllAsString().strip();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("cannot install " + name + " from conda-forge");
    }
    return Path.of(prefix);
  }

  /** Runs the query once in every way, and compares the answers with plain DuckDB's. */
  Map<Measure, Double> run(String sql) throws IOException {
    Set<String> words = Tokens.of(sql).stream().map(Token::value).collect(Collectors.toSet());
    List<String> tables = TpchGenerator.TABLES.stream().filter(words::contains).toList();
    ContestAnswer expected = answer(plain, sql).answer();
    Map<Measure, Double> figures = new EnumMap<>(Measure.class);
    figures.put(Measure.NEEDED_MB, neededBytes(words) / 1e6);

    replaceObjects(tables);
    link.delay(FAR_DELAY_MS);
    figures.put(Measure.FAR_HTTPFS_MS, httpfsMs(sql, expected));
    figures.put(Measure.FAR_MS, ms(lake, sql, expected));

    replaceObjects(tables);
    link.delay(0);
    long before = link.receivedBytes();
    figures.put(Measure.HTTPFS_MS, httpfsMs(sql, expected));
    long between = link.receivedBytes();
    figures.put(Measure.COLD_MS, ms(lake, sql, expected));
    figures.put(Measure.HTTPFS_MB, (between - before) / 1e6);
    figures.put(Measure.READ_MB, (link.receivedBytes() - between) / 1e6);

    compareCached(sql, expected, figures);
    return figures;
  }

  /**
   * The two times differ by less than either varies, so they take turns, and each goes first as
   * often as the other. A pair that does not count absorbs what the cold run has left to do.
   */
  private void compareCached(String sql, ContestAnswer expected, Map<Measure, Double> figures) {
    answer(lake, sql);
    answer(local, sql);
    List<Double> cachedMs = new ArrayList<>();
    List<Double> localMs = new ArrayList<>();
    for (int turn = 0; turn < CACHED_TURNS; turn++) {
      cachedMs.add(ms(lake, sql, expected));
      localMs.add(ms(local, sql, expected));
      localMs.add(ms(local, sql, expected));
      cachedMs.add(ms(lake, sql, expected));
    }
    figures.put(Measure.CACHED_MS, Figures.median(cachedMs));
    figures.put(Measure.LOCAL_MS, Figures.median(localMs));
  }

  /**
   * Returns the size of the columns that a query names. No two TPC-H tables share a column's name.
   */
  private double neededBytes(Set<String> words) {
    String sql =
        "SELECT sum(total_compressed_size)::DOUBLE FROM parquet_metadata(%s) WHERE path_in_schema IN (%s)"
            .formatted(
                Sql.literal(data.directory() + "/*/*.parquet"),
                words.stream().map(Sql::literal).collect(Collectors.joining(", ")));
    if (answer(plain, sql).answer().rows().getFirst().getFirst() instanceof Double bytes) {
      return bytes;
    }
    throw CommandFailure.usage("a query names no column of TPC-H, so its bytes are not known");
  }

  /** Objects with new names are in nobody's cache, while the processes stay warm. */
  private void replaceObjects(List<String> tables) throws IOException {
    versions++;
    for (String table : tables) {
      List<StoredObject> old = new ArrayList<>();
      store.list(bucket + "/" + table + "/", false, old::add);
      ParallelCalls.each(old, object -> store.delete(object.url()));
      try (Stream<Path> files = Files.list(data.directory().resolve(table))) {
        ParallelCalls.each(
            files.toList(),
            file ->
                store.put(bucket + "/" + table + "/" + versions + "-" + file.getFileName(), file));
      }
    }
  }

  private double httpfsMs(String sql, ContestAnswer expected) throws IOException {
    long startNs = System.nanoTime();
    if (httpfs.rows(sql) != expected.rows().size()) {
      throw CommandFailure.failed("httpfs answers with another number of rows");
    }
    return (System.nanoTime() - startNs) / 1e6;
  }

  private double ms(Contestant contestant, String sql, ContestAnswer expected) {
    Outcome.Answered answered = answer(contestant, sql);
    Optional<String> difference = answered.answer().differenceTo(expected);
    if (difference.isPresent()) {
      throw CommandFailure.failed("the answer is wrong: " + difference.get());
    }
    return answered.ms();
  }

  private Outcome.Answered answer(Contestant contestant, String sql) {
    return Outcome.expectAnswer(contestant, sql, limitMs);
  }
}
