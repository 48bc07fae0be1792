package io.mangonel.cli.options;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads secrets from files and from the terminal. No option takes one, because others can see a
 * command line.
 */
public final class Passwords {
  private Passwords() {}

  /** Returns the first line of a file. */
  public static String read(String option, Path file) {
    try (BufferedReader reader = Files.newBufferedReader(file)) {
      String line = reader.readLine();
      if (line == null || line.isEmpty()) {
        throw CommandFailure.usage(option + " " + file + " has nothing in its first line");
      }
      return line;
    } catch (IOException e) {
      throw CommandFailure.usage(option + " " + file + " cannot be read");
    }
  }

  /**
   * Asks without an echo.
   *
   * @param otherwise what to do where there is no terminal
   */
  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal.
  public static String ask(String prompt, String otherwise) {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw CommandFailure.usage("there is no terminal to ask for the password: " + otherwise);
    }
    char[] typed = console.readPassword("%s", prompt);
    if (typed == null || typed.length == 0) {
      throw CommandFailure.usage("no password was given");
    }
    return new String(typed);
  }
}
