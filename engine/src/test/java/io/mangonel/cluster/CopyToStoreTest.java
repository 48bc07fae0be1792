package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.core.task.JobId;
import io.mangonel.objectstore.Relay;
import io.mangonel.objectstore.Relay.Request;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.StagePlanCodec;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.Submission;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** COPY to an object store, from the statement to the objects. */
class CopyToStoreTest {
  private static final Duration WAIT = Duration.ofSeconds(90);

  private final TestBucket bucket = new TestBucket();
  private final Path data;
  private final TestCluster cluster;

  CopyToStoreTest(@TempDir Path directory) throws IOException, InterruptedException {
    data = Files.createDirectory(directory.resolve("data"));
    var prefixes = List.of(bucket.url(""), "s3://absent", bucket.relay().endpoint());
    cluster = TestCluster.withStores(directory, data, 2, bucket.settings().withPrefixes(prefixes));
  }

  @AfterEach
  void close() {
    cluster.close();
    bucket.close();
    assertThat(cluster.fatal()).isNull();
  }

  private void copy(String query, String key, String options, long rows) throws IOException {
    String sql = "COPY (%s) TO '%s' %s".formatted(query, bucket.url(key), options);
    assertThat(cluster.rows(sql, Map.of()).values()).containsExactly(List.of(rows));
  }

  private String fault(String url, String options) {
    Answer<?> answer =
        cluster
            .queries()
            .submit(cluster.request("COPY (SELECT 1 AS a) TO '" + url + "' " + options, Map.of()));
    if (answer instanceof Answer.Ok<?>(Submission.Job job)) {
      answer = cluster.queries().openResult(job.id(), TestCluster.ANSWER_WAIT_MS);
    }
    assertThat(answer).isInstanceOf(Answer.UserFault.class);
    return answer.toString();
  }

  @Test
  void oneFileHasTheBytesThatDuckDbWouldRead() throws Exception {
    String query = "SELECT i, 'v' || i AS v FROM range(1000) t(i)";
    bucket.put("a b+ü.parquet", "replaced");
    bucket.relay().disturb(2, Request::sendsPart, new Relay.Refuse(503, "SlowDown"));
    for (String name : List.of("a b+ü.parquet", "b.csv.gz", "c.json")) {
      copy(query, name, "", 1_000);
      Path local = Files.write(data.resolve(name), bucket.bytes(name));
      Rows.ofPlainDuckDb("FROM '" + local + "'").assertSameAs(Rows.ofPlainDuckDb(query));
    }
    copy("SELECT 1 WHERE false", "empty.json", "", 0);
    assertThat(bucket.text("empty.json")).isEmpty();
    assertThat(bucket.keys()).hasSize(4);
    assertThat(bucket.openUploads()).isEmpty();
  }

  @Test
  void directoriesAreRefusedAppendedToAndOverwritten() throws IOException {
    String query = "FROM (VALUES (1, 'a/b'), (2, '..')) t(i, g)";
    String options = "(FORMAT csv, HEADER false, PARTITION_BY (g)";
    bucket.put("t2/beside", "beside");
    copy(query, "t", options + ")", 2);
    assertThat(bucket.keys()).anyMatch(key -> key.matches("t/g=a%2Fb/.*-00000.csv"));
    assertThat(fault(bucket.url("t/"), "")).contains("not empty: OVERWRITE or APPEND");
    copy(query, "t", options + ", APPEND)", 2);
    assertThat(bucket.keys())
        .map(bucket::text)
        .containsExactlyInAnyOrder("1\n", "1\n", "2\n", "2\n", "beside");
    String read =
        "SELECT count(*) FROM read_csv('%s') WHERE g = 'a/b'".formatted(bucket.url("t/**"));
    assertThat(cluster.rows(read, Map.of()).values()).containsExactly(List.of(2L));
    copy("SELECT 3, 'c' AS g", "t/", options + ", OVERWRITE)", 1);
    assertThat(bucket.keys()).map(bucket::text).containsExactly("3\n", "beside");
    copy(query + " WHERE i > 5", "t", options + ", OVERWRITE)", 0);
    assertThat(bucket.keys()).containsExactly("t2/beside");
    copy("SELECT 4 AS i", "", "(FORMAT csv, OVERWRITE)", 1);
    assertThat(bucket.keys()).map(bucket::text).containsExactly("i\n4\n");
  }

  @Test
  void aCancelWhilePartsAreSentLeavesNothing() {
    var stalled = bucket.relay().disturb(100, Request::sendsPart, new Relay.Stall(0));
    JobId job = cluster.submit("COPY (SELECT 1) TO '" + bucket.url("x.csv") + "'", Map.of());
    await().atMost(WAIT).until(() -> stalled.get() > 0);
    assertThat(bucket.openUploads()).hasSize(1);
    cluster.queries().cancel(job);
    await().atMost(WAIT).until(() -> bucket.openUploads().isEmpty() && bucket.keys().isEmpty());
  }

