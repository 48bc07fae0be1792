package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Period;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.arrow.vector.PeriodDuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The Java client gives each value as an object of the JDK that means the same. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JavaValuesTest {
  @TempDir static Path directory;
  private ClientCluster cluster;
  private MangonelClient client;

  @BeforeAll
  void start() throws IOException {
    cluster = new ClientCluster(directory);
    client = MangonelClient.connect("127.0.0.1:" + cluster.port());
    client.execute("SET TimeZone = 'Europe/Berlin'").readAll();
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  static Stream<Arguments> values() {
    return Stream.of(
        arguments("true", true),
        arguments("(-1)::TINYINT", (byte) -1),
        arguments("(-1)::BIGINT", -1L),
        arguments("200::UTINYINT", (short) 200),
        arguments("65535::USMALLINT", 65_535),
        arguments("4294967295::UINTEGER", 4_294_967_295L),
        arguments("18446744073709551615::UBIGINT", new BigInteger("18446744073709551615")),
        arguments("(-1)::HUGEINT", new BigDecimal("-1")),
        arguments("1.50", new BigDecimal("1.50")),
        arguments("'-inf'::DOUBLE", Double.NEGATIVE_INFINITY),
        arguments("'ä😀'", "ä😀"),
        arguments(
            "'00000000-0000-0000-0000-000000000001'::UUID", "00000000-0000-0000-0000-000000000001"),
        arguments("DATE '0044-03-15 (BC)'", LocalDate.of(-43, 3, 15)),
        arguments("DATE 'infinity'", LocalDate.MAX),
        arguments("DATE '-infinity'", LocalDate.MIN),
        arguments("TIME '01:02:03.000004'", LocalTime.parse("01:02:03.000004")),
        arguments("TIME '24:00:00'", LocalTime.MAX),
        arguments("'01:02:03.000000004'::TIME_NS", LocalTime.parse("01:02:03.000000004")),
        arguments("'1969-12-31 23:59:59'::TIMESTAMP_S", LocalDateTime.parse("1969-12-31T23:59:59")),
        arguments(
            "'1969-12-31 23:59:59.5'::TIMESTAMP_MS", LocalDateTime.parse("1969-12-31T23:59:59.5")),
        arguments("'12000-01-01'::TIMESTAMP", LocalDateTime.of(12_000, 1, 1, 0, 0)),
        arguments(
            "'1969-12-31 23:59:59.999999999'::TIMESTAMP_NS",
            LocalDateTime.parse("1969-12-31T23:59:59.999999999")),
        arguments("'infinity'::TIMESTAMP_NS", LocalDateTime.MAX),
        arguments("'-infinity'::TIMESTAMP", LocalDateTime.MIN),
        arguments("TIMESTAMPTZ '1850-01-01 00:00:00+00'", Instant.parse("1850-01-01T00:00:00Z")),
        arguments("TIMESTAMPTZ 'infinity'", Instant.MAX),
        arguments("TIMESTAMPTZ '-infinity'", Instant.MIN),
        arguments(
            "INTERVAL '1 month -2 days 3 seconds'",
            new PeriodDuration(Period.of(0, 1, -2), Duration.ofSeconds(3))));
  }

  @ParameterizedTest
  @MethodSource("values")
  void aValueIsTheSameAloneAndInsideOthers(String value, Object expected) {
    String sql =
        "SELECT v, [NULL, v], array_value(v), {'f': v}, MAP {'k': v} FROM (VALUES (1, NULL), (2, "
            + value
            + ")) t(n, v) ORDER BY n";
    try (QueryResult result = client.execute(sql)) {
      assertThat(result.readValues()).containsExactly(row(null), row(expected));
    }
  }

  private static List<@Nullable Object> row(@Nullable Object value) {
    return Arrays.asList(
        value,
        Arrays.asList(null, value),
        Collections.singletonList(value),
        Collections.singletonMap("f", value),
        Collections.singletonMap("k", value));
  }

  @Test
  void aBlobIsItsBytes() {
    try (QueryResult result = client.execute("SELECT '\\x00\\xFF'::BLOB")) {
      assertThat(result.readValues().getFirst().getFirst()).isEqualTo(new byte[] {0, -1});
    }
  }

  /** Released programs cast these. */
  @Test
  void readAllKeepsArrowsOwnObjects() {
    try (QueryResult result = client.execute("SELECT 7::UBIGINT, DATE '1970-01-02'")) {
      assertThat(result.readAll()).containsExactly(List.of(7L, 1));
    }
  }
}
