package io.mangonel.planner.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.source.FileListing.Stamp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CsvDialectsTest {
  @TempDir private Path directory;

  private static FilePin pin(Path file, long inode) {
    return new FilePin.Growing(file.toString(), 8, 1, inode, 0);
  }

  @Test
  void onlyAFileThatHasChangedIsSniffedAgain() throws Exception {
    Path old = Files.writeString(directory.resolve("old.csv"), "a,b\n1,2\n");
    Path latest = Files.writeString(directory.resolve("latest.csv"), "a,b\n3,4\n");
    var files = List.of(new Stamp(old.toString(), 8, 1), new Stamp(latest.toString(), 8, 1));
    var dialects = new CsvDialects();
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      var found = dialects.common(duckDb, files, List.of(pin(old, 1), pin(latest, 2)), "");
      assertThat(found.orElseThrow().delimiter()).isEqualTo(",");

      Files.delete(old);
      assertThat(dialects.common(duckDb, files, List.of(pin(old, 1), pin(latest, 3)), ""))
          .isEqualTo(found);
      assertThat(dialects.common(duckDb, files, List.of(pin(old, 1), pin(latest, 3)), ", skip = 0"))
          .isEmpty();
      Files.writeString(latest, "a;b\n3;4\n");
      assertThat(dialects.common(duckDb, files, List.of(pin(old, 1), pin(latest, 4)), ""))
          .isEmpty();
    }
  }
}
