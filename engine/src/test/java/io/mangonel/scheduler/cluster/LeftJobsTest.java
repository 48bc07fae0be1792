package io.mangonel.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.owner.Event;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.store.FencedStore;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.wire.scheduler.LeftJob;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Rule T4: of a scheduler that ends in good order others know the jobs without a look at the store,
 * which has never seen the one here.
 */
class LeftJobsTest {
  private static final Incarnation LEAVING = new Incarnation("a");
  private static final JobId JOB = new JobId("20260101-000000-000-00000001");
  private static final List<LeftJob> LEFT = List.of(new LeftJob(JOB, 3, true));
  private static final Event.Orphan ORPHAN = new Event.Orphan(JOB, LEAVING, true);

  private final StateBackend backend = MemoryStateBackend.open();
  private final StoredState stored = new StoredState(backend);
  private final FencedStore leaving = register(LEAVING, "h:1");
  private final Takeovers takeovers = new Takeovers(register(new Incarnation("b"), "h:2"), stored);
  private final Members members =
      new Members(
          backend,
          stored,
          new EventQueue(),
          _ -> {},
          bug -> {
            throw new AssertionError(bug);
          });

  /** What the core is told, each time somebody is gone. */
  private final List<List<Event.Orphan>> told = new CopyOnWriteArrayList<>();

  private FencedStore register(Incarnation incarnation, String address) {
    return FencedStore.registerAmong(backend, incarnation, address, 5, 60_000);
  }

  @BeforeEach
  void start() {
    members.start(() -> {
      List<Event.Orphan> known = takeovers.known(members.lately(), members::isPresent);
      told.add(known);
      return known;
    });
    assertThat(members.isPresent(LEAVING)).isTrue();
  }

  @AfterEach
  void close() {
    members.close();
    backend.close();
  }

  private void awaitEnd() {
    leaving.letGo();
    await().atMost(Duration.ofSeconds(30)).until(() -> !told.isEmpty());
  }

  @Test
  void theyAreKnownOnceTheirOwnerHasNoKey() {
    members.left(LEAVING, LEFT);
    assertThat(told).isEmpty();
    awaitEnd();
    assertThat(told).containsExactly(List.of(ORPHAN));
    await().atMost(Duration.ofSeconds(30)).until(() -> members.lately().headers().isEmpty());
  }

  @Test
  void whatIsSaidLaterThanTheStoreTellsItsEndCounts() {
    awaitEnd();
    members.left(LEAVING, LEFT);
    assertThat(told).containsExactly(List.of(), List.of(ORPHAN));
    assertThat(members.lately().headers()).isEmpty();
  }
}
