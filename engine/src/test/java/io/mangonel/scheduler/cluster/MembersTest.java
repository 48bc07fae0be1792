package io.mangonel.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.Incarnation;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.store.FencedStore;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.Keyspace;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a scheduler makes of the keys that others have stored. */
class MembersTest {
  private final StateBackend backend = MemoryStateBackend.open();
  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    backend.close();
    assertThat(fatal).isEmpty();
  }

  /** Rule D7: the first may reach the core while the job's claim is still being loaded. */
  @Test
  void aCancelMarkIsToldWithEachList() {
    var mark = new StateBackend.Operation.Put(Keyspace.CANCELS, "job", Bytes.EMPTY);
    var _ = backend.commit(List.of(), List.of(mark));
    try (var events = new EventQueue();
        var members = new Members(backend, new StoredState(backend), events, _ -> {}, fatal::add)) {
      members.leave(); // Each start then lists once.

      members.start(List::of);
      assertThat(events.size()).as("the schedulers and the mark").isEqualTo(2);
      members.start(List::of);
      assertThat(events.size()).isEqualTo(4);
    }
  }

  @Test
  void aPeerWhoseNameCannotBeCalledEndsNobody(@TempDir Path data) throws Exception {
    var _ = FencedStore.registerAmong(backend, new Incarnation("odd"), "my_scheduler:1", 5, 60_000);
    var config = SchedulerConfig.local("memory", List.of(data));

    try (var scheduler = SchedulerServer.startAmong(config, backend, _ -> List.of(), fatal::add)) {
      var request =
          new StatementRequest("SHOW TABLES", "ada", null, null, data.toString(), new TreeMap<>());
      assertThat(scheduler.queries().describe(request)).isInstanceOf(Answer.Ok.class);
    }
  }
}
