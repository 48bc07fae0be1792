package io.mangonel.planner.parquet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Footers mean the same here as in DuckDB, and damaged ones do no harm. */
class ParquetLayoutTest {
  @TempDir static Path directory;

  private static PlanningConnection connect() throws SQLException {
    return new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"));
  }

  private static Path file() {
    return directory.resolve("mixed.parquet");
  }

  @BeforeAll
  static void write() throws SQLException {
    try (var duckDb = connect()) {
      duckDb.execute(
          """
          COPY (SELECT i - 3000 AS big, (i - 3000)::SMALLINT AS small, (i * 700000)::UINTEGER AS plus,
            {a: i, b: [i, NULL]} AS nest, nullif(i %% 7, 0) AS few, MAP {i: 'x'} AS pairs
          FROM range(6000) t(i)) TO %s (ROW_GROUP_SIZE 2048)\
          """
              .formatted(Sql.literal(file().toString())));
    }
  }

  private static byte[] footer() throws IOException {
    byte[] all = Files.readAllBytes(file());
    int end = all.length - 8;
    return Arrays.copyOfRange(
        all, end - Integer.reverseBytes(ByteBuffer.wrap(all).getInt(end)), end);
  }

  /** DuckDB gives the second column another name, which may be the third one's. */
  @ParameterizedTest
  @CsvSource({"AB, ab_1", "'', C1"})
  void columnsFromARenamedOneOnHaveNoBounds(String second, String renamed) throws Exception {
    Path file = directory.resolve("renamed" + second + ".parquet");
    String path = Sql.literal(file.toString());
    try (var duckDb = connect()) {
      duckDb.execute("COPY (SELECT 1 AS ab, 2 AS qq, 3 AS ab_1) TO " + path);
      // In a footer, a name has its length in front. The footer's own length is near its end.
      String content = Files.readString(file, StandardCharsets.ISO_8859_1);
      byte[] bytes =
          content
              .replace("\2qq", (char) second.length() + second)
              .getBytes(StandardCharsets.ISO_8859_1);
      var buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      buffer.putInt(
          bytes.length - 8, buffer.getInt(bytes.length - 8) + bytes.length - content.length());
      Files.write(file, bytes);
      assertThat(duckDb.rows("SELECT " + renamed + " FROM " + path)).containsExactly(List.of("2"));
    }

    assertThat(ParquetLayout.read(file).orElseThrow().groups().getFirst().chunks())
        .extracting(chunk -> chunk.column().kind())
        .containsExactly(
            ParquetColumn.Kind.SIGNED, ParquetColumn.Kind.OTHER, ParquetColumn.Kind.OTHER);
  }

  @Test
  void chunksAreWhatDuckDbSays() throws Exception {
    List<String> read = new ArrayList<>();
    for (var group : ParquetLayout.read(file()).orElseThrow().groups()) {
      for (ParquetChunk chunk : group.chunks()) {
        ParquetColumn column = chunk.column();
        read.add(
            "[%s, %s, %s, %s, %s, %s, %s, %s]"
                .formatted(
                    group.rows(),
                    column.name(),
                    chunk.start(),
                    chunk.bytes(),
                    chunk.bloom(),
                    chunk.nulls(),
                    column.key(chunk.smallest()),
                    column.key(chunk.largest())));
      }
    }
    try (var duckDb = connect()) {
      var said =
          duckDb.rows(
              """
              SELECT row_group_num_rows, split_part(path_in_schema, ', ', 1) AS top,
                coalesce(dictionary_page_offset, data_page_offset), total_compressed_size,
                coalesce(bloom_filter_offset, 0), coalesce(stats_null_count, -1),
                if(top = path_in_schema, stats_min_value, NULL),
                if(top = path_in_schema, stats_max_value, NULL)
              FROM parquet_metadata(%s) ORDER BY row_group_id, column_id\
              """
                  .formatted(Sql.literal(file().toString())));
      assertThat(read).hasSize(24).isEqualTo(said.stream().map(Object::toString).toList());
    }
  }

  @Test
  void aDamagedFooterIsRefusedOrHasAllRows() throws IOException {
    byte[] whole = footer();
    var random = new Random(1);
    for (int i = 0; i < 3_000; i++) {
      byte[] damaged = whole.clone();
      damaged[random.nextInt(whole.length)] = (byte) random.nextInt();
      ParquetLayout.parse(damaged)
          .ifPresent(layout ->
              assertThat(layout.groups().stream().mapToLong(ParquetLayout.Group::rows).sum())
                  .isEqualTo(6_000));
      assertThat(ParquetLayout.parse(Arrays.copyOf(whole, random.nextInt(whole.length)))).isEmpty();
    }
  }

  /** A server ends when it runs out of memory. */
  @Test
  void aDamagedLengthAllocatesNothing() {
    String longest = "ffffffff07";
    // The fields are the schema, the columns of a row group, and the writer's name.
    for (String field : List.of("29fc", "491c19fc", "68")) {
      assertThat(ParquetLayout.parse(HexFormat.of().parseHex(field + longest + "00"))).isEmpty();
    }
  }
}
