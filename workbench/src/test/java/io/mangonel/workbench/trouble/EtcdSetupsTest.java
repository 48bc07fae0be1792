package io.mangonel.workbench.trouble;

import static io.mangonel.state.Keyspace.ACTIVE_JOBS;
import static io.mangonel.state.Keyspace.SCHEDULERS;
import static io.mangonel.workbench.trouble.StoreAnswers.known;
import static io.mangonel.workbench.trouble.StoreAnswers.renewed;
import static io.mangonel.workbench.trouble.StoreAnswers.space;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.mangonel.cli.demo.FreePorts;
import io.mangonel.core.Bytes;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Change;
import io.mangonel.state.StateBackend.CommitOutcome;
import io.mangonel.state.StateBackend.Guard;
import io.mangonel.state.StateBackend.Lease;
import io.mangonel.state.StateBackend.Operation;
import io.mangonel.state.StateBackend.Space;
import io.mangonel.state.StateException;
import io.mangonel.state.etcd.EtcdAccess;
import io.mangonel.state.etcd.EtcdStateBackend;
import io.mangonel.workbench.etcd.EtcdMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** etcd as people set it up: tokens that end, users with few rights, ports, quotas. */
class EtcdSetupsTest {
  private static final Duration BOUND = Duration.ofSeconds(60);
  private static final String USER = "worker";
  private static final String PASSWORD = "s3cret";
  private static final int ROUNDS = 6;
  private static final long LEASE_MS = 600_000;

  /** At the usual cost, a login to an unoptimized etcd can take as long as a token lives. */
  private static final String QUICK_LOGINS = "--bcrypt-cost=4";

  private static final long QUOTA_BYTES = 8L << 20;

  @TempDir private static Path shared;
  @TempDir private Path directory;

  /** A second is the shortest that either kind lives. */
  enum Tokens {
    SIMPLE_OF_DEBIAN,
    SIMPLE,
    JWT;

    Path executable() throws IOException, InterruptedException {
      return this == SIMPLE_OF_DEBIAN ? RequiredEtcd.executable() : NewerEtcd.executable();
    }

    List<String> options() throws IOException {
      return switch (this) {
        case SIMPLE_OF_DEBIAN, SIMPLE -> List.of(QUICK_LOGINS, "--auth-token-ttl=1");
        case JWT -> {
          Path secret =
              Files.writeString(shared.resolve("jwt"), "a secret of at least 32 bytes....");
          yield List.of(
              QUICK_LOGINS, "--auth-token=jwt,sign-method=HS256,ttl=1s,priv-key=" + secret);
        }
      };
    }
  }

  private EtcdMembers start(Path executable, long quotaBytes, List<String> options)
      throws IOException {
    return EtcdMembers.start(
        executable, directory, new EtcdMembers.Setup(1, quotaBytes, "http", options));
  }

  private static Client admin(EtcdMembers etcd) {
    Client admin = Client.builder().endpoints(etcd.endpoints()).build();
    await()
        .atMost(BOUND)
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .until(() -> EtcdUsers.done(admin.getKVClient().get(EtcdUsers.text("any"))));
    return admin;
  }

  private static Client root(EtcdMembers etcd) {
    return Client.builder()
        .endpoints(etcd.endpoints())
        .user(EtcdUsers.text(EtcdUsers.ROOT))
        .password(EtcdUsers.text(EtcdUsers.ROOT_PASSWORD))
        .build();
  }

  private static StateBackend open(EtcdMembers etcd, boolean login) {
    var settings =
        new EtcdAccess.Settings(
            EtcdAccess.Settings.STANDARD_PREFIX,
            login ? new EtcdAccess.Login(USER, PASSWORD) : null,
            EtcdAccess.Tls.NONE);
    return EtcdStateBackend.open(new EtcdAccess(EtcdAccess.endpoints(etcd.endpoints()), settings));
  }

  private static Operation put(String key, Lease lease) {
    return new Operation.PutLeased(SCHEDULERS, key, Bytes.of(new byte[1]), lease.id());
  }

  /**
   * Changes the roles, which outdates every JWT. etcd rounds a JWT's expiry down to a whole second,
   * so a new token may have expired already. jetcd does not log in again for this call.
   */
  private static void addRole(EtcdMembers etcd) {
    await()
        .atMost(BOUND)
        .ignoreExceptionsMatching(e -> e.toString().contains("invalid auth token"))
        .until(() -> {
          try (Client root = root(etcd)) {
            return EtcdUsers.done(root.getAuthClient().roleAdd(EtcdUsers.text("another")));
          }
        });
  }

