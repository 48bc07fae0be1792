package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.FileCall;
import io.mangonel.planner.source.Readings;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.Contestant;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures what new files cost. Most of them are hard links, which are new to every cache but the
 * system's.
 */
final class FilesBenchmark {
  private static final int LOOKED_ROWS = 200_000;

  /** The files of a glob are links to this many, because a file system bounds the links of one. */
  private static final int ORIGINALS = 20;

  private static final int SERIES_REPORTS = 5;

  private record Saved(String name, Charset charset, String head, IntFunction<String> row) {}

  private static final List<Saved> SAVED =
      List.of(
          new Saved(
              "clean",
              StandardCharsets.UTF_8,
              "id,day,town,amount,note\n",
              i ->
                  "%s,2024-03-%s,Köln %s,%s.5,order %1$s\n"
                      .formatted(i, 10 + i % 19, i % 97, i % 9973)),
          new Saved(
              "German, CP1252",
              Charset.forName("windows-1252"),
              "Bericht;;;;\r\n\r\nid;Tag;Ort;Betrag;Notiz\r\n",
              i ->
                  "%s;%s.03.2024;Köln %s;%s.234,5;Auftrag %1$s\r\n"
                      .formatted(i, 10 + i % 19, i % 97, 1 + i % 997)),
          new Saved(
              "20 columns with $",
              StandardCharsets.UTF_8,
              IntStream.range(0, 20)
                  .mapToObj(c -> "c" + c)
                  .collect(Collectors.joining(",", "", "\n")),
              i ->
                  IntStream.range(0, 20)
                      .mapToObj(c -> "$" + (i * 31 + c) % 9973 + ".50")
                      .collect(Collectors.joining(",", "", "\n"))));

  private final ClusterOptions options;
  private final Resources resources;
  private final PrintWriter out;
  private final Path data;

  FilesBenchmark(ClusterOptions options, Resources resources, PrintWriter out) throws IOException {
    this.options = options;
    this.resources = resources;
    this.out = out;
    this.data = Files.createDirectories(resources.directory().resolve("data").toAbsolutePath());
  }

  /** Prints the medians of the later half of the runs. */
  void look(int runs) throws IOException {
    out.printf("%-20s%8s%12s%14s%16s%n", "file", "MB", "look, ms", "planned, ms", "without it, ms");
    var cache = new CopyCache(data.resolve("copies"), Long.MAX_VALUE, ObjectStores.none());
    try (var planner = Planner.open(List.of(data));
        var database = PlanningDatabase.open(List.of(data));
        var connection = database.connect()) {
      for (Saved saved : SAVED) {
        Path file = Files.createTempDirectory(data, "look").resolve("saved.csv");
        try (var text = Files.newBufferedWriter(file, saved.charset)) {
          text.write(saved.head);
          for (int i = 0; i < LOOKED_ROWS; i++) {
            text.write(saved.row.apply(i));
          }
        }
        // DuckDB alone cannot read every saved file, so it gets the table in UTF-8, without a
        // title.
        Path twin = file.resolveSibling("twin.csv");
        Files.write(
            twin,
            Files.readString(file, saved.charset)
                .lines()
                .dropWhile(line -> !line.matches("(id|c0)[,;].*"))
                .toList());
        List<Double> alone = new ArrayList<>();
        List<Double> looked = new ArrayList<>();
        List<Double> plain = new ArrayList<>();
        for (int run = 0; run < runs; run++) {
          alone.add(
              lookMs(connection, cache, Files.createLink(file.resolveSibling(run + ".csv"), file)));
          looked.add(
              planMs(planner, Files.createLink(file.resolveSibling(run + "a.csv"), file), "auto"));
          plain.add(
              planMs(
                  planner, Files.createLink(file.resolveSibling(run + "b.csv"), twin), "duckdb"));
        }
        out.printf(
            Locale.ROOT,
            "%-20s%8.0f%12.0f%14.0f%16.0f%n",
            saved.name,
            Files.size(file) / 1e6,
            Figures.median(alone.subList(runs / 2, runs)),
            Figures.median(looked.subList(runs / 2, runs)),
            Figures.median(plain.subList(runs / 2, runs)));
      }
    } catch (SQLException | RejectedException e) {
      throw CommandFailure.failed("a file is not looked at: " + e.getMessage());
    }
  }

  /** Returns the time that it takes to choose a reading, with all that DuckDB is asked for it. */
  private static double lookMs(PlanningConnection connection, CopyCache cache, Path file)
      throws IOException, RejectedException {
    var call = new FileCall("read_csv", List.of(file.toString()), "", true);
    var pin =
        new FilePin.Fixed(
            file.toString(), Files.size(file), Files.getLastModifiedTime(file).toMillis());
    long startNs = System.nanoTime();
    try (var copies = new Copies(cache)) {
      var _ = new Readings(connection, copies).decide(call, List.of(pin));
    }
    return (System.nanoTime() - startNs) / 1e6;
  }

  private static double planMs(Planner planner, Path file, String reading) {
    var request =
        new PlanRequest(
            "SELECT count(*) FROM " + Sql.literal(file.toString()),
            new TreeMap<>(Map.of("mangonel_file_reading", reading)),
            List.of(),
            "/",
            2,
            2);
    long startNs = System.nanoTime();
    PlanResult result = planner.plan(request);
    if (!(result instanceof PlanResult.Query)) {
      throw CommandFailure.failed("a statement is not planned: " + result);
    }
    return (System.nanoTime() - startNs) / 1e6;
  }