  @Test
  void partsAreSentWhileRowsAreMadeAndACancelOrARefusalEndsBoth() {
    String endless =
        "COPY (SELECT repeat('x', 999) FROM range(1000000000000)) TO '%s'"
            .formatted(bucket.url("x.csv"));
    var stalled = bucket.relay().disturb(1_000, Request::sendsPart, new Relay.Stall(0));
    JobId job = cluster.submit(endless, Map.of());
    await().atMost(WAIT).until(() -> stalled.get() > 1);
    cluster.queries().cancel(job);
    await().atMost(WAIT).until(() -> bucket.openUploads().isEmpty() && bucket.keys().isEmpty());

    bucket.relay().heal();
    bucket.relay().disturb(1_000, Request::sendsPart, new Relay.Refuse(403, "AccessDenied"));
    assertThatThrownBy(() -> cluster.rows(endless, Map.of())).hasMessageContaining("s3:PutObject");
    await().atMost(WAIT).until(() -> bucket.openUploads().isEmpty() && bucket.keys().isEmpty());
  }

  @Test
  void aFileOfWholePartsAndOneOfSeveralAreComplete() throws IOException {
    int lines = (8 << 20) / 1_024;
    for (int count : List.of(lines, 2 * lines + 1)) {
      copy(
          "SELECT lpad(i::TEXT, 1023, 'x') FROM range(" + count + ") t(i)",
          "x.csv",
          "(HEADER false)",
          count);
      assertThat(
              bucket
                  .text("x.csv")
                  .lines()
                  .map(line -> Integer.valueOf(line.replace("x", "")))
                  .toList())
          .isEqualTo(IntStream.range(0, count).boxed().toList());
    }
  }

  /** The first round meets a hole after 20 MB, because it expects a LIMIT to end early. */
  @Test
  void aRoundThatIsRepeatedLeavesNoneOfItsParts() throws Exception {
    Path file = data.resolve("n.parquet");
    Rows.ofPlainDuckDb(
        "COPY (SELECT i, hash(i) AS h FROM range(400000) t(i)) TO '"
            + file
            + "' (ROW_GROUP_SIZE 20480)",
        "SELECT 1");
    bucket.put("in", data);
    String query = "SELECT i, repeat('x', if(i < 20000, 999, 1)) FROM '%s' LIMIT 50000";
    copy(query.formatted(bucket.url("in/n.parquet")), "x.csv", "", 50_000);

    Path local = Files.write(data.resolve("x.csv"), bucket.bytes("x.csv"));
    Rows.ofPlainDuckDb("FROM '" + local + "'")
        .assertSameAs(Rows.ofPlainDuckDb(query.formatted(file)));
    await().atMost(WAIT).until(() -> bucket.openUploads().isEmpty() && bucket.keys().size() == 2);
  }

  @Test
  void aStoreThatIsAwayLosesNoJob() throws IOException {
    bucket.relay().goAway();
    JobId job = cluster.submit("COPY (SELECT 1 AS a) TO '" + bucket.url("x.csv") + "'", Map.of());
    int before = bucket.relay().connections();
    await().atMost(WAIT).until(() -> bucket.relay().connections() > before + 3);
    bucket.relay().heal();
    assertThat(cluster.rows(job).values()).containsExactly(List.of(1L));
    assertThat(bucket.keys()).map(bucket::text).containsExactly("a\n1\n");
  }

  @Test
  void saysWhereItCannotWrite() {
    bucket.put("d/x", "1");
    assertThat(fault("s3://other/x.csv", "")).contains("add s3://other/ to --data-dirs");
    assertThat(fault("s3://absent/x.csv", "")).contains("no bucket absent");
    assertThat(fault("s3://" + bucket.name(), "")).contains("name a file");
    assertThat(fault(bucket.relay().endpoint() + "/x.csv", "")).contains("web server");
    assertThat(fault(bucket.url("d"), "")).contains("is a directory");
    assertThat(fault(bucket.url("d/x/"), "")).contains("is a file");
    assertThat(fault(bucket.url("x.parquet"), "(COMPRESSION odd)")).contains("snappy");
    bucket
        .relay()
        .disturb(
            OwnerLimits.ATTEMPTS_MAX, Request::sendsPart, new Relay.Refuse(403, "AccessDenied"));
    assertThat(fault(bucket.url("x.csv"), "")).contains(bucket.url("x.csv"), "s3:PutObject");
    bucket.relay().heal();
    await().atMost(WAIT).until(() -> bucket.openUploads().isEmpty() && bucket.keys().size() == 1);
  }

  /** An older version would take the URL for a path. */
  @Test
  void itsPlanHasAFormatThatOlderVersionsRefuse() {
    var target =
        new WriteTarget(
            bucket.url("d/x"), false, WriteTarget.IfExists.OVERWRITE, bucket.url("d"), "csv");
    for (StageOutput output :
        List.of(
            new StageOutput.Publish(target), new StageOutput.Write(target, List.of(), "", ""))) {
      var plan = new StagePlan(0, 1, List.of(), "", List.of(), output, true, 1);
      byte[] bytes = StagePlanCodec.encode(plan);
      assertThat(bytes).asString(StandardCharsets.UTF_8).startsWith("{\"format\":8,");
      assertThat(StagePlanCodec.decodeStage(bytes)).isEqualTo(plan);
    }
  }
}
