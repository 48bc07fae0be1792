package io.mangonel.cli;

import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;

/**
 * The part of the rehearsal that needs many rows. Only large tables are divided by their costs, and
 * only a large answer is fetched from a file. A server's first real query would otherwise load and
 * link that code.
 */
final class LargeRehearsal {
  /** The largest table then has four million rows. */
  private static final int SCALE = 500;

  private static final String LARGE_ANSWER = "FROM visits WHERE shop = 1";

  private LargeRehearsal() {}

  /**
   * @param data one of the cluster's data directories, below which the tables are left
   */
  static void run(HostAndPort address, Path data) throws IOException {
    Path tables = Files.createTempDirectory(data, "large");
    try (var connection =
        SchedulerConnection.forStatements(address, "large", data.toString(), new TreeMap<>())) {
      for (String statement : PracticeStatements.tables(tables, SCALE)) {
        connection.run(statement);
      }
      for (String query : PracticeStatements.divided()) {
        connection.run(query);
      }
      connection.run(LARGE_ANSWER);
    }
  }
}
