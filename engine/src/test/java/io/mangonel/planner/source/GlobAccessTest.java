package io.mangonel.planner.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.planner.database.PlanningConnection;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GlobAccessTest {
  private static final int NOBODY = 65_534;
  private static final List<String> CLOSED = List.of("t/day=2", "t/.Trash-7", "t/lost+found");

  @TempDir Path directory;

  /** Root may read everything, unless its thread uses files as another user. */
  @SuppressWarnings("restricted")
  private static int useFilesAs(int user) throws Throwable {
    Linker linker = Linker.nativeLinker();
    MethodHandle setfsuid =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("setfsuid"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    return (int) setfsuid.invokeExact(user);
  }

  private void permit(String path, String permissions) throws IOException {
    Files.setPosixFilePermissions(
        directory.resolve(path), PosixFilePermissions.fromString(permissions));
  }

  @BeforeEach
  void makeTable() throws IOException {
    for (String partition : List.of("t/day=1", "t/day=2", "t/.Trash-7", "t/lost+found", "u/a")) {
      Files.createFile(Files.createDirectories(directory.resolve(partition)).resolve("a.csv"));
    }
    Files.createFile(directory.resolve("t/README"));
    Files.createSymbolicLink(directory.resolve("t/day=1/up"), directory.resolve("t"));
    permit("", "rwxr-xr-x");
    permit("u/a", "r--r--r--");
    for (String path : CLOSED) {
      permit(path, "---------");
    }
  }

  @AfterEach
  void open() throws IOException {
    permit("u/a", "rwx------");
    for (String path : CLOSED) {
      permit(path, "rwx------");
    }
  }

  private void require(String pattern) throws Throwable {
    int user = useFilesAs(NOBODY);
    try {
      FileListing.requireReadable(
          directory + "/" + pattern, new DataDirectories(List.of(directory)));
    } finally {
      var _ = useFilesAs(user);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t/*/*.csv",
        "t/**",
        "t/**/*.csv",
        "t/day=[12]/a.csv",
        "*/day=2/*",
        "u/a/*",
        "t/day=2/x/*"
      })
  void whatCannotBeReadIsNamed(String pattern) {
    assertThatThrownBy(() -> require(pattern))
        .hasMessageContaining(
            "leads to '" + directory + (pattern.startsWith("u") ? "/u/a" : "/t/day=2"))
        .hasMessageContaining("permission denied");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t/*",
        "t/*1/*.csv",
        "t/day=1/**",
        "t/[!d]*/*.csv",
        "t/*1/none/*",
        "none/*",
        "t/README/x/*"
      })
  void whatTheGlobDoesNotEnterIsNoObstacle(String pattern) {
    assertThatCode(() -> require(pattern)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"v/*/*.csv", "v/*/a.csv", "v/**/*.csv", "v/**", "v/*/*"})
  void aFileIsMissedOnlyIfDuckDbWouldHaveFoundIt(String glob) throws Exception {
    for (String file :
        List.of("v/1/a.csv", "v/1/b.txt", "v/1/deep/c.csv", "v/2/a.csv", "v/d.csv")) {
      Files.createDirectories(directory.resolve(file).getParent());
      Files.createFile(directory.resolve(file));
    }
    Files.createSymbolicLink(directory.resolve("v/1/link.csv"), directory.resolve("v/d.csv"));
    Files.createSymbolicLink(directory.resolve("v/3"), directory.resolve("v/2"));
    String pattern = directory + "/" + glob;
    List<String> all;
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      all =
          duckDb.rows("FROM glob('" + pattern + "')").stream()
              .map(row -> String.valueOf(row.getFirst()))
              .toList();
    }
    List<String> fewer = all.stream().filter(file -> !file.contains("/v/2/")).toList();
    var directories = new DataDirectories(List.of(directory));

    assertThat(GlobAccess.require(pattern, all, directories).hasMissedFile()).isFalse();
    assertThat(GlobAccess.require(pattern, fewer, directories).hasMissedFile()).isTrue();
  }
}