  void glob(int files, int runs) throws IOException {
    PlainDuckDb plain = plain();
    Contestant mangonel = resources.add(start("glob").connect("glob", Map.of()));
    out.printf("%-20s%18s%12s%12s%n", "glob", "plain DuckDB, ms", "first, ms", "again, ms");
    for (String format : List.of("parquet", "csv")) {
      List<Path> originals = originals(plain, format);
      List<List<Double>> times = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
      for (int run = 0; run < runs; run++) {
        Path directory = Files.createTempDirectory(data, "glob");
        for (int i = 0; i < files; i++) {
          Files.createLink(directory.resolve(i + "." + format), originals.get(i % ORIGINALS));
        }
        String sql = sum(directory.resolve("*." + format));
        Outcome.Answered right = Outcome.expectAnswer(plain, sql, options.timeLimitMs());
        times.getFirst().add(right.ms());
        times.get(1).add(answerMs(mangonel, sql, right));
        times.getLast().add(answerMs(mangonel, sql, right));
      }
      out.printf(
          Locale.ROOT,
          "%-20s%18.0f%12.0f%12.0f%n",
          files + " " + format,
          Figures.median(times.getFirst()),
          Figures.median(times.get(1)),
          Figures.median(times.getLast()));
    }
  }

  void series(int files) throws IOException {
    PlainDuckDb plain = plain();
    List<Path> originals = originals(plain, "parquet");
    List<Outcome.Answered> right =
        originals.stream()
            .map(file -> Outcome.expectAnswer(plain, sum(file), options.timeLimitMs()))
            .toList();
    ContestCluster cluster = start("series");
    Contestant mangonel = resources.add(cluster.connect("series", Map.of()));
    Path directory = Files.createTempDirectory(data, "series");
    List<Double> times = new ArrayList<>();
    for (int i = 1; i <= files; i++) {
      Path file = Files.createLink(directory.resolve(i + ".parquet"), originals.get(i % ORIGINALS));
      times.add(answerMs(mangonel, sum(file), right.get(i % ORIGINALS)));
      if (i % Math.ceilDiv(files, SERIES_REPORTS) == 0) {
        out.printf(
            Locale.ROOT,
            "after %d files of %.1f ms each, %s%n",
            i,
            Figures.median(times),
            SchedulerMemory.of(cluster.schedulerPid()));
        times.clear();
      }
    }
  }

  /** Under DuckDB's own reading no file is divided. */
  void large(int rows, int runs) throws IOException {
    PlainDuckDb plain = plain();
    ContestCluster cluster = start("large");
    Contestant whole =
        resources.add(cluster.connect("whole", Map.of("mangonel_file_reading", "duckdb")));
    Contestant divided = resources.add(cluster.connect("divided", Map.of()));
    out.printf(
        "%-12s%8s%18s%14s%14s%n",
        "one file", "MB", "plain DuckDB, ms", "one task, ms", "divided, ms");
    for (String format : List.of("csv", "json")) {
      Path file = data.resolve("large." + format);
      plain.execute(
          """
          COPY (SELECT i %% 7 AS k, i AS n, i / 8 AS amount, DATE '2020-01-01' + (i %% 999)::INT AS day,
            md5(i::VARCHAR) AS token, 'text, ' || i AS s FROM range(%s) t(i)) TO %s\
          """
              .formatted(rows, Sql.literal(file.toString())));
      List<List<Double>> times = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
      for (int run = 0; run < runs; run++) {
        Outcome.Answered right = Outcome.expectAnswer(plain, sum(file), options.timeLimitMs());
        times.getFirst().add(right.ms());
        times.get(1).add(answerMs(whole, sum(file), right));
        times.getLast().add(answerMs(divided, sum(file), right));
      }
      out.printf(
          Locale.ROOT,
          "%-12s%8.0f%18.0f%14.0f%14.0f%n",
          format,
          Files.size(file) / 1e6,
          Figures.median(times.getFirst()),
          Figures.median(times.get(1)),
          Figures.median(times.getLast()));
      Files.delete(file);
    }
  }

  private static String sum(Path files) {
    return "SELECT k, count(*), sum(n)::BIGINT FROM %s WHERE n > 5 GROUP BY k ORDER BY k"
        .formatted(Sql.literal(files.toString()));
  }

  private double answerMs(Contestant contestant, String sql, Outcome.Answered right) {
    Outcome.Answered answered = Outcome.expectAnswer(contestant, sql, options.timeLimitMs());
    answered
        .answer()
        .differenceInOrder(right.answer())
        .ifPresent(difference -> {
          throw CommandFailure.failed("a wrong answer: " + difference);
        });
    return answered.ms();
  }

  private List<Path> originals(PlainDuckDb plain, String format) throws IOException {
    Path directory = Files.createTempDirectory(data, "originals");
    List<Path> files = new ArrayList<>();
    for (int i = 0; i < ORIGINALS; i++) {
      files.add(directory.resolve(i + "." + format));
      plain.execute(
          "COPY (SELECT i %% 7 AS k, i + %s AS n, 'text ' || i AS s FROM range(100) t(i)) TO %s"
              .formatted(i, Sql.literal(files.getLast().toString())));
    }
    return files;
  }

  private PlainDuckDb plain() {
    return resources.add(
        PlainDuckDb.open(
            options.executors(), options.memoryMb(), resources.directory().resolve("spill")));
  }

  private ContestCluster start(String name) {
    int executors = options.executors();
    return ContestCluster.start(
        new ContestCluster.Setup(
                name, resources.directory(), data, executors, 1, options.memoryMb() / executors)
            .withDecoding(false),
        resources);
  }
}
