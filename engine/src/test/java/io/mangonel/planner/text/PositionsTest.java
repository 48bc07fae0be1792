package io.mangonel.planner.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.DriverManager;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A position that DuckDB's parser gives is the character that it means. */
class PositionsTest {
  private static final List<String> FILLINGS =
      List.of(
          " ",
          "a",
          "1",
          "\u00E4",
          "\uD83D\uDE00",
          "\u00A0",
          "\u2003",
          "\u200B",
          "\u200C",
          "\u202F",
          "\u205F",
          "\u2060",
          "\u3000",
          "\uFEFF",
          "'",
          "''",
          "\\'",
          "\"",
          "$",
          "$$",
          "$a$",
          "--",
          "\n");
  private static final List<String> PLACES =
      List.of(
          "%s",
          "/*%s*/", "--%s\n", ",'x%s'", ",E'x%s'", ",\"x%s\"", ",$$%s$$", ",$t$%s$t$", ",x%s");
  private static final String POSITION =
      """
      SELECT t ->> 'query_location'
      FROM (SELECT json_serialize_sql(?::VARCHAR) -> '$.statements[0].node.from_table' AS t)
      WHERE (t ->> 'table_name') = 'last'
      """;

  @Test
  void behindWideCharactersInEveryKindOfToken() throws Exception {
    var random = new Random(1);
    int parsed = 0;
    try (var connection = DriverManager.getConnection("jdbc:duckdb:");
        var position = connection.prepareStatement(POSITION)) {
      for (int i = 0; i < 5_000; i++) {
        String ahead = "SELECT 1 " + part(random) + part(random) + part(random) + " FROM ";
        position.setString(1, ahead + "last");
        try (var row = position.executeQuery()) {
          if (row.next()) {
            parsed++;
            assertThat(ErrorText.characterOf(ahead + "last", row.getInt(1)))
                .as(ahead)
                .isEqualTo(ahead.length());
          }
        }
      }
    }
    assertThat(parsed).isGreaterThan(1_000);
  }

  @Test
  void everyByteBelongsToTheNextWholeCharacter() {
    var offsets = new ByteOffsets("aä€😀\ud83dz");
    assertThat(IntStream.rangeClosed(-1, 13).map(offsets::characterOf))
        .containsExactly(0, 0, 1, 2, 2, 3, 3, 3, 5, 5, 5, 5, 6, 7, 7);
  }

  @Test
  void inALineThatLooksCut() {
    for (String dots : List.of("...", ".....")) {
      String sql = "SELECT a,\n" + dots + "\nFROM t";
      var first = new TextEdits.Range(10, 11);
      assertThat(ErrorText.aboutOriginal(ErrorText.of("wrong", sql, first), new TextEdits(sql)))
          .startsWith("wrong");
    }
  }

  private static String part(Random random) {
    var filling = new StringBuilder();
    random
        .ints(random.nextInt(4), 0, FILLINGS.size())
        .forEach(i -> filling.append(FILLINGS.get(i)));
    return PLACES.get(random.nextInt(PLACES.size())).replace("%s", filling);
  }
}
