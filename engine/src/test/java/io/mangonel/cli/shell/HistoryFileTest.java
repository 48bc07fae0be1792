package io.mangonel.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.jline.reader.History;
import org.junit.jupiter.api.Test;

class HistoryFileTest {
  @Test
  void leavesOutPasswords() {
    History history = HistoryFile.withoutSecrets();
    history.add("SELECT 1;");
    history.add("CREATE USER ada PASSWORD 'x';");
    assertThat(history).extracting(History.Entry::line).containsExactly("SELECT 1;");
  }
}
