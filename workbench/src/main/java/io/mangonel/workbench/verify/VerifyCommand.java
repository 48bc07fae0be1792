package io.mangonel.workbench.verify;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.DirectoryOptions;
import io.mangonel.planner.distribute.JoinMode;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mangonel verify-sql}. */
@Command(
    name = "verify-sql",
    mixinStandardHelpOptions = true,
    header = "Run a suite of statements on a cluster and on plain DuckDB, and compare the answers.",
    description = {
      "",
      "A line for each statement that is not answered as plain DuckDB does in several stages, then"
          + " a table: right, whole (right, as one task), error (only the cluster fails) and wrong."
          + " Exit code 1 if any is wrong or an error, or if none is compared.",
      ""
    })
public final class VerifyCommand implements Callable<Integer> {
  private static final int SCALE_FACTOR_MAX = 100;

  @Mixin private DirectoryOptions directory = new DirectoryOptions();

  @Parameters(index = "0", paramLabel = "SUITE", description = "${COMPLETION-CANDIDATES}")
  private SuiteName suite = SuiteName.DIALECT;

  @Parameters(
      index = "1..*",
      paramLabel = "PATH",
      description = "For scripts: files in the sqllogictest format, or directories with *.test.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--join-mode",
      paramLabel = "MODE",
      split = ",",
      defaultValue = "hash",
      description =
          "${COMPLETION-CANDIDATES}, or several with commas between. In mode auto small tables run"
              + " as one stage. Default: ${DEFAULT-VALUE}.")
  private List<JoinMode> joinModes = List.of(JoinMode.HASH);

  @Option(
      names = "--sf",
      paramLabel = "F",
      description =
          "Scale factor of tpch and tpcds. Default: "
              + TpchSuite.SCALE_FACTOR
              + " and "
              + TpcdsSuite.SCALE_FACTOR
              + ".")
  private @Nullable Double scaleFactor;

  /** Which statements. */
  enum SuiteName {
    DIALECT,
    TPCH,
    TPCDS,
    SCRIPTS
  }

  /** Made by picocli. */
  VerifyCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintStream out = System.out;
    if ((suite == SuiteName.DIALECT || suite == SuiteName.SCRIPTS) && scaleFactor != null) {
      throw CommandFailure.usage("--sf is for tpch and tpcds: the others have tables of their own");
    }
    List<Path> scripts = scripts();
    boolean bad = false;
    try (Resources resources = Resources.in(directory.root().resolve("verify"))) {
      Suite loaded =
          switch (suite) {
            case DIALECT -> DialectSuite.make(resources.directory());
            case SCRIPTS ->
                new Suite(
                    Files.createDirectory(resources.directory().resolve("data")),
                    List.of(),
                    List.of());
            case TPCH -> TpchSuite.make(resources.directory(), scaleFactor(TpchSuite.SCALE_FACTOR));
            case TPCDS ->
                TpcdsSuite.make(resources.directory(), scaleFactor(TpcdsSuite.SCALE_FACTOR));
          };
      SuiteRun run = new SuiteRun(loaded, resources);
      for (JoinMode mode : joinModes) {
        out.println("join mode " + mode.name().toLowerCase(Locale.ROOT));
        Tally tally = scripts.isEmpty() ? run.verify(mode, out) : run.verify(scripts, mode, out);
        out.println(tally.table());
        if (tally.isEmpty()) {
          throw CommandFailure.failed(
              "no query was compared: scripts must make their own tables, and plain DuckDB must answer");
        }
        bad |= tally.isBad();
      }
    }
    if (bad) {
      throw CommandFailure.failed("not every statement was answered as by plain DuckDB");
    }
    return 0;
  }

  private List<Path> scripts() throws IOException {
    if (paths.isEmpty() == (suite == SuiteName.SCRIPTS)) {
      throw CommandFailure.usage(
          "scripts needs files or directories, and the other suites take none");
    }
    List<Path> scripts = new ArrayList<>();
    for (Path path : paths) {
      try (Stream<Path> below = Files.exists(path) ? Files.walk(path) : Stream.empty()) {
        if (!scripts.addAll(
            below
                .filter(Files::isRegularFile)
                .filter(file -> file.equals(path) || file.toString().endsWith(".test"))
                .sorted()
                .toList())) {
          throw CommandFailure.usage(path + " is neither a script nor a directory with *.test");
        }
      }
    }
    return scripts;
  }

  private double scaleFactor(double standard) {
    double chosen = scaleFactor == null ? standard : scaleFactor;
    if (!(chosen > 0 && chosen <= SCALE_FACTOR_MAX)) {
      throw CommandFailure.usage("--sf must be above 0 and at most " + SCALE_FACTOR_MAX);
    }
    return chosen;
  }
}
