package io.mangonel.cli;

import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Servers in this process that a {@link QueryWarmUp} gives work to. They share the JVM's code with
 * the real server and nothing else.
 */
sealed interface Practice extends AutoCloseable permits PracticeCluster, PracticeTasks {
  /**
   * Makes the tables. It may leave that unfinished once {@code wanted} is false, and then returns
   * false.
   */
  boolean prepare(BooleanSupplier wanted) throws IOException;

  /** Runs the query of this number, from 0 on. */
  void ask(int number) throws IOException;

  @Override
  void close();

  /**
   * Makes an authority and a node's certificate for one practice, so that a server with a login
   * opens no port without one.
   */
  static TlsFiles certificates(Path directory) throws IOException {
    var maker = new CertificateMaker(directory, directory.resolve("ca.key"));
    Duration lifetime = Duration.ofDays(1);
    maker.createAuthority(lifetime);
    maker.createNode(List.of("127.0.0.1"), lifetime);
    return TlsFiles.in(directory);
  }
}
