package io.mangonel.cli;

import io.mangonel.house.GeneratedTable;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The manual's table of settings is that of the servers' options. */
class SettingsPageTest {
  @Test
  void hasEveryOptionOfTheServers() throws IOException {
    Map<List<String>, String> servers = new LinkedHashMap<>();
    for (String server : List.of("scheduler", "executor", "standalone")) {
      var command = Objects.requireNonNull(Main.commandLine().getSubcommands().get(server));
      for (var option : command.getCommandSpec().options()) {
        String name = "`" + option.longestName().substring(2) + "`";
        boolean listed =
            server.equals("standalone")
                && servers.keySet().stream().anyMatch(row -> row.contains(name));
        if (!option.usageHelp() && !option.versionHelp() && !option.hidden() && !listed) {
          servers.merge(
              List.of(name, String.join(" ", option.description())), server, (_, _) -> "both");
        }
      }
    }
    GeneratedTable.check(
        "configuration.md",
        List.of("setting", "server", "meaning"),
        servers.entrySet().stream()
            .map(row -> List.of(row.getKey().get(0), row.getValue(), row.getKey().get(1)))
            .sorted(Comparator.comparing(List::getFirst))
            .toList());
  }
}
