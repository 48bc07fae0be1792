package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.delta.kernel.internal.deletionvectors.Base85Codec;
import io.mangonel.objectstore.Relay;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.bind.KeptTables;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

/**
 * Delta tables, whose logs are written here as the protocol describes them, have the right rows.
 */
class DeltaReadTest {
  @TempDir static Path directory;
  private static TableCluster lake;

  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    lake.close();
  }

  /** Writes one table. Its JSON is given with single quotes. */
  private record Log(Path root) {
    static Log of(String name) throws IOException {
      Files.createDirectories(lake.data.resolve(name + "/_delta_log"));
      return new Log(lake.data.resolve(name));
    }

    Path file(int version, String ending) {
      return root.resolve("_delta_log/%020d.%s".formatted(version, ending));
    }

    void commit(int version, String... actions) throws IOException {
      Files.writeString(file(version, "json"), String.join("\n", actions).replace('\'', '"'));
      Files.setLastModifiedTime(file(version, "json"), FileTime.from(version + 1L, TimeUnit.DAYS));
    }

    String add(String name, String query, String ids, String partition, String statistics)
        throws IOException, SQLException {
      lake.duckDb.execute(
          "COPY (%s) TO '%s' (FORMAT parquet, ROW_GROUP_SIZE 2048%s)"
              .formatted(query, root.resolve(name), ids.isEmpty() ? "" : ", FIELD_IDS " + ids));
      return ("{'add':{'path':'%s','size':%s,'modificationTime':1,"
              + "'dataChange':true,'partitionValues':{%s},'stats':'{%s}'}}")
          .formatted(
              name.replace("%", "%25").replace(" ", "%20"),
              Files.size(root.resolve(name)),
              partition,
              statistics.replace("'", "\\'"));
    }
  }

  private static String protocol(String features) {
    return ("{'protocol':{'minReaderVersion':3,'minWriterVersion':7,"
            + "'readerFeatures':[%1$s],'writerFeatures':[%1$s]}}")
        .formatted(features);
  }

  private static String field(int id, String name, String type) {
    return ("{'name':'%s','type':%s,'nullable':true,'metadata':{'delta.columnMapping.id':%s,"
            + "'delta.columnMapping.physicalName':'p%s'}}")
        .formatted(name, type, id, id);
  }

  private static String struct(String... fields) {
    return "{'type':'struct','fields':[" + String.join(",", fields) + "]}";
  }

  private static String metadata(String mapping, String partitions, String... fields) {
    return "{'metaData':{'id':'t','format':{'provider':'parquet','options':{}},'partitionColumns':["
        + partitions
        + "],'configuration':{'delta.columnMapping.mode':'"
        + mapping
        + "'},'schemaString':'"
        + struct(fields).replace("'", "\\'")
        + "'}}";
  }

  private static byte[] bitmap(int... positions) {
    var bitmap = RoaringBitmap.bitmapOf(positions);
    var bytes =
        ByteBuffer.allocate(16 + bitmap.serializedSizeInBytes())
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(1681511377)
            .putLong(1)
            .putInt(0);
    bitmap.serialize(bytes);
    return bytes.array();
  }

  private static String withVector(String add, String vector) {
    return add.replace("'add'", "'remove'")
        + "\n"
        + add.replace("'path'", "'deletionVector':{" + vector + "},'path'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"name", "id"})
  void columnsAreMappedAndVectorsApplied(String mapping) throws Exception {
    var log = Log.of(mapping + " mapped");
    String stored = mapping.equals("id") ? "other" : "p1";
    String rows = "SELECT i::INT AS " + stored + ", {p4: i} AS p3 FROM range(9000) t(i)";
    String ids = "{" + stored + ": 1, p3: {__duckdb_field_id: 3, p4: 4}}";
    String first = log.add("a b+%.parquet", rows, ids, "'p2':'2020-01-01 00:00:00'", "");
    String second = log.add("second", rows, ids, "'p2':null", "'numRecords':9000");
    String time = field(2, "t", "'timestamp'");
    log.commit(
        0,
        protocol("'columnMapping','deletionVectors','typeWidening'"),
        metadata(
            mapping,
            "'t'",
            field(1, "a", "'integer'"),
            time,
            field(3, "s", struct(field(4, "x", "'long'")))),
        first,
        second);
    byte[] bits = bitmap(1, 8_999);
    var checksum = new CRC32();
    checksum.update(bits);
    var id = new UUID(1, 2);
    Files.write(
        log.root.resolve("deletion_vector_" + id + ".bin"),
        ByteBuffer.allocate(bits.length + 9)
            .put((byte) 1)
            .putInt(bits.length)
            .put(bits)
            .putInt((int) checksum.getValue())
            .array());
    String vector = "'cardinality':2,'sizeInBytes':" + bits.length + ",'pathOrInlineDv':'";
    log.commit(
        1,
        withVector(first, vector + Base85Codec.encodeUUID(id) + "','storageType':'u','offset':1"),
        withVector(second, vector + Base85Codec.encodeBytes(bitmap(0, 2)) + "','storageType':'i'"));
    log.commit(
        2,
        metadata(
            mapping,
            "'t'",
            field(1, "b", "'long'"),
            field(5, "a", "'integer'"),
            time,
            field(3, "s", struct(field(6, "x", "'long'"), field(4, "y", "'long'")))));
    String expected =
        """
        SELECT b, NULL AS a, if(f = 0, TIMESTAMPTZ '2020-01-01 00:00:00Z', NULL) AS t, {x: NULL, y: b} AS s
        FROM range(9000) r(b), range(2) q(f) WHERE b NOT IN if(f = 0, [1, 8999], [0, 2])\
        """;
    String sums = "SELECT t, sum(b), count(a) FROM $t GROUP BY t";
    lake.cluster
        .decoding()
        .repeatUntilDecoded(
            () -> lake.assertSame(sums, "delta_scan('" + log.root + "')", expected));
    lake.bucket.put(mapping, log.root);
    for (String path : List.of(log.root.toString(), lake.bucket.url(mapping))) {
      lake.assertSame("FROM $t WHERE b < 4 OR b > 8997", "delta_scan('" + path + "')", expected);
      lake.assertSame(
          "SELECT count(*) FROM $t x JOIN $t y USING (b) WHERE x.t IS NULL",
          "delta_scan('" + path + "')",
          expected);
    }
    // Only the log's entry for the second file has the number of its rows.
    String all = "SELECT count(*) FROM delta_scan('" + log.root + "')";
    assertThat(lake.rows(all, "auto")).containsExactly("[17996]");
    assertThat(lake.rows(all + " WHERE t IS NULL", "auto")).containsExactly("[8998]");
    String count = "SELECT count(a) FROM delta_scan('" + log.root + "', %s)";
    assertThat(lake.rows(count.formatted("version = 0"))).containsExactly("[18000]");
    assertThat(lake.rows(count.formatted("timestamp = '1970-01-03 12:00:00'")))
        .containsExactly("[17996]");
    assertThat(lake.rows(count.formatted("timestamp = now()"))).containsExactly("[0]");
    String instant = count.formatted("timestamp = make_timestamptz(216000000000)");
    assertThat(lake.cluster.rows(instant, Map.of("Calendar", "persian")).values())
        .hasToString("[[17996]]");
    lake.assertRefused(count.formatted("version = 7"), "version 7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"stats", "stats_parsed"})
  void aCheckpointIsReadAndTruncatedBoundsLoseNoRow(String form) throws Exception {
    var log = Log.of(form);
    String bounds = "'minValues':{%1$s},'maxValues':{%1$s}";
    String row = "SELECT 'abcdef' AS s, TIMESTAMPTZ '2020-01-01 00:00:00.000999Z' AS t";
    log.commit(
        0,
        protocol("'timestampNtz'"),
        metadata(
            "none",
            "'k'",
            field(1, "k", "'integer'"),
            field(2, "s", "'string'"),
            field(3, "t", "'timestamp'")),
        log.add(
            "kept",
            row,
            "",
            "'k':'1'",
            bounds.formatted("'s':'abc','t':'2020-01-01T00:00:00.000Z'")),
        log.add(
            "gone",
            row,
            "",
            "'k':'2'",
            bounds.formatted("'s':'a0','t':'2019-01-01T00:00:00.000Z'")));
    if (form.equals("stats_parsed")) {
      log.commit(
          0,
          Files.readAllLines(log.file(0, "json")).stream()
              .map(line ->
                  line.contains("stats")
                      ? line.replace("\\", "")
                          .replace("stats\":\"", "stats_parsed\":")
                          .replace("}\"}}", "}}}")
                      : line)
              .toArray(String[]::new));
    }
    lake.duckDb.execute(
        "COPY (FROM '%s') TO '%s'"
            .formatted(log.file(0, "json"), log.file(1, "checkpoint.parquet")));
    log.commit(1, "{'commitInfo':{}}");
    Files.delete(log.file(0, "json"));
    Files.delete(log.root.resolve("gone"));
    for (String condition :
        List.of("k < 2", "s > 'abcd'", "s LIKE 'abcd%'", "t > '2020-01-01 00:00:00.0005Z'")) {
      assertThat(lake.rows("SELECT k FROM delta_scan('" + form + "') WHERE " + condition))
          .containsExactly("[1]");
    }
    lake.assertRefused("FROM delta_scan('" + form + "')", "has expired");
  }

  @Test
  void theLogIsListedFromItsLastCheckpoint() throws Exception {
    var log = Log.of("streamed");
    log.commit(
        0,
        protocol("'timestampNtz'"),
        metadata("none", "", field(1, "k", "'integer'")),
        log.add("first", "SELECT 1 AS k", "", "", ""));
    for (int version = 1; version <= 100; version++) {
      log.commit(version, "{'commitInfo':{}}");
    }
    lake.duckDb.execute(
        "COPY (FROM '%s') TO '%s'"
            .formatted(log.file(0, "json"), log.file(100, "checkpoint.parquet")));
    Files.writeString(
        log.root.resolve("_delta_log/_last_checkpoint"), "{\"version\":100,\"size\":3}");
    log.commit(101, log.add("second", "SELECT 2 AS k", "", "", ""));
    String url = lake.bucket.put("streamed", log.root);

    for (String table : List.of("streamed", url)) {
      assertThat(lake.rows("FROM delta_scan('" + table + "')")).containsExactly("[1]", "[2]");
    }
    assertThat(lake.bucket.relay().requests())
        .map(request -> URLDecoder.decode(request.target(), StandardCharsets.UTF_8))
        .filteredOn(target -> target.contains("prefix=streamed/"))
        .isNotEmpty()
        .allMatch(
            target -> target.contains("start-after=streamed/_delta_log/%020d".formatted(100)));
    assertThat(lake.rows("FROM delta_scan('" + url + "', version = 50)")).containsExactly("[1]");
  }

  @Test
  void commitsInAStoreAreFetchedOnceForEachStatement() throws Exception {
    var log = Log.of("tail");
    log.commit(0, protocol("'timestampNtz'"), metadata("none", "", field(1, "k", "'integer'")));
    for (int version = 1; version <= 20; version++) {
      log.commit(version, log.add("f" + version, "SELECT " + version + " AS k", "", "", ""));
    }
    String sum = "SELECT sum(k) FROM delta_scan('" + lake.bucket.put("tail", log.root) + "')";
    // A commit that could not be fetched ahead is read when it is needed.
    var refused =
        lake.bucket
            .relay()
            .disturb(
                1,
                request -> request.target().endsWith("tail/_delta_log/%020d.json".formatted(3)),
                new Relay.Refuse(404, "NoSuchKey"));

    assertThat(lake.rows(sum)).containsExactly("[210]");
    assertThat(refused).hasValue(1);
    assertThat(lake.bucket.relay().requests())
        .filteredOn(request -> request.target().endsWith("tail/_delta_log/%020d.json".formatted(7)))
        .extracting(Relay.Request::method)
        .containsExactly("GET");
  }

  @Test
  void floatsAndBlobsPrunePartitionsAndBoundsGiveEstimates() throws Exception {
    var log = Log.of("ranges");
    String rows = "SELECT i % 7 AS a FROM range(9000) t(i)";
    String bounds = "'numRecords':9000,'minValues':{'a':0},'maxValues':{'a':6}";
    log.commit(
        0,
        protocol("'timestampNtz'"),
        metadata(
            "none",
            "'f','b'",
            field(1, "a", "'long'"),
            field(2, "f", "'float'"),
            field(3, "b", "'binary'")),
        log.add("kept", rows, "", "'f':'0.1','b':'a'", bounds),
        log.add("gone", rows, "", "'f':'10.0','b':'ü'", ""));
    Files.delete(log.root.resolve("gone"));
    for (String condition : List.of("f = 0.1::FLOAT", "f < 2", "b < 'b'")) {
      String query =
          "SELECT a, count(*) FROM delta_scan('ranges') WHERE " + condition + " GROUP BY a";
      assertThat(lake.rows(query)).hasSize(7);
      assertThat(lake.explain(query)).contains("about 7 rows");
    }
  }

  /** A task reads the like files together, so its first rows need not be in its first files. */
  @Test
  void pagesFitTogetherIfTwoWritersStoreTheColumnsDifferently() throws Exception {
    var log = Log.of("writers");
    List<String> actions = new ArrayList<>();
    actions.add(protocol(""));
    actions.add(metadata("none", "", field(1, "id", "'long'"), field(2, "v", "'long'")));
    for (int file = 0; file < 40; file++) {
      String columns = file % 2 == 0 ? "i AS id, i AS v" : "i AS v, i AS id";
      String rows = "SELECT %s FROM range(%s, %s) t(i)".formatted(columns, 2 * file, 2 * file + 2);
      actions.add(log.add("%02d.parquet".formatted(file), rows, "", "", "'numRecords':2"));
    }
    log.commit(0, actions.toArray(String[]::new));

    List<String> ids = new ArrayList<>();
    for (int offset = 0; offset < 80; offset += 8) {
      ids.addAll(
          lake.rows("SELECT id FROM delta_scan('writers') LIMIT 8 OFFSET " + offset, "auto"));
    }

    assertThat(ids).containsExactlyInAnyOrderElementsOf(lake.plain("FROM range(80)"));
  }

  @Test
  void unknownFeaturesAreRefusedByName() throws Exception {
    Log.of("future")
        .commit(0, protocol("'hologram'"), metadata("none", "", field(1, "a", "'long'")));
    lake.assertRefused("FROM delta_scan('future')", "hologram");
    lake.assertRefused("FROM delta_scan('nowhere')", "there is no Delta table");
  }

  @Test
  void plansThatShareTheirTablesReadOneVersion() throws Exception {
    var log = Log.of("shared");
    log.commit(
        0,
        protocol(""),
        metadata("none", "", field(1, "k", "'integer'")),
        log.add("a.parquet", "SELECT 1 AS k", "", "", ""));
    var request =
        new PlanRequest(
            "FROM delta_scan('shared')", new TreeMap<>(), List.of(), lake.data.toString(), 1, 1);
    try (Planner planner = Planner.open(List.of(lake.data));
        var kept = new KeptTables()) {
      Supplier<QueryPlan> planning = () -> ((PlanResult.Query) planner.plan(request)).plan();
      QueryPlan first = StatementBinder.sharingTables(kept, planning);
      log.commit(1, log.add("b.parquet", "SELECT 2 AS k", "", "", ""));

      assertThat(planning.get().readsTheDataOf(first)).isFalse();
      assertThat(StatementBinder.sharingTables(kept, planning).readsTheDataOf(first)).isTrue();
    }
  }

  @Test
  void columnsWithoutATypeOrStatisticsKeepTheirNulls() throws Exception {
    var log = Log.of("void");
    log.commit(
        0,
        protocol(""),
        metadata("none", "", field(1, "x", "'string'"), field(2, "v", "'void'")),
        log.add(
            "a", "SELECT unnest([NULL, 'a']) AS x", "", "", "'numRecords':2,'nullCount':{'x':0}"));

    assertThat(
            lake.rows(
                "FROM delta_scan('%s', timestamp = '2030-01-01 00:00:00 UTC') WHERE x IS NULL"
                    .formatted(log.root)))
        .containsExactly("[null, null]");
  }

  @Test
  void oddBoundsPruneNoMatchingFile() throws Exception {
    var log = Log.of("odd");
    log.commit(
        0,
        protocol(""),
        metadata("none", "", field(1, "x", "'string'")),
        log.add(
            "a",
            "SELECT unnest([NULL, 'a']) AS x",
            "",
            "",
            "'numRecords':2,'minValues':{'x':null},'nullCount':{'x':0}"),
        log.add(
            "b",
            "SELECT unnest(['b', 'pé', 'p' || chr(65533) || chr(133)]) AS x",
            "",
            "",
            "'numRecords':3,'minValues':{'x':'b'},'maxValues':{'x':'p\uFFFD\u0085'},'nullCount':{'x':0}"));

    String scan = "FROM delta_scan('%s') WHERE ".formatted(log.root);
    assertThat(lake.rows(scan + "x IS NULL")).containsExactly("[null]");
    assertThat(lake.rows(scan + "x = 'pé'")).containsExactly("[pé]");
  }

  @Test
  void boundsThatSparkHasCutPruneNoMatchingFile() throws Exception {
    var log = Log.of("cut");
    String time = "'t':'1900-01-01T00:00:00.000+08:05'";
    log.commit(
        0,
        protocol(""),
        metadata("none", "", field(1, "x", "'string'"), field(2, "t", "'timestamp'")),
        log.add(
            "a",
            "SELECT 'a😀x' AS x, TIMESTAMPTZ '1899-12-31 15:54:17+00' AS t",
            "",
            "",
            "'numRecords':1,'minValues':{'x':'a😀',%s},'maxValues':{'x':'a?\uFFFD',%1$s}"
                .formatted(time)));

    String scan = "SELECT x FROM delta_scan('%s') WHERE ".formatted(log.root);
    assertThat(lake.rows(scan + "x = 'a😀x'")).hasSize(1);
    assertThat(lake.rows(scan + "t = TIMESTAMPTZ '1899-12-31 15:54:17+00'")).hasSize(1);
  }

  @Test
  void aLogThatWasReadWhileItWasCopiedIsReadAgain() throws Exception {
    var log = Log.of("copied");
    log.commit(0, protocol("'timestampNtz'"), metadata("none", "", field(1, "n", "'integer'")));
    log.commit(1);
    log.commit(2, log.add("b", "SELECT 2 AS n", "", "", ""));
    String sum = "SELECT sum(n)::INTEGER FROM delta_scan('" + log.root + "')";
    assertThat(lake.rows(sum)).containsExactly("[2]");

    log.commit(1, log.add("a", "SELECT 1 AS n", "", "", ""));
    Files.createFile(log.file(1, "00000000000000000002.compacted.json"));
    assertThat(lake.rows(sum)).containsExactly("[3]");
  }
}
