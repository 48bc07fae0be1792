package io.mangonel.workbench.trouble;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An etcd 3.7, for what Debian's 3.4 does not do. Go builds it from {@code src/etcd}, which pins
 * the version; that takes a minute on a new machine, and a second later on.
 */
final class NewerEtcd {
  private static final long BUILD_MAX_S = 400;

  private static @Nullable Path executable;

  private NewerEtcd() {}

  static synchronized Path executable() throws IOException, InterruptedException {
    if (executable == null) {
      executable = namedOrBuilt();
    }
    return executable;
  }

  private static Path namedOrBuilt() throws IOException, InterruptedException {
    String named = System.getProperty("mangonel.etcd.newer", "");
    if (!named.isEmpty()) {
      return Path.of(named);
    }
    Path built = Path.of("target", "etcd-newer").toAbsolutePath();
    Path log = Files.createTempFile("etcd-build", ".log");
    Process build =
        new ProcessBuilder("src/etcd/build", built.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (!build.waitFor(BUILD_MAX_S, TimeUnit.SECONDS) || build.exitValue() != 0) {
      build.destroyForcibly();
      throw new AssertionError("etcd 3.7 is not built:\n" + Files.readString(log));
    }
    Files.delete(log);
    return built;
  }
}
