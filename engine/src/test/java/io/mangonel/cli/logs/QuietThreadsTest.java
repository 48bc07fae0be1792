package io.mangonel.cli.logs;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.internal.GrpcUtil;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QuietThreadsTest {
  private final LoggerContext context = new LoggerContext();
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final Logger logger = context.getLogger("test");

  @BeforeEach
  void listen() {
    context.addTurboFilter(new QuietThreads.Filter());
    lines.setContext(context);
    lines.start();
    logger.addAppender(lines);
  }

  @Test
  void silencesAThreadAndItsDescendantsUntilItIsClosed() throws Exception {
    try (var older = Executors.newSingleThreadExecutor();
        var younger = Executors.newSingleThreadExecutor()) {
      older.submit(() -> logger.info("first")).get();
      try (var _ = QuietThreads.begin()) {
        logger.error("quiet");
        younger.submit(() -> logger.warn("child")).get();
        younger.submit(() -> onNewThread(() -> logger.info("grandchild"))).get();
        older.submit(() -> logger.info("older")).get();
      }
      logger.info("parent again");
      younger.submit(() -> logger.info("child again")).get();
    }
    assertThat(messages()).containsExactly("first", "older", "parent again", "child again");
  }

  @Test
  void aThreadOfGrpcThatAQuietOneStartsLogsAndSoDoItsChildren() throws Exception {
    Executor shared = GrpcUtil.SHARED_CHANNEL_EXECUTOR.create();
    try (var _ = QuietThreads.begin()) {
      var work =
          new FutureTask<>(() -> {
            logger.info("shared");
            return onNewThread(() -> logger.info("call"));
          });
      shared.execute(work);
      work.get();
    } finally {
      GrpcUtil.SHARED_CHANNEL_EXECUTOR.close(shared);
    }
    assertThat(messages()).containsExactly("shared", "call");
  }

  private static boolean onNewThread(Runnable action)
      throws InterruptedException, ExecutionException {
    var task = new FutureTask<>(action, true);
    Thread.ofVirtual().start(task);
    return task.get();
  }

  private List<String> messages() {
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
