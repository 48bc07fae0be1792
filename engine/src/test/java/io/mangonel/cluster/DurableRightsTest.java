package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.catalog.Catalog;
import io.mangonel.core.task.JobId;
import io.mangonel.identity.Identity;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.ClusterKey;
import io.mangonel.rights.Rights;
import io.mangonel.rights.StoredSecret;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rights, limits and secrets hold for jobs that wait, change their scheduler and are planned again.
 */
final class DurableRightsTest {
  private static final String ENDLESS =
      "SELECT count(*) FROM range(1000000000) WHERE sleep_ms((1 + range % 2)::INT) IS NULL";

  @Test
  void aNewOwnerPlansAgainWithTheGroupsOfTheJobAndThePresentGrants(@TempDir Path directory)
      throws IOException {
    try (var cluster = new GuardedCluster(directory, StoreSettings.NONE)) {
      String user = "gil+staff";
      cluster.admin(
          "COPY (SELECT 1 AS n) TO 'kept.parquet'",
          "COPY (SELECT 1 AS n) TO 'lost.parquet'",
          "CREATE ROLE readers",
          "GRANT readers TO GROUP staff",
          "GRANT READ ON PATH 'kept.parquet', 'lost.parquet' TO readers",
          "ALTER ROLE readers SET running_jobs = 1",
          "ALTER ROLE readers SET queued_jobs = 2");
      JobId first = cluster.start(user, ENDLESS);
      JobId kept = cluster.start(user, "SELECT n FROM 'kept.parquet', range(1) WITH ORDINALITY");
      JobId lost = cluster.start(user, "SELECT n FROM 'lost.parquet', range(1) WITH ORDINALITY");
      assertThat(cluster.run(user, "FROM range(1)"))
          .contains("Retryable", "1 of your jobs run and 2 wait");
      assertThat(cluster.run("other+staff", "FROM range(1)")).isEqualTo("0");

      cluster.admin(
          "COPY (SELECT 22::INT AS n FROM range(2)) TO 'kept.parquet'",
          "COPY (SELECT 22::INT AS n FROM range(2)) TO 'lost.parquet'",
          "REVOKE READ ON PATH 'lost.parquet' FROM readers");
      cluster.handOver();
      var _ = cluster.as(user).cancel(first);

      assertThat(cluster.result(user, kept)).isEqualTo("22;22");
      assertThat(cluster.result(user, lost)).contains("user gil lacks READ");
    }
  }

