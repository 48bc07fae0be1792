package io.mangonel.cli;

import io.mangonel.cli.client.FilesReport;
import io.mangonel.cli.client.StatementSession;
import io.mangonel.cli.logs.ServerLogging;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cli.options.DataOptions;
import io.mangonel.cli.options.LoginOptions;
import io.mangonel.cli.options.RetryOptions;
import io.mangonel.cli.terminal.Printable;
import io.mangonel.client.ClientLogin;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mangonel files}: tells how files are read. */
@Command(
    mixinStandardHelpOptions = true,
    name = "files",
    header = "Show how files are read.",
    synopsisSubcommandLabel = "COMMAND")
final class FilesCommand {
  /** Made by picocli. */
  FilesCommand() {}

  @Command(
      mixinStandardHelpOptions = true,
      name = "check",
      header = "Show how a file or glob is read, and what is doubtful in it.",
      description = {
        "",
        "The exit code is 1 if something is doubtful or cannot be read.",
        "",
        "  mangonel files check 'exports/*.csv'",
        ""
      })
  int check(
      @Parameters(paramLabel = "PATH", description = "A file, or a glob in quotes.") String path,
      @Option(
              names = "--url",
              split = ",",
              paramLabel = "H:P",
              description =
                  "Scheduler to ask; of several, the first that answers. Default: none, run here.")
          @Nullable List<String> urls,
      @Option(
              names = "--format",
              paramLabel = "FORMAT",
              defaultValue = "table",
              description = "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
          AdminFormat format,
      @Mixin RetryOptions retry,
      @Mixin LoginOptions login,
      @Mixin DataOptions data)
      throws IOException {
    ServerLogging.silenceLibraries();
    if (urls != null) {
      return report(
          urls.stream().map(HostAndPort::parse).toList(), login.checked(urls), retry, path, format);
    }
    try (EmbeddedCluster cluster =
        EmbeddedCluster.forStatements(data.checkedOrCurrent(), data.storesOrAllBuckets())) {
      return report(List.of(cluster.address()), ClientLogin.NONE, retry, path, format);
    }
  }

  private static int report(
      List<HostAndPort> addresses,
      ClientLogin login,
      RetryOptions retry,
      String path,
      AdminFormat format)
      throws IOException {
    try (var session =
        new StatementSession(
            addresses,
            login,
            new TreeMap<>(),
            retry.checkedMs(),
            line -> System.err.println("mangonel: " + Printable.line(line)))) {
      FilesReport report = FilesReport.ask(session, path);
      System.out.println(
          format == AdminFormat.json ? Printable.json(report.json().toString()) : report.text());
      return report.isDoubtful() ? 1 : 0;
    }
  }
}
