package io.mangonel.clients;

import io.mangonel.cli.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** A virtual environment with the packages of the notebook example, made once for all tests. */
public final class PythonEnvironment {
  private static final Path HOME = Path.of("target/clients/python").toAbsolutePath();
  private static final Path WANTED =
      Programs.CHECKOUT.resolve("examples/notebook/requirements.txt");
  private static final Path INSTALLED = HOME.resolve("requirements.txt");

  private PythonEnvironment() {}

  /** The path of one of its programs, such as {@code python}. */
  public static synchronized Path program(String name) throws IOException, InterruptedException {
    if (!Files.exists(INSTALLED) || Files.mismatch(INSTALLED, WANTED) >= 0) {
      Programs.require(
          "Python 3.11 or newer with venv",
          "python3 -c 'import ensurepip, sys; assert sys.version_info >= (3, 11)'");
      Programs.run(Programs.CHECKOUT, "python3", "-m", "venv", HOME.toString());
      Programs.run(
          HOME,
          "bin/python",
          "-m",
          "pip",
          "install",
          "--quiet",
          "--no-compile",
          "--only-binary=:all:",
          "-r",
          WANTED.toString());
      Files.copy(WANTED, INSTALLED, StandardCopyOption.REPLACE_EXISTING);
    }
    return HOME.resolve("bin").resolve(name);
  }
}
