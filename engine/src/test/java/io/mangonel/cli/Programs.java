package io.mangonel.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs the other programs that tests need, such as Git and Maven. */
public final class Programs {
  /** The root of the checkout. Tests run in the directory of their module. */
  public static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  private static final long RUN_MAX_S = 480;

  /** How a program ended. */
  public record Ended(int code, String output, String errors) {}

  private Programs() {}

  /** Runs a command that has to succeed, and returns its standard output. */
  public static String run(Path directory, String... command)
      throws IOException, InterruptedException {
    Ended ended = attempt(directory, command);
    assertThat(ended.code())
        .as("%s%n%s%s", String.join(" ", command), ended.output(), ended.errors())
        .isZero();
    return ended.output();
  }

  /** Runs a command to its end, with the JDK of the tests as {@code JAVA_HOME}. */
  public static Ended attempt(Path directory, String... command)
      throws IOException, InterruptedException {
    Path out = Files.createTempFile("program", ".out");
    Path err = Files.createTempFile("program", ".err");
    var builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    try (var program = new MangonelProcess(builder.start(), out, err)) {
      boolean ended = program.process().waitFor(RUN_MAX_S, TimeUnit.SECONDS);
      assertThat(ended).as("%s ends: %s", command[0], program.errors()).isTrue();
      return new Ended(program.process().exitValue(), program.output(), program.errors());
    } finally {
      Files.delete(out);
      Files.delete(err);
    }
  }

  /** Skips the test if a shell command fails, or fails the test where everything is required. */
  public static void require(String what, String probe) throws IOException, InterruptedException {
    boolean present = attempt(CHECKOUT, "sh", "-c", probe).code() == 0;
    if (System.getProperty("mangonel.require", "").equals("all")) {
      assertThat(present).as("this test needs " + what).isTrue();
    }
    assumeTrue(present, "this test needs " + what);
  }

  /** The local repository of the Maven that runs the tests. */
  public static Path mavenRepository() {
    return Path.of(
        System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
  }
}
