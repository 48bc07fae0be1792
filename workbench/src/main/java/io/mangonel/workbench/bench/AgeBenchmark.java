package io.mangonel.workbench.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.cli.demo.Host;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.tpch.TpchGenerator;
import io.mangonel.tpch.TpchQueries;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestAnswer;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.Contestant;
import io.mangonel.workbench.contest.CpuByThread;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Compares young servers with old ones. A cluster runs all its rounds without a pause, because a
 * young one would compile in the turns of the others.
 */
final class AgeBenchmark {
  record Setup(Duration young, Duration old, int runs, int rounds) {}

  private final Setup setup;
  private final ClusterOptions options;
  private final Path data;
  private final Resources resources;
  private final List<ContestAnswer> expected = new ArrayList<>();
  private int turns;

  AgeBenchmark(Setup setup, ClusterOptions options, Path data, Resources resources) {
    this.setup = setup;
    this.options = options;
    this.data = data;
    this.resources = resources;
  }

  AgeReport run(PrintWriter progress) throws IOException {
    PlainDuckDb plain =
        resources.add(
            PlainDuckDb.open(
                options.executors(), options.memoryMb(), resources.directory().resolve("spill")));
    TpchGenerator.createViews(data).forEach(plain::execute);
    answers(plain).forEach(answered -> expected.add(answered.answer()));
    progress.printf("the old cluster works for %s s%n", setup.old.toSeconds());
    ContestCluster old = ContestCluster.start(servers("old"), resources);
    long untilNs = System.nanoTime() + setup.old.toNanos();
    List<Ageing.Turn> ageing = new ArrayList<>();
    while (System.nanoTime() - untilNs < 0) {
      ageing.add(new Ageing.Turn(old.cpuByThread().compiledMs(), turn(old, 1).getFirst()));
    }
    List<AgeReport.Run> runs = new ArrayList<>();
    for (int run = 1; run <= setup.runs; run++) {
      progress.printf("young cluster %s of %s%n", run, setup.runs);
      runs.add(new AgeReport.Run(youngTurn("young-" + run), turn(old, setup.rounds), round(plain)));
    }
    return new AgeReport(runs, new Ageing(ageing));
  }

  private ContestCluster.Setup servers(String name) throws IOException {
    int executors = options.executors();
    return new ContestCluster.Setup(
            name, resources.directory(), links(), executors, 1, options.memoryMb() / executors)
        .withDecoding(false);
  }

  private List<AgeReport.Round> youngTurn(String name) throws IOException {
    try (var young = ContestCluster.ready(servers(name), Host.LOCAL, List.of(), resources)) {
      Uninterruptibles.sleepUninterruptibly(setup.young);
      return turn(young, setup.rounds);
    }
  }

  private List<AgeReport.Round> turn(ContestCluster cluster, int count) throws IOException {
    try (ClusterClient client = cluster.connect("bench", Map.of())) {
      for (String view : TpchGenerator.createViews(linkedAnew())) {
        Outcome.expectAnswer(client, view, options.timeLimitMs());
      }
      List<AgeReport.Round> rounds = new ArrayList<>();
      while (rounds.size() < count) {
        CpuByThread before = cluster.cpuByThread();
        List<Outcome.Answered> answers = answers(client);
        rounds.add(checked(answers, cluster.cpuByThread().since(before)));
      }
      return rounds;
    }
  }

  private AgeReport.Round round(PlainDuckDb plain) {
    List<Outcome.Answered> answers = answers(plain);
    long cpuMs = answers.stream().mapToLong(Outcome.Answered::cpuMs).sum();
    return checked(answers, Map.of(CpuByThread.Kind.TASKS, (double) cpuMs));
  }

  private List<Outcome.Answered> answers(Contestant contestant) {
    return IntStream.rangeClosed(1, TpchQueries.COUNT)
        .mapToObj(query ->
            Outcome.expectAnswer(contestant, TpchQueries.text(query), options.timeLimitMs()))
        .toList();
  }

  private AgeReport.Round checked(
      List<Outcome.Answered> answers, Map<CpuByThread.Kind, Double> cpuMs) {
    for (int i = 0; i < answers.size(); i++) {
      Optional<String> difference = answers.get(i).answer().differenceTo(expected.get(i));
      if (difference.isPresent()) {
        throw CommandFailure.failed(
            "query " + (i + 1) + " has a wrong answer: " + difference.get());
      }
    }
    return new AgeReport.Round(answers.stream().map(Outcome.Answered::ms).toList(), cpuMs);
  }

  private Path links() throws IOException {
    return Files.createDirectories(resources.directory().resolve("tables"));
  }

  /** Returns a new directory with hard links to the tables' files. */
  private Path linkedAnew() throws IOException {
    Path directory = links().resolve(Integer.toString(turns++));
    for (String table : TpchGenerator.TABLES) {
      Path folder = Files.createDirectories(directory.resolve(table));
      try (DirectoryStream<Path> files = Files.newDirectoryStream(data.resolve(table))) {
        for (Path file : files) {
          Files.createLink(folder.resolve(file.getFileName()), file);
        }
      }
    }
    return directory;
  }
}
