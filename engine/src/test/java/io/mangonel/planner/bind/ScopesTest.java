package io.mangonel.planner.bind;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.cli.Programs;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.names.Definitions;
import io.mangonel.rights.Access;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ScopesTest {
  @TempDir Path directory;

  private static Future<String> enter(Scopes scopes, String view) {
    var step = new Scopes.Scope.Step("", "CREATE VIEW v AS " + view, "v");
    var context =
        new StatementContext(new TreeMap<>(), Definitions.of(List.of()), "/", 0, Access.OPEN);
    var path =
        new FutureTask<>(() ->
            scopes.enter(new Scopes.Scope(List.of(step), "main"), context, new ArrayList<>()));
    Thread.ofPlatform().daemon().start(path);
    return path;
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aViewWhoseFileIsSlowHoldsUpNoOthers() throws Exception {
    Programs.run(directory, "mkfifo", "slow.csv");
    Path file = directory.resolve("slow.csv");
    try (var database = PlanningDatabase.open(List.of(directory))) {
      var scopes = new Scopes(database);
      Future<String> slow = enter(scopes, "FROM read_csv('" + file + "')");
      try (var lines = Files.newBufferedWriter(file)) {
        assertThat(enter(scopes, "SELECT 1").get(20, TimeUnit.SECONDS)).endsWith(".main");
        assertThat(slow).isNotDone();
        lines.write("a\n1\n");
      }
      assertThat(slow.get()).endsWith(".main");
    }
  }
}
