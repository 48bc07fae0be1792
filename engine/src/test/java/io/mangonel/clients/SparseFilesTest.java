package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.client.MangonelClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file with few or no values is read like the other files of its glob. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SparseFilesTest {
  private Path directory;
  private ClientCluster cluster;
  private MangonelClient client;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster = new ClientCluster(directory);
    client = cluster.connect(directory);
    SavedFilesTest.run(client, "SET mangonel_join_mode = 'hash'");
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  /** Reads two files, in which a tilde ends a line. */
  private SavedFilesTest.Read read(String select, String first, String second) throws IOException {
    Path folder = Files.createTempDirectory(directory, "glob");
    Files.writeString(folder.resolve("1.csv"), first.replace('~', '\n'));
    Files.writeString(folder.resolve("2.csv"), second.replace('~', '\n'));
    return SavedFilesTest.run(client, "SELECT " + select + " FROM '" + folder + "/*.csv' t");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name, city, n~Ann, Oslo, 5~   | name, city, n~Bob, Oslo,~ | count(DISTINCT city)     | 1
          land,2020,2021~DE,5,6~FR,7,8~ | land,2020,2021~           | sum("2020")              | 12
          land;2020;2021~DE;5,5;6~F;7;8~ | land;2020;2021~          | sum("2020")              | 12.5
          id,w~,kg~1,5~2,10~            | id,w~,kg~                 | count(*) * 100 + max(w)  | 210
          k,v~x,1~y,2~Total,3~          | k,v~Total,0~              | count(*) * 100 + min(v)  | 201
          Report,~,~id,v~1,5~           | Report,~,~id,v~           | count(*) * 100 + max(v)  | 105
          a;b~1,5;2~                    | b;a~                      | max(#1)                  | 1.5
          r,y,v~EU,1,1~EU,2,2~EU,Total,3~ | r,y,v~EU,4,5~           | sum(v)                   | 8
          k,v~~x,1~y,2~~Total,3~        | k,v~~~Total,0~            | count(*) * 100 + min(v)  | 201
          id,v~1,5~2,6~(2 rows)~        | id,v~(0 rows)~            | count(*) * 100 + max(id) | 202
          id,2020,2021~1,5,6~2,7,8~     | id,2020,2021~             | count(*) * 100 + max(id) | 202
          d,n~03/25/2024,1~01/02/2024,2~ | d,n~                     | min(d)::VARCHAR          | 2024-01-02
          k,v~x,1~Total,5~              | k,v~Total,4~              | count(*)                 | 3
          """)
  void inEitherOrder(String full, String sparse, String select, String value) throws IOException {
    assertThat(read(select, full, sparse).rows()).containsExactly(value);
    assertThat(read(select, sparse, full).rows()).containsExactly(value);
  }

  @Test
  void lateFractionsAreNotRounded() throws IOException {
    String late = "k,v~" + "x,1~".repeat(21_000) + "y,1.5~";

    for (String other : List.of("k,v~", "k,v~x,~", "k,v~x,1~")) {
      assertThat(read("max(v)", other, late).rows()).as(other).containsExactly("1.5");
      assertThat(read("max(v)", late, other).rows()).as(other).containsExactly("1.5");
    }
  }

  @Test
  void filesShareDuckDbsSample() throws IOException {
    String half = "k,v~" + "x,1~".repeat(12_000);

    assertThat(read("max(v)", half, half + "y,1.5~").rows()).containsExactly("1.5");
    assertThat(read("max(v)", half.replace("1", ""), half + "y,1.5~").rows())
        .containsExactly("1.5");
  }

  @Test
  void aRowOfNullsGivesTheOrderOfColumns() throws IOException {
    assertThat(read("max(#2)", "b;a~;~", "a;b~1,5;2~").rows()).containsExactly("1.5");
  }

  @Test
  void aDoubtfulDateIsNoticedAsWithoutTheEmptyFile() throws IOException {
    String dates = "d,n~01/02/2024,1~";

    assertThat(read("n", "d,n~", dates).notices())
        .hasSameSizeAs(read("n", dates, "d,n~").notices())
        .isNotEmpty()
        .noneMatch(notice -> notice.contains("as text"));
  }
}
