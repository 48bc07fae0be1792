package io.mangonel.workbench;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.cli.Main;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Halves the cost of starting the servers of a test class. They get this JVM's class path and
 * options, which name an archive of classes, and this makes that archive.
 */
public final class QuickServers implements BeforeAllCallback {
  private static final String ARCHIVE_OPTION = "-XX:SharedArchiveFile=";
  private static final String CLASS_PATH = "java.class.path";

  private static boolean prepared;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
    prepare();
  }

  /** Returns the command that runs a program as servers are run. */
  public static List<String> command(Class<?> program, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty(CLASS_PATH), program.getName()));
    command.addAll(List.of(arguments));
    return command;
  }

  private static synchronized void prepare() throws IOException, InterruptedException {
    // The engine is a directory unless it was packaged, and the JVM archives only from jars.
    if (prepared
        || !Main.class
            .getProtectionDomain()
            .getCodeSource()
            .getLocation()
            .getPath()
            .endsWith(".jar")) {
      return;
    }
    prepared = true;
    Map<Boolean, String> byJar =
        Stream.of(System.getProperty(CLASS_PATH).split(File.pathSeparator))
            .collect(
                Collectors.partitioningBy(
                    entry -> entry.endsWith(".jar"), Collectors.joining(File.pathSeparator)));
    // An archive has only jars, and fits each class path that begins with them.
    List<String> training = command(Main.class, "sql", "-c", "SELECT count(*) FROM range(9)");
    training.set(training.indexOf("-cp") + 1, byJar.get(true));
    training.replaceAll(word -> word.replace(ARCHIVE_OPTION, "-XX:ArchiveClassesAtExit="));
    run(training);
    System.setProperty(CLASS_PATH, byJar.get(true) + File.pathSeparator + byJar.get(false));
    // Without this option a JVM ignores an archive that does not fit.
    List<String> check = command(Main.class, "--help");
    check.add(1, "-Xshare:on");
    run(check);
  }

  private static void run(List<String> command) throws IOException, InterruptedException {
    Path log = Files.createTempFile("quick-servers", ".log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      process.destroyForcibly();
      Files.delete(log);
    }
  }
}
