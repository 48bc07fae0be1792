package io.mangonel.cli;

import io.mangonel.executor.warmup.PracticeExecutor;
import io.mangonel.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * The practice of a process that is only an executor. Queries in stages take turns with look-ups.
 */
final class PracticeTasks implements Practice {
  static final int QUERIES = 60;

  private final PracticeExecutor executor;

  private PracticeTasks(PracticeExecutor executor) {
    this.executor = executor;
  }

  /**
   * @param directory is empty, and only this user can read it
   * @param secured whether its ports require {@linkplain Practice#certificates certificates}
   */
  static PracticeTasks start(Path directory, boolean secured) throws IOException {
    NodeTls tls = secured ? new NodeTls(Practice.certificates(directory.resolve("tls"))) : null;
    return new PracticeTasks(PracticeExecutor.start(directory, tls));
  }

  @Override
  public boolean prepare(BooleanSupplier wanted) throws IOException {
    executor.prepare();
    return true;
  }

  @Override
  public void ask(int number) throws IOException {
    var _ = number % 2 == 0 ? executor.query(number) : executor.lookUp(number);
  }

  @Override
  public void close() {
    executor.close();
  }
}
