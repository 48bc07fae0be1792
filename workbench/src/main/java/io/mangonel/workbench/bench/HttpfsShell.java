package io.mangonel.workbench.bench;

import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.ir.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** DuckDB's own shell with its extension httpfs, in a process beside the benchmark. */
final class HttpfsShell implements AutoCloseable {
  static final String VERSION = "1.5.1";
  private static final String END = "end of the answer";

  private final Process process;

  /**
   * @param extensions a directory below which the extension lies
   */
  HttpfsShell(Path executable, Path extensions, int threads, String address, StoreSettings store)
      throws IOException {
    Path extension;
    try (Stream<Path> all = Files.walk(extensions)) {
      extension =
          all.filter(path -> path.endsWith("httpfs.duckdb_extension")).findFirst().orElseThrow();
    }
    var builder =
        new ProcessBuilder(
            executable.toString(),
            "-unsigned",
            "-bail",
            "-list",
            "-noheader",
            "-init",
            "/dev/null");
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("AWS_") || name.equalsIgnoreCase("http_proxy"));
    process = builder.redirectErrorStream(true).start();
    var keys = Objects.requireNonNull(store.keys());
    rows(
        """
        SET autoinstall_known_extensions = false; SET threads = %s; LOAD %s;
        CREATE SECRET (TYPE s3, KEY_ID '%s', SECRET '%s', REGION '%s', ENDPOINT '%s',
          URL_STYLE 'path', USE_SSL false)\
        """
            .formatted(
                threads,
                Sql.literal(extension.toString()),
                keys.id(),
                keys.secret(),
                store.region(),
                address));
  }

  /** Runs a statement and returns the number of its rows. */
  int rows(String sql) throws IOException {
    process.outputWriter().append(sql).append("\n;\nSELECT '" + END + "';\n").flush();
    List<String> lines = new ArrayList<>();
    for (String line = process.inputReader().readLine();
        !END.equals(line);
        line = process.inputReader().readLine()) {
      if (line == null) {
        throw new IOException("DuckDB " + VERSION + " has ended: " + String.join("\n", lines));
      }
      lines.add(line);
    }
    return lines.size();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
