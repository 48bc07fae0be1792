package io.mangonel.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A look at the path "hung" ends only when its share is back. */
@Timeout(30)
class ShareLooksTest {
  private final ShareLooks looks = new ShareLooks(2, 500);
  private final CountDownLatch back = new CountDownLatch(1);
  private final AtomicInteger hung = new AtomicInteger();

  private String look(String path) {
    if (path.equals("hung")) {
      hung.incrementAndGet();
      Uninterruptibles.awaitUninterruptibly(back);
    }
    return path;
  }

  @AfterEach
  void heal() {
    back.countDown();
  }

  @Test
  void whatAnswersAheadOfAHungShareIsKept() {
    assertThat(looks.each(List.of("a", "b", "hung", "c"), this::look)).containsExactly("a", "b");
    assertThat(looks.of(() -> Thread.currentThread().isVirtual())).contains(false);
  }

  @Test
  void aHungShareKeepsFewThreadsAndGivesThemBack() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(looks.of(() -> look("hung"))).isEmpty();
    }
    assertThat(hung).hasValue(2);

    heal();
    await().until(() -> looks.of(() -> look("a")), Optional::isPresent);
  }
}
