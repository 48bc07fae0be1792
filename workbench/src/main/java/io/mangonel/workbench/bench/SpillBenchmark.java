package io.mangonel.workbench.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.io.MoreFiles;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.planner.ir.Sql;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestAnswer;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.Contestant;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures how the time of statements that spill grows with their input. */
final class SpillBenchmark {
  private static final int EXECUTORS = 2;

  /** The input, a shuffle and the sorted files together have taken 2.6 times the input. */
  private static final long DISK_FACTOR = 3;

  private static final int FILES = 8;

  /** A row has two keys of 8 bytes, and a text of 96. */
  private static final int ROW_BYTES = 112;

  /** The names are those of the option. */
  @SuppressWarnings("IdentifierName")
  enum Kind {
    join(
        "SELECT count(*) FILTER (left(a.text, 32) = left(b.text, 32)),"
            + " bit_xor(hash(a.partner, a.text)) >> 1, bit_xor(hash(b.text)) >> 1"
            + " FROM %1$s a JOIN %1$s b ON a.partner = b.key",
        "SELECT count(*), bit_xor(hash(partner, text)) >> 1, bit_xor(hash(text)) >> 1 FROM %s"),
    group(
        "SELECT sum(n)::BIGINT, bit_xor(hash(text, least)) >> 1"
            + " FROM (SELECT text, count(*) AS n, min(key) AS least FROM %s GROUP BY text)",
        "SELECT count(*), bit_xor(hash(text, key)) >> 1 FROM %s"),
    sort(
        "COPY (FROM %s ORDER BY key) TO %s",
        "SELECT count(*), bit_xor(hash(key, partner, text)) >> 1, 0::BIGINT FROM %s");

    /** Its arguments are the input, and the target of a write with its options. */
    private final String statement;

    /** Gives the right answer in one pass over the input. */
    private final String check;

    Kind(String statement, String check) {
      this.statement = statement;
      this.check = check;
    }
  }

  /**
   * @param memoryMb of each executor
   * @param times the largest input as a multiple of all executors' memory
   */
  record Setup(int memoryMb, int times, int runs, long limitMs) {
    /** Returns an even number, so that no pair is split. */
    long fileRows() {
      return 1_000_000L * EXECUTORS * memoryMb * times / ROW_BYTES / FILES / 2 * 2;
    }
  }

  private record Medians(double plainMs, double clusterMs) {}

  private final Setup setup;
  private final Path data;
  private final PlainDuckDb plain;
  private final ContestCluster cluster;
  private final ClusterClient client;
  private final PrintWriter out;

  private SpillBenchmark(Setup setup, Path data, Resources resources, PrintWriter out) {
    this.setup = setup;
    this.data = data;
    this.out = out;
    Path work = resources.directory();
    plain =
        resources.add(
            PlainDuckDb.open(
                EXECUTORS, (long) EXECUTORS * setup.memoryMb(), work.resolve("plain")));
    cluster =
        ContestCluster.start(
            new ContestCluster.Setup("spill", work, data, EXECUTORS, 1, setup.memoryMb())
                .withDecoding(false),
            resources);
    client = resources.add(cluster.connect("spill", Map.of()));
  }

  /** Starts the contestants, and writes their input. */
  static SpillBenchmark start(Setup setup, Resources resources, PrintWriter out)
      throws IOException {
    Path data = Files.createDirectory(resources.directory().resolve("data"));
    long neededMb = DISK_FACTOR * EXECUTORS * setup.memoryMb() * setup.times();
    if (Files.getFileStore(data).getUsableSpace() / 1_000_000 < neededMb) {
      throw CommandFailure.failed(
          "this run needs %s MB of disk: lower --times or --memory-mb, or choose another --dir"
              .formatted(neededMb));
    }
    var benchmark = new SpillBenchmark(setup, data, resources, out);
    long rows = setup.fileRows();
    for (int file = 0; file < FILES; file++) {
      benchmark.plain.write(rows(file * rows, (file + 1) * rows), benchmark.input(file));
    }
    return benchmark;
  }