  @Test
  void theStagesOfAJobAreNotReadForAUserWhoMayNotSeeIt(@TempDir Path directory) throws IOException {
    StateBackend store = MemoryStateBackend.open();
    var asked = new ArrayList<Object>();
    Thread viewer = Thread.currentThread();
    InvocationHandler recording =
        (_, method, arguments) -> {
          if (Thread.currentThread().equals(viewer) && arguments != null) {
            asked.addAll(Arrays.asList(arguments));
          }
          return method.invoke(store, arguments);
        };
    var recorded =
        (StateBackend)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateBackend.class}, recording);
    try (var cluster = new GuardedCluster(directory, StoreSettings.NONE, recorded)) {
      // The admin's job belongs to the other scheduler, so the users' one has to read it.
      JobId job = cluster.start(GuardedCluster.ADMIN, ENDLESS);
      QueryService stranger = cluster.as("gil");
      String stages = "stages/" + job;

      asked.clear();
      assertThat(stranger.job(job)).asString().contains("there is no job");
      assertThat(asked).isNotEmpty().doesNotContain(stages);

      assertThat(stranger.as(Identity.ANONYMOUS).job(job)).isInstanceOf(Answer.Ok.class);
      assertThat(asked).contains(stages);
      var _ = cluster.as(GuardedCluster.ADMIN).cancel(job);
    }
  }

  @Test
  void aJobDoesNotGetTheRightsOfTheNextUserOfItsName(@TempDir Path directory) throws IOException {
    try (var cluster = new GuardedCluster(directory, StoreSettings.NONE)) {
      String grant = "GRANT READ ON PATH 'a.parquet' TO gil";
      cluster.admin(
          "COPY (SELECT 1 AS n) TO 'a.parquet'",
          "CREATE USER gil",
          grant,
          "ALTER USER gil SET running_jobs = 1");
      JobId first = cluster.start("gil", ENDLESS);
      JobId waiting = cluster.start("gil", "SELECT n FROM 'a.parquet', range(1) WITH ORDINALITY");
      cluster.admin(
          "DROP USER gil",
          "CREATE USER gil",
          grant,
          "COPY (SELECT 22::INT AS n FROM range(2)) TO 'a.parquet'");
      var _ = cluster.as("gil").cancel(first);
      assertThat(cluster.result("gil", waiting)).contains("user gil lacks READ");
    }
  }

  @Test
  void secretsSignTheRequestsOfThoseWhoMayUseThem(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (var bucket = new TestBucket();
        var cluster =
            new GuardedCluster(
                directory,
                bucket.settings().withKeys(new StoreSettings.AccessKeys("unknown", "unknown")))) {
      String read = "SELECT sum(n)::INT FROM '" + bucket.url("in/*.csv") + "'";
      bucket.put("in/a.csv", "n\n1\n");
      bucket.put("in/b.csv", "n\n2\n");
      assertThat(cluster.run(GuardedCluster.ADMIN, read)).startsWith("!");
      cluster.admin(
          """
          CREATE SECRET lake (TYPE s3, KEY_ID '%s', SECRET '%s', ENDPOINT '%s', USE_SSL false,
            URL_STYLE 'path', SCOPE ('%s', '%s'))
          """
              .formatted(
                  TestBucket.KEYS.id(),
                  TestBucket.KEYS.secret(),
                  bucket.relay().endpoint().replace("http://", ""),
                  bucket.url("in"),
                  bucket.url("out")),
          "CREATE VIEW total AS " + read,
          "GRANT SELECT ON total TO PUBLIC",
          "GRANT ALL ON PATH '" + bucket.url("") + "' TO USER ann");
      assertThat(cluster.run("ann", "FROM total")).isEqualTo("3");
      assertThat(cluster.run("ann", read)).contains("lacks USAGE on secret lake");
      assertThat(cluster.run("ann", "SHOW SECRETS")).isEmpty();
      cluster.admin("GRANT USAGE ON SECRET lake TO PUBLIC", "ALTER USER ann SET running_jobs = 1");
      assertThat(cluster.run("ann", read)).isEqualTo("3");
      assertThat(cluster.run("bob", read)).contains("lacks READ");

      JobId first = cluster.start("ann", ENDLESS);
      JobId write =
          cluster.start(
              "ann", "COPY (" + read + ") TO '" + bucket.url("out/") + "' (FORMAT parquet)");
      String newKey = "B".repeat(42) + "A=\n";
      Files.writeString(cluster.keyFile, newKey + Files.readString(cluster.keyFile));
      cluster.handOver();
      var _ = cluster.as("ann").cancel(first);
      assertThat(cluster.result("ann", write)).isEqualTo("1");
      assertThat(cluster.run("ann", "FROM '" + bucket.url("out/*.parquet") + "'")).isEqualTo("3");
      Awaitility.await()
          .atMost(1, TimeUnit.MINUTES)
          .untilAsserted(() -> assertThat(bucket.keys()).hasSize(3));
      assertThat(
              cluster.stored()
                  + cluster.run("ann", "SHOW SECRETS")
                  + cluster.run("ann", "EXPLAIN " + read))
          .contains("lake,s3")
          .doesNotContain(TestBucket.KEYS.id(), TestBucket.KEYS.secret());

      Files.writeString(cluster.keyFile, newKey);
      assertThat(cluster.run("ann", read)).contains("no key in this scheduler's --secret-key-file");
      assertThat(cluster.run("ann", "SELECT 1")).isEqualTo("1");
      cluster.admin("DROP SECRET lake");
      assertThat(cluster.run("ann", read)).as("cached files do not answer").startsWith("!");
    }
  }

  @Test
  void aSecretIsUsedWithoutALogin(@TempDir Path directory)
      throws IOException, InterruptedException {
    var key = new ClusterKey(Files.writeString(directory.resolve("key"), "A".repeat(43) + "="));
    var secret =
        StoredSecret.seal(
            "lake",
            "s3",
            List.of("s3://"),
            Map.of("key_id", TestBucket.KEYS.id(), "secret", TestBucket.KEYS.secret()),
            key);
    var access =
        new Access(
            Asker.unchecked("anonymous"),
            Rights.NONE.withSecrets(_ -> false, List.of(secret)),
            key);
    try (var bucket = new TestBucket();
        var planner =
            Planner.open(
                List.of(),
                bucket.settings().withKeys(new StoreSettings.AccessKeys("unknown", "unknown")))) {
      String sql = "FROM '" + bucket.put("a.csv", "n\n1\n") + "'";
      assertThat(
              planner.plan(
                  new PlanRequest(
                      sql, new TreeMap<>(), Definitions.of(List.of()), "/", 1, 1, 0, true, access)))
          .isInstanceOfSatisfying(
              PlanResult.Query.class,
              query ->
                  assertThat(TaskTerms.of(query.plan().stages().getFirst()).secrets())
                      .containsExactly("lake"));
    }
  }

  @Test
  void anAdminWhoChangesTheKeyTakesTheUsersSecretsAlong(@TempDir Path directory) throws Exception {
    try (var cluster = new GuardedCluster(directory, StoreSettings.NONE)) {
      cluster.admin("CREATE USER ann");
      assertThat(cluster.run("ann", "CREATE SECRET hers (TYPE iceberg, TOKEN 'x')")).isEmpty();
      String newKey = "B".repeat(42) + "A=\n";
      Files.writeString(cluster.keyFile, newKey + Files.readString(cluster.keyFile));
      cluster.admin("CREATE OR REPLACE SECRET shared (TYPE iceberg, TOKEN 'y')");
      Files.writeString(cluster.keyFile, newKey);

      StoredSecret hers =
          new Catalog(cluster.store, "").known().rights().secret("hers").orElseThrow();
      assertThat(hers.open(new ClusterKey(cluster.keyFile))).containsEntry("token", "x");
    }
  }
}
