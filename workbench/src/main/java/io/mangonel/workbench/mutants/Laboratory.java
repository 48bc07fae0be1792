package io.mangonel.workbench.mutants;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tries mutants in a directory of its own: the changed classes go before the real ones on the class
 * path of a process that runs the core's scripts, and of one that runs the simulation.
 */
final class Laboratory implements AutoCloseable {
  /** A mutant that hangs has no verdict: the simulation bounds its own runs. */
  private static final long PROCESS_MAX_S = 300;

  /** A process ends before the optimizing compiler pays off, unless it runs more seeds. */
  private static final long FEW_SEEDS = 100;

  private static final List<String> QUICK_COMPILER = List.of("-XX:TieredStopAtLevel=1");
  private static final String SCRIPT_RUNNER = "io.mangonel.core.script.ScriptRunner";
  private static final String PROGRAM = "io.mangonel.workbench.Workbench";

  private final Sources sources;
  private final long seeds;
  private final long seedsAfterScript;
  private final List<MutantTable.Row> table;
  private final Path directory;
  private final Path runner;
  private final String classPath = System.getProperty("java.class.path");

  /** What a process left. */
  private record Ended(boolean inTime, int code, List<String> lines) {}

  /**
   * @param seeds of the simulation, at most, for a mutant
   * @param seedsAfterScript the same for one that a script caught
   */
  Laboratory(Sources sources, long seeds, long seedsAfterScript) throws IOException {
    this.sources = sources;
    this.seeds = seeds;
    this.seedsAfterScript = seedsAfterScript;
    this.table = MutantTable.read(sources.table());
    this.directory = Files.createTempDirectory("mangonel-mutants");
    this.runner = Files.createDirectory(directory.resolve("script-runner"));
    Sources.compile(sources.scriptRunner(), runner, classPath);
  }

  /**
   * The real classes: scripts and simulation must pass, or no verdict means anything.
   *
   * @return what failed
   */
  Optional<String> control() throws IOException, InterruptedException {
    Path scratch = Files.createDirectory(directory.resolve("control"));
    var failed = scripts(scratch, Optional.empty());
    return failed.isPresent() ? failed : simulation(scratch, 0, Math.min(seeds, FEW_SEEDS));
  }

  /** Returns why it does not fit the sources or does not compile. */
  Optional<String> misfit(Mutant mutant) throws IOException {
    try {
      compile(mutant, Files.createDirectories(directory.resolve(mutant.name())));
      return Optional.empty();
    } catch (SourceEdit.MisfitException | IllegalArgumentException misfit) {
      return Optional.of(String.valueOf(misfit.getMessage()));
    }
  }

  /** The table only decides what is tried first. A mutant survives only if all has been tried. */
  MutantVerdict tried(Mutant mutant) throws IOException, InterruptedException {
    var misfit = misfit(mutant);
    if (misfit.isPresent()) {
      return new MutantVerdict(mutant, Optional.empty(), Optional.empty(), misfit);
    }
    Path scratch = directory.resolve(mutant.name()).resolve("classes");
    var known = table.stream().filter(row -> row.mutant().equals(mutant.name())).findFirst();
    Optional<String> likely = known.flatMap(MutantTable.Row::script);
    Optional<Long> likelySeed = known.flatMap(MutantTable.Row::seed);
    try {
      Optional<String> script;
      Optional<String> seed;
      if (seedsAfterScript == 0 && known.isPresent() && likely.isEmpty()) {
        seed = simulation(scratch, likelySeed, seeds);
        script = seed.isPresent() ? Optional.empty() : scripts(scratch, likely);
      } else {
        script = scripts(scratch, likely);
        long count = script.isPresent() ? Math.min(seeds, seedsAfterScript) : seeds;
        seed = simulation(scratch, likelySeed, count);
      }
      return new MutantVerdict(mutant, script, seed, Optional.empty());
    } catch (NoVerdictException slow) {
      var trouble = Optional.of(String.valueOf(slow.getMessage()));
      return new MutantVerdict(mutant, Optional.empty(), Optional.empty(), trouble);
    }
  }

  /** What the explorer says of a mutant. */
  Optional<String> explored(Mutant mutant, int depth, int deathsEvery)
      throws IOException, InterruptedException {
    compile(mutant, Files.createDirectories(directory.resolve(mutant.name())));
    return failure(
        run(
            directory.resolve(mutant.name()).resolve("classes"),
            QUICK_COMPILER,
            List.of(
                PROGRAM,
                "explore",
                "--depth",
                "" + depth,
                "--faults",
                "1",
                "--deaths-every",
                "" + deathsEvery)));
  }

  private static final class NoVerdictException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoVerdictException(String message) {
      super(message);
    }
  }

  private void compile(Mutant mutant, Path scratch) throws IOException {
    Path classes = Files.createDirectories(scratch.resolve("classes"));
    Sources.compile(sources.plant(mutant, scratch.resolve("sources")), classes, classPath);
  }

  private Optional<String> scripts(Path classes, Optional<String> first)
      throws IOException, InterruptedException {
    var program = new ArrayList<>(List.of(SCRIPT_RUNNER, sources.scripts().toString()));
    first.ifPresent(program::add);
    return failure(run(classes, QUICK_COMPILER, program));
  }

  /** Runs the seeds below {@code count} until one fails, beginning with the likely one. */
  private Optional<String> simulation(Path classes, Optional<Long> likely, long count)
      throws IOException, InterruptedException {
    if (likely.isPresent() && likely.get() < count) {
      var failed = simulation(classes, likely.get(), 1);
      if (failed.isPresent()) {
        return failed;
      }
    }
    return simulation(classes, 0, count);
  }

  private Optional<String> simulation(Path classes, long first, long count)
      throws IOException, InterruptedException {
    if (count == 0) {
      return Optional.empty();
    }
    Ended ended =
        run(
            classes,
            count > FEW_SEEDS ? List.of() : QUICK_COMPILER,
            List.of(
                PROGRAM, "simulate", "--first=" + first, "--seeds=" + count, "--until-failure"));
    return failure(ended);
  }

  private static Optional<String> failure(Ended ended) {
    if (!ended.inTime) {
      throw new NoVerdictException("did not end within " + PROCESS_MAX_S + " s");
    }
    if (ended.code == 0) {
      return Optional.empty();
    }
    return ended.lines.stream()
        .filter(line -> line.startsWith("failed "))
        .findFirst()
        .map(line -> line.substring("failed ".length()))
        .or(() ->
            Optional.of(
                "ended with code "
                    + ended.code
                    + ": "
                    + ended.lines.stream().findFirst().orElse("no word")));
  }

  private Ended run(Path classes, List<String> jvmOptions, List<String> program)
      throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String path = String.join(File.pathSeparator, classes.toString(), runner.toString(), classPath);
    var command = new ArrayList<>(List.of(java, "-XX:+UseSerialGC", "-Xmx512m", "-cp", path));
    command.addAll(jvmOptions);
    command.addAll(program);
    Path output = Files.createTempFile(directory, "output", ".txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean inTime = process.waitFor(PROCESS_MAX_S, TimeUnit.SECONDS);
      return new Ended(inTime, inTime ? process.exitValue() : -1, Files.readAllLines(output));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /** Deletes everything that was written. */
  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