  /** Prints a line for each kind and size, and returns the same figures. */
  JsonNode run(Set<Kind> kinds) throws IOException {
    ArrayNode figures = JsonNodeFactory.instance.arrayNode();
    out.println("             rows  x memory   plain, s  growth   cluster, s  growth   ratio");
    for (Kind kind : kinds) {
      Medians smallest = null;
      for (int files = 1; files <= FILES; files *= 2) {
        Medians medians = measure(kind, files);
        smallest = smallest == null ? medians : smallest;
        long rows = files * setup.fileRows();
        String line =
            String.format(
                Locale.ROOT,
                "%-5s %,11d %9.2f %10.1f %7.2f %12.1f %7.2f %7.2f",
                kind,
                rows,
                (double) setup.times() * files / FILES,
                medians.plainMs() / 1e3,
                medians.plainMs() / smallest.plainMs() / files,
                medians.clusterMs() / 1e3,
                medians.clusterMs() / smallest.clusterMs() / files,
                medians.clusterMs() / medians.plainMs());
        out.println(line.replace("NaN", "  -"));
        out.flush();
        figures
            .addObject()
            .put("kind", kind.name())
            .put("rows", rows)
            .put("plainMs", Double.isNaN(medians.plainMs()) ? null : medians.plainMs())
            .put("clusterMs", medians.clusterMs());
      }
    }
    cluster
        .executorPeakBytes()
        .ifPresent(bytes ->
            out.printf(Locale.ROOT, "an executor had at most %.0f MB resident%n", bytes / 1e6));
    out.flush();
    return figures;
  }

  private Medians measure(Kind kind, int files) throws IOException {
    String rows =
        IntStream.range(0, files)
            .mapToObj(file -> Sql.literal(input(file).toString()))
            .collect(Collectors.joining(", ", "read_parquet([", "])"));
    ContestAnswer expected = byPlain(kind.check.formatted(rows));
    List<Double> plainMs = new ArrayList<>();
    List<Double> clusterMs = new ArrayList<>();
    for (int run = 0; run < setup.runs(); run++) {
      plainMs.add(timed(plain, kind, rows, expected));
      clusterMs.add(timed(client, kind, rows, expected));
    }
    return new Medians(Figures.median(plainMs), Figures.median(clusterMs));
  }

  /** Returns NaN if plain DuckDB gives no answer, as when it runs out of memory. */
  private double timed(Contestant contestant, Kind kind, String rows, ContestAnswer expected)
      throws IOException {
    boolean isPlain = contestant instanceof PlainDuckDb;
    Path sorted = Files.createDirectory(data.resolve("sorted"));
    // DuckDB's driver takes a COPY for a query only if it returns its files.
    String target =
        isPlain
            ? Sql.literal(sorted + "/all.parquet") + " (RETURN_FILES true)"
            : Sql.literal(sorted + "/") + " (FORMAT parquet)";
    String sql = kind.statement.formatted(rows, target);
    try {
      Outcome outcome =
          isPlain
              ? Outcome.of(contestant, sql, setup.limitMs())
              : Outcome.expectAnswer(contestant, sql, setup.limitMs());
      if (!(outcome instanceof Outcome.Answered answered)) {
        String why =
            outcome instanceof Outcome.Failed(String message) ? message : "it took too long";
        out.println("      plain DuckDB failed: " + why.lines().findFirst().orElse(""));
        return Double.NaN;
      }
      ContestAnswer found = kind == Kind.sort ? byPlain(written(sorted)) : answered.answer();
      Optional<String> difference = found.differenceTo(expected);
      if (difference.isPresent()) {
        throw CommandFailure.failed(
            contestant.name() + ": the " + kind + " gave " + difference.get());
      }
      return answered.ms();
    } finally {
      MoreFiles.deleteRecursively(sorted);
    }
  }

  /** The keys are unique and in no order. Rows come in pairs, whose texts begin alike. */
  private static String rows(long from, long to) {
    return "SELECT hash(i) AS key, hash(xor(i, 1)) AS partner,"
        + " md5((i // 2)::VARCHAR) || repeat(md5(i::VARCHAR), 2) AS text"
        + " FROM range(%s, %s) t(i)".formatted(from, to);
  }

  /** Sums up the files of a sort, with the number of rows that are out of order. */
  private static String written(Path folder) {
    return "SELECT count(*), bit_xor(hash(key, partner, text)) >> 1, count(*) FILTER (key < previous)"
        + " FROM (SELECT *, lag(key) OVER () AS previous FROM read_parquet(%s))"
            .formatted(Sql.literal(folder + "/*.parquet"));
  }

  private ContestAnswer byPlain(String sql) {
    return Outcome.expectAnswer(plain, sql, setup.limitMs()).answer();
  }

  private Path input(int file) {
    return data.resolve(file + ".parquet");
  }
}
