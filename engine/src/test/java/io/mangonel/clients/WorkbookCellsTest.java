package io.mangonel.clients;

import static io.mangonel.clients.SavedFilesTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.client.MangonelClient;
import io.mangonel.clients.SavedFilesTest.Read;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.dhatim.fastexcel.Workbook;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What a workbook stores in another way than the CSV file that it would be saved as. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WorkbookCellsTest {
  private Path directory;
  private ClientCluster cluster;
  private MangonelClient client;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster = new ClientCluster(directory);
    client = cluster.connect(directory);
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  private List<String> rows(String sql) {
    return run(client, sql).rows();
  }

  /** Writes a workbook whose rows end with their last cell. A duration has the format of one. */
  private String workbook(String name, List<List<Object>> rows) throws IOException {
    try (var out = Files.newOutputStream(directory.resolve(name));
        var book = new Workbook(out, "test", "1.0")) {
      var sheet = book.newWorksheet("Sheet");
      for (int row = 0; row < rows.size(); row++) {
        for (int column = 0; column < rows.get(row).size(); column++) {
          switch (rows.get(row).get(column)) {
            case Number number -> sheet.value(row, column, number);
            case Duration time -> {
              sheet.value(row, column, time.toMinutes() / 1440.0);
              sheet.style(row, column).format("[h]:mm").set();
            }
            case Object text -> sheet.value(row, column, text.toString());
          }
        }
      }
    }
    return "'" + name + "'";
  }

  @Test
  void aWorkbookKeepsAHeaderThatIsWiderThanItsRows() throws IOException {
    String numbered =
        workbook(
            "numbered.xlsx",
            List.of(List.of("#", "name", "note"), List.of(1, "Bolt"), List.of(2, "Nut")));
    assertThat(run(client, "SELECT sum(\"#\") FROM " + numbered))
        .isEqualTo(new Read(List.of("3"), List.of()));
    String open =
        workbook(
            "open.xlsx",
            List.of(
                List.of("item", "qty", "note"),
                List.of("Bolt", "tbd"),
                List.of("Nut", 5),
                List.of("Screw", 7)));
    assertThat(rows("SELECT item FROM " + open)).containsExactly("Bolt", "Nut", "Screw");
    List<Object> row = List.of("Bolt", 1, 2, 3);
    String titled =
        workbook(
            "titled.xlsx",
            List.of(
                List.of("Sales", "Q1", "Berlin"),
                List.of(),
                List.of("item", "qty", "price", "tax"),
                row,
                row,
                row));
    assertThat(rows("SELECT sum(tax) FROM " + titled)).containsExactly("9");
  }

  @Test
  void aFractionBetweenTheRowsThatAreLookedAtIsNotRounded() throws IOException {
    List<List<Object>> rows = new ArrayList<>();
    rows.add(List.of("note", "price", "quantity"));
    for (int row = 0; row < 30_000; row++) {
      rows.add(List.of("n".repeat(200), row == 25_000 ? 19.99 : 5, 1));
    }

    assertThat(
            rows("SELECT max(price) || typeof(max(quantity)) FROM " + workbook("long.xlsx", rows)))
        .containsExactly("19.99BIGINT");
  }

  @Test
  void noticesAdviseOnlyWhatReadsAWorkbook() throws IOException {
    String book =
        workbook(
            "advice.xlsx",
            List.of(
                List.of("position", "day", "amount"),
                List.of("1.1", "01/02/2024", "n/a"),
                List.of("1.10", "03/04/2024", 1)));
    assertThat(run(client, "FROM " + book).notices())
        .anyMatch(notice -> notice.contains("read_xlsx with all_varchar"))
        .anyMatch(notice -> notice.contains("read_xlsx with the option dateformat"))
        .anyMatch(notice -> notice.contains("n/a"))
        .noneMatch(notice -> notice.contains("read_csv") || notice.contains("nullstr"));
  }

  @Test
  void theCellsOfAWorkbookAreReadAsItShowsThem() throws IOException {
    String book =
        workbook(
            "cells.xlsx",
            List.of(
                List.of("position", "note", "overtime", "price"),
                List.of("1.1", "a_x000D_b", Duration.ofMinutes(90), 12.5),
                List.of("1.10", "_x005F_x000D_", Duration.ofMinutes(-90), 1)));
    Read read = run(client, "SELECT replace(note, chr(13), '<') || overtime FROM " + book);
    assertThat(read.rows()).containsExactly("a<b01:30:00", "_x000D_-01:30:00");
    assertThat(read.notices()).singleElement().asString().contains("'1.10'", "all_varchar");
    assertThat(
            run(
                client,
                "SELECT position || price FROM read_xlsx(" + book + ", all_varchar = true)"))
        .isEqualTo(new Read(List.of("1.112.5", "1.101"), List.of()));
    assertThatThrownBy(() -> rows("FROM read_xlsx(" + book + ", thousands = '.')"))
        .hasMessageContaining("read_xlsx takes");
  }
}