  /**
   * A watch whose token is refused begins again at the present, so it may miss the first writes.
   */
  private static void writeUntilHeard(
      StateBackend store, List<Guard> fence, Operation write, Queue<Change> changes) {
    await()
        .atMost(BOUND)
        .untilAsserted(() -> {
          assertThat(store.commit(fence, List.of(write))).isInstanceOf(CommitOutcome.Done.class);
          assertThat(changes)
              .anyMatch(change ->
                  change instanceof Change.Put put && put.entry().key().equals(write.key()));
        });
  }

  @Test
  void aTokenThatEndsStopsNothing() throws Exception {
    assertOutlivesTokens(Tokens.SIMPLE_OF_DEBIAN);
  }

  @ParameterizedTest
  @EnumSource(names = {"SIMPLE", "JWT"})
  @Tag("long")
  void norDoesOneOfANewerEtcd(Tokens tokens) throws Exception {
    assertOutlivesTokens(tokens);
  }

  private void assertOutlivesTokens(Tokens tokens) throws Exception {
    Queue<Change> changes = new ConcurrentLinkedQueue<>();
    try (EtcdMembers etcd = start(tokens.executable(), 0, tokens.options());
        Client admin = admin(etcd)) {
      EtcdUsers.closeToOthers(admin, USER, PASSWORD);
      try (StateBackend store = open(etcd, true)) {
        Lease lease = store.grantLease(LEASE_MS);
        assertThat(known(() -> store.commit(List.of(), List.of(put("me", lease)))))
            .isInstanceOf(CommitOutcome.Done.class);
        long created = store.get(SCHEDULERS, "me").orElseThrow().createRevision();
        List<Guard> fence = List.of(new Guard.CreateRevision(SCHEDULERS, "me", created));
        for (int i = 0; i < ROUNDS; i++) {
          assertThat(renewed(lease)).isTrue();
          if (i % 3 == 0) { // Each kind of call is now and then the first to show an old token.
            assertThat(known(() -> store.commit(fence, List.of(put("me", lease)))))
                .isInstanceOf(CommitOutcome.Done.class);
          }
          if (i == 1) {
            addRole(etcd);
            assertThat(renewed(lease)).isTrue();
          }
          if (i % 3 == 1) {
            store.watch(SCHEDULERS, "", changes::add).close();
          }
          await().pollDelay(Duration.ofMillis(600)).until(() -> true);
        }
        try (var _ = store.watch(SCHEDULERS, "", changes::add)) {
          writeUntilHeard(store, fence, put("you", lease), changes);
          changes.clear();
          etcd.kill(0); // Simple tokens end with the process, and watches break.
          etcd.startAgain(0);
          await()
              .atMost(BOUND)
              .ignoreExceptionsInstanceOf(StateException.class)
              .until(lease::keepAlive);
          await().atMost(BOUND).until(() -> changes.contains(new Change.Lost()));
          writeUntilHeard(store, fence, put("her", lease), changes);
          assertThat(renewed(lease)).isTrue();
        }
      }
    }
  }

  /**
   * Commits that fail replace the connection, also while a watch is trying to begin again on it.
   */
  @Test
  @Tag("long")
  void watchesOutliveConnectionsThatAreReplacedWhileEtcdIsDown() throws Exception {
    Queue<Change> changes = new ConcurrentLinkedQueue<>();
    Bytes value = Bytes.of(new byte[1]);
    try (EtcdMembers etcd = start(NewerEtcd.executable(), 0, List.of());
        StateBackend store = open(etcd, false);
        var _ = store.watch(ACTIVE_JOBS, "", changes::add)) {
      etcd.kill(0);
      await()
          .atMost(BOUND)
          .during(Duration.ofSeconds(4))
          .until(() -> !(store.put(ACTIVE_JOBS, "a", value) instanceof CommitOutcome.Done));
      etcd.startAgain(0);
      await()
          .atMost(BOUND)
          .untilAsserted(() -> {
            assertThat(store.put(ACTIVE_JOBS, "a", value)).isInstanceOf(CommitOutcome.Done.class);
            assertThat(changes).anyMatch(Change.Put.class::isInstance);
          });
    }
  }

  @Test
  @Tag("long")
  void aChangedPasswordIsReadFromItsFile() throws Exception {
    Path file = Files.writeString(directory.resolve("password"), PASSWORD);
    var settings =
        new EtcdAccess.Settings(
            EtcdAccess.Settings.STANDARD_PREFIX,
            EtcdAccess.Login.read(USER, file),
            EtcdAccess.Tls.NONE);
    try (EtcdMembers etcd = start(NewerEtcd.executable(), 0, List.of(QUICK_LOGINS));
        Client admin = admin(etcd)) {
      EtcdUsers.closeToOthers(admin, USER, PASSWORD);
      var access = new EtcdAccess(EtcdAccess.endpoints(etcd.endpoints()), settings);
      try (StateBackend store = EtcdStateBackend.open(access);
          Client root = root(etcd)) {
        var _ =
            root.getAuthClient()
                .userChangePassword(EtcdUsers.text(USER), EtcdUsers.text("new"))
                .get();
        Bytes value = Bytes.of(new byte[1]);
        assertThat(store.put(ACTIVE_JOBS, "a", value)).isNotInstanceOf(CommitOutcome.Done.class);

        Files.writeString(file, "new\n");
        await()
            .atMost(BOUND)
            .until(() -> store.put(ACTIVE_JOBS, "a", value) instanceof CommitOutcome.Done);
      }
    }
  }

