package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.client.MangonelClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;

/** Clients that each repeat one piece of work without a pause. The first failure stops them all. */
final class UpgradeLoad implements AutoCloseable {
  private static final Duration BOUND = Duration.ofMinutes(2);

  private final List<Thread> threads = new ArrayList<>();
  private final List<AtomicInteger> rounds = new ArrayList<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final IntFunction<MangonelClient> connect;
  private volatile boolean stopped;

  /** The function gives the client for the number of a round. */
  UpgradeLoad(IntFunction<MangonelClient> connect) {
    this.connect = connect;
  }

  /** Starts a client, and returns the count of the rounds that it has finished. */
  AtomicInteger repeat(ObjIntConsumer<MangonelClient> work) {
    var done = new AtomicInteger();
    rounds.add(done);
    threads.add(Thread.ofPlatform().daemon().start(() -> run(work, done)));
    return done;
  }

  private void run(ObjIntConsumer<MangonelClient> work, AtomicInteger done) {
    while (!stopped && failures.isEmpty()) {
      try (MangonelClient client = connect.apply(done.get())) {
        work.accept(client, done.get());
        done.incrementAndGet();
      } catch (RuntimeException | AssertionError e) {
        failures.add(e);
      }
    }
  }

  /** Waits until every client has begun and finished another round. */
  void awaitRound(String step) {
    List<Integer> before = rounds.stream().map(AtomicInteger::get).toList();
    for (int i = 0; i < rounds.size(); i++) {
      AtomicInteger done = rounds.get(i);
      int wanted = before.get(i) + 2;
      await(step).atMost(BOUND).until(() -> done.get() >= wanted || !failures.isEmpty());
    }
    assertThat(failures).as(step).isEmpty();
  }

  /** Lets every client finish its round. */
  void finish() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      assertThat(thread.join(BOUND)).isTrue();
    }
    assertThat(failures).isEmpty();
  }

  @Override
  public void close() {
    stopped = true;
  }
}
