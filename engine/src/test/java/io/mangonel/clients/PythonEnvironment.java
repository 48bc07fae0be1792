package io.mangonel.clients;

import io.mangonel.cli.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Virtual environments of Python, each made once for all tests. */
public final class PythonEnvironment {
  private static final Path HOMES = Path.of("target/clients").toAbsolutePath();
  private static final Path NOTEBOOK =
      Programs.CHECKOUT.resolve("examples/notebook/requirements.txt");

  private PythonEnvironment() {}

  /** A program, such as {@code python}, among the packages of the notebook example. */
  public static Path program(String name) throws IOException, InterruptedException {
    return python("python", NOTEBOOK).resolveSibling(name);
  }

  /** An interpreter that has the required packages. */
  static synchronized Path python(String name, Path requirements)
      throws IOException, InterruptedException {
    Path home = HOMES.resolve(name);
    Path installed = home.resolve("requirements.txt");
    if (!Files.exists(installed) || Files.mismatch(installed, requirements) >= 0) {
      Programs.run(Programs.CHECKOUT, interpreter(), "-m", "venv", "--clear", home.toString());
      Programs.run(
          home,
          "bin/python",
          "-m",
          "pip",
          "install",
          "--quiet",
          "--no-compile",
          "--only-binary=:all:",
          "-r",
          requirements.toAbsolutePath().toString());
      Files.copy(requirements, installed);
    }
    return home.resolve("bin/python");
  }

  private static String interpreter() throws IOException, InterruptedException {
    Programs.require("the Python of .python-version", "scripts/python");
    return Programs.run(Programs.CHECKOUT, "scripts/python").strip();
  }
}