  private static List<String> told(ListAppender<ILoggingEvent> log) {
    synchronized (log) { // Other tests log through the same logger, which appends under this lock.
      return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
  }

  @Test
  @Tag("long")
  void whatAUserMayNotDoIsSaidOnceWithTheCommandThatAllowsIt() throws Exception {
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    var logger = (Logger) LoggerFactory.getLogger("io.mangonel.state.etcd");
    logger.addAppender(log);
    try (EtcdMembers etcd = start(NewerEtcd.executable(), 0, List.of(QUICK_LOGINS));
        Client admin = admin(etcd)) {
      EtcdUsers.closeToOthers(admin, USER, PASSWORD);
      try (StateBackend store = open(etcd, true);
          Client root = root(etcd)) {
        assertThat(space(store).quotaBytes()).isEqualTo(2L << 30);
        long first =
            ((CommitOutcome.Done) known(() -> store.put(ACTIVE_JOBS, "a", Bytes.of(new byte[1]))))
                .revision();
        for (int i = 0; i < 3; i++) {
          store.put(ACTIVE_JOBS, "a", Bytes.of(new byte[i]));
          store.compact();
        }
        assertThat(told(log))
            .filteredOn(line -> line.contains(USER))
            .singleElement()
            .asString()
            .endsWith(
                "etcdctl --endpoints="
                    + etcd.endpoints()
                    + " --user=root user grant-role worker root");
        // What the command does.
        EtcdUsers.done(
            root.getAuthClient()
                .userGrantRole(EtcdUsers.text(USER), EtcdUsers.text(EtcdUsers.ROOT)));
        store.compact();
        store.reclaim();
        var old = GetOption.builder().withRevision(first).build();
        assertThat(root.getKVClient().get(EtcdUsers.text("mangonel/active-jobs/a"), old))
            .failsWithin(BOUND)
            .withThrowableThat()
            .withMessageContaining("compacted");
      }
    } finally {
      logger.detachAppender(log);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0})
  @Tag("long")
  void anEtcdWithoutAQuotaIsNeverFull(long quotaBytes) throws Exception {
    var options = List.of("--quota-backend-bytes=" + quotaBytes);
    for (Path executable : List.of(RequiredEtcd.executable(), NewerEtcd.executable())) {
      try (EtcdMembers etcd =
              EtcdMembers.start(
                  executable,
                  directory.resolve(executable.getFileName()),
                  new EtcdMembers.Setup(1, 0, "http", options));
          StateBackend store = open(etcd, false)) {
        Space space = space(store);
        assertThat(space.quotaBytes()).isEqualTo(quotaBytes < 0 ? 0 : 2L << 30);
        assertThat(space.fileBytes()).isPositive();
        assertThat(space.takesNothing()).isFalse();
        store.reclaim();
        assertThat(known(() -> store.put(ACTIVE_JOBS, "a", Bytes.of(new byte[1]))))
            .isInstanceOf(CommitOutcome.Done.class);
      }
    }
  }

  /** Its metrics are at a port that nobody tells us. */
  @Test
  @Tag("long")
  void aFullEtcdHealsWhereItsHttpHasAPortOfItsOwn() throws Exception {
    var options = List.of("--listen-client-http-urls=http://127.0.0.1:" + FreePorts.next());
    try (EtcdMembers etcd = start(NewerEtcd.executable(), QUOTA_BYTES, options);
        StateBackend store = open(etcd, false)) {
      assertThat(space(store).quotaBytes()).isEqualTo(QUOTA_BYTES);
      List<CommitOutcome> outcomes = new ArrayList<>();
      do {
        outcomes.add(known(() -> store.put(ACTIVE_JOBS, "one", Bytes.of(new byte[1 << 20]))));
        assertThat(outcomes).hasSizeLessThan(100); // etcd measures its file with a delay.
      } while (outcomes.getLast() instanceof CommitOutcome.Done);
      assertThat(outcomes.getLast()).isInstanceOf(CommitOutcome.NoSpace.class);
      await().atMost(BOUND).until(() -> space(store).takesNothing());
      store.reclaim();
      assertThat(known(() -> store.put(ACTIVE_JOBS, "one", Bytes.of(new byte[1]))))
          .isInstanceOf(CommitOutcome.Done.class);
      assertThat(space(store).takesNothing()).isFalse();
    }
  }
}
