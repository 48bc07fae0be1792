package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.script.Fragments;
import io.mangonel.files.FileProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The file that {@code --file} names. */
final class QueryFile {
  private QueryFile() {}

  /** Returns its queries, of which there is at least one. */
  static List<String> read(Path file) {
    try {
      List<String> found = Fragments.statements(Files.readString(file));
      if (found.isEmpty()) {
        throw CommandFailure.usage("--file " + file + " has no query");
      }
      return found;
    } catch (IOException unreadable) {
      throw CommandFailure.usage(
          "cannot read --file " + file + " as UTF-8: " + FileProblem.reason(file, unreadable));
    }
  }
}
