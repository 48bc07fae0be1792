package io.mangonel.cli.demo;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A query in whose middle every server is killed with -9. The executors come back with empty work
 * directories, so only the state store and the exchange survive.
 */
final class LightsOffStory {
  private final LocalCluster cluster;
  private final Path data;
  private final PrintStream out;
  private final TimeLine line = new TimeLine();

  LightsOffStory(LocalCluster cluster, Path data, PrintStream out) {
    this.cluster = cluster;
    this.data = data;
    this.out = out;
  }

  /** Tells it. Throws when the answer is wrong or a finished task ran again. */
  void tell() throws IOException {
    // The first uploads of a JVM are slow, and would look like the query's long tasks.
    LongQuery.warmUp(cluster);
    out.println("\n-- a query of some seconds, whose whole cluster is switched off in the middle");
    out.println(LongQuery.SQL);
    line.add("submitted");
    LongQuery query = LongQuery.submit(cluster);
    Instant middle = query.awaitMiddle();
    switchOff(query);
    Instant dark = Instant.now();
    cluster.start();
    cluster.awaitReady();
    line.add("lights on: the scheduler is back, with two executors that it has never seen");
    List<String> rows = query.rows();
    line.add("finished: the client that waited all the time has its rows");
    line.addStages(query.runs());
    out.println("\n" + line.text() + "\n");
    LongQuery.print(out, rows);
    // A task that ends while the servers are being killed has nobody to report to.
    TaskRuns runs = query.runs().unfinishedBetween(middle, dark);
    LongQuery.checkAnswer(out, rows, runs, data);
    if (runs.finishedRerun() > 0) {
      throw CommandFailure.failed("finished tasks were run again");
    }
  }

  private void switchOff(LongQuery query) throws IOException {
    Instant killedAt = Instant.now();
    ChildProcess.kill(
        Stream.concat(cluster.executors().stream(), cluster.schedulers().stream())
            .map(Server::process)
            .toList());
    TaskRuns then = query.runs();
    line.add(
        killedAt,
        "lights off: kill -9 of all servers: %d tasks finished, %d running"
            .formatted(
                then.runs().stream().filter(TaskRuns.Run::succeeded).count(),
                then.runningAt(killedAt).size()));
    for (Server executor : cluster.executors()) {
      ShuffleDirectory.delete(cluster.workDirectory(executor.name()));
    }
    line.add("the executors' work directories are deleted");
  }
}
