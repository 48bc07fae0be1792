package io.mangonel.core.script;

import io.mangonel.state.MemoryStateBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Runs scripts without a test framework; {@code mutants} starts it against planted bugs. */
public final class ScriptRunner {
  private ScriptRunner() {}

  static List<Path> scripts(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".txt")).sorted().toList();
    }
  }

  /** The script with what its commands caused. */
  static String run(Path script, String text) {
    Path directory = Objects.requireNonNull(script.getParent());
    if (directory.endsWith("catalog")) {
      try (var store = MemoryStateBackend.open()) {
        return run(new CatalogScript(store)::apply, text);
      }
    }
    return run(
        directory.endsWith("owner") ? new OwnerScript()::apply : new AgentScript()::apply, text);
  }

  private static String run(UnaryOperator<String> core, String text) {
    var out = new StringBuilder();
    for (String block : text.strip().split("\n\n", -1)) {
      String command = block.split("\n----", -1)[0];
      String line =
          Arrays.stream(command.split("\n"))
              .filter(l -> !l.startsWith("#"))
              .findFirst()
              .orElseThrow();
      String caused = apply(core, line).strip();
      out.append(command).append("\n----\n").append(caused.isEmpty() ? "(nothing)" : caused);
      out.append("\n\n");
    }
    return out.toString().strip() + "\n";
  }

  /** {@code repeat N COMMAND} puts 1 to N in place of %, and shows what the last command caused. */
  private static String apply(UnaryOperator<String> core, String line) {
    if (!line.startsWith("repeat ")) {
      return core.apply(line);
    }
    String[] words = line.split(" ", 3);
    String caused = "";
    for (int i = 1; i <= Integer.parseInt(words[1]); i++) {
      caused = core.apply(words[2].replace("%", Integer.toString(i)));
    }
    return caused;
  }

  /**
   * Runs every script below a directory; says which failed first, and ends with 1 then.
   *
   * @param arguments the directory, and the scripts below it that are to run first
   */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    List<Path> first = Arrays.stream(arguments).skip(1).map(directory::resolve).toList();
    List<Path> all = new ArrayList<>(scripts(directory));
    all.sort(Comparator.comparing(script -> !first.contains(script)));
    for (Path script : all) {
      String difference = difference(script);
      if (!difference.isEmpty()) {
        System.out.println("failed " + directory.relativize(script) + ": " + difference);
        System.exit(1);
      }
    }
  }

  private static String difference(Path script) throws IOException {
    String expected = Files.readString(script);
    try {
      String[] want = expected.split("\n", -1);
      String[] have = run(script, expected).split("\n", -1);
      int line = Arrays.mismatch(want, have);
      return line < 0
          ? ""
          : "line " + (line + 1) + " is: " + (line < have.length ? have[line] : "the end");
    } catch (RuntimeException broken) {
      return broken.toString();
    }
  }
}
