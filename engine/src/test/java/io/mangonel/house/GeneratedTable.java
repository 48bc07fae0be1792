package io.mangonel.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** The part of a page of the manual that is made from the code. */
public final class GeneratedTable {
  private static final String BEGIN = "<!-- generated -->\n";
  private static final String END = "<!-- end -->";

  private GeneratedTable() {}

  /** Checks that the page has this table; with {@code -Dmangonel.docs=write} it writes it first. */
  public static void check(String page, List<String> head, Collection<List<String>> rows)
      throws IOException {
    String table =
        "\n"
            + row(head)
            + "|---".repeat(head.size())
            + "|\n"
            + rows.stream().map(GeneratedTable::row).collect(Collectors.joining())
            + "\n";
    Path file = Path.of("..", "docs", page);
    String text = Files.readString(file);
    if (System.getProperty("mangonel.docs", "").equals("write")) {
      text =
          text.substring(0, text.indexOf(BEGIN))
              + BEGIN
              + table
              + text.substring(text.indexOf(END));
      Files.writeString(file, text);
    }
    assertThat(text)
        .as("%s is out of date: run this test with -Dmangonel.docs=write", page)
        .contains(BEGIN + table + END);
  }

  private static String row(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
