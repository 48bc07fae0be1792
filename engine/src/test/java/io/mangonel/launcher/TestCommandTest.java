package io.mangonel.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ./mangonel test} in a small repository. It cannot run the suite that it is part of, so
 * short scripts stand in for the programs that it starts.
 */
class TestCommandTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath();
  private static final String TOTAL = "[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 0";
  private static final String REPORT = "echo '" + TOTAL + "'; echo '[INFO] BUILD SUCCESS'";

  @TempDir private Path directory;

  @BeforeEach
  void repository() throws Exception {
    shell(
        0,
        """
        mkdir -p bin scripts engine/src/test/lint
        for tool in bash sh dirname mkdir rm git grep sort head tail tee cat timeout sleep ln; do
          ln -s "$(command -v $tool)" bin
        done
        """);
    Files.writeString(
        directory.resolve("scripts/test"),
        Files.readString(ROOT.resolve("scripts/test")).replace(":/usr/sbin:/sbin", ""));
    String tools =
        "apt-get shellcheck npm etcd chromium flock python3 prometheus promtool curl script ps ip nft";
    for (String tool :
        List.of(
            (tools + " systemd-analyze mkfs.ext4 etcdctl faketime psql isql odbcinst")
                .split(" ", -1))) {
      program("bin/" + tool, "echo " + tool + " \"$@\"");
    }
    program("scripts/postgres-clients", "true");
    program("scripts/go-adbc", "true");
    program("bin/node", "echo v26.0.0");
    program("bin/id", "echo 0");
    program("bin/mvn", "echo \"$@\"; " + REPORT);
    program("mangonel", "echo 2 of 2 mutants caught");
    shell(0, "touch 'a b.sh' notes; git init -q; git add mangonel 'a b.sh' notes");
  }

  private void program(String name, String body) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n"),
        PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String shell(int exitCode, String commands) throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder("sh", "-ec", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(Duration.ofMinutes(1))).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  private String test(int exitCode, String arguments) throws Exception {
    return shell(exitCode, "PATH=$PWD/bin bash scripts/test " + arguments);
  }

  @Test
  void theLauncherNamesTheSteps() throws Exception {
    assertThat(shell(2, "'" + ROOT + "/mangonel' test lnit"))
        .contains("no step 'lnit'", "install lint verify stores mutants chaos long");
  }

  @Test
  void allStepsRunAndSurefiresTotalIsShown() throws Exception {
    assertThat(test(0, ""))
        .containsSubsequence(
            "-- a b.sh mangonel\n",
            "npm ci",
            "npm run lint",
            TOTAL,
            "lint: passed",
            "verify: passed after",
            "stores: passed",
            "mutants: passed",
            "chaos: passed");
    assertThat(directory.resolve("target/ci.log")).content().contains("mangonel.require=all");
  }

  @Test
  void theLongTestsRunOnlyWhenTheyAreNamed() throws Exception {
    assertThat(test(0, "")).doesNotContain("long");
    assertThat(directory.resolve("target/ci.log"))
        .content()
        .contains(" -DexcludedGroups=long -Dmangonel.samples=true");
    assertThat(test(0, "long")).contains(TOTAL, "long: passed").doesNotContain("verify");
    assertThat(directory.resolve("target/long.log"))
        .content()
        .contains(" -Dgroups=long,sampled")
        .doesNotContain("samples");
  }

  @Test
  void aFailureOfAnyStepFailsTheRun() throws Exception {
    program("bin/shellcheck", "exit 1");
    assertThat(test(1, "")).contains("lint: FAILED", "verify: passed");
    program("bin/mvn", REPORT + "; exit 1");
    assertThat(test(1, "chaos verify")).contains(TOTAL, "verify: FAILED", "chaos: not run");
    program("bin/mvn", "echo '[INFO] BUILD SUCCESS'");
    assertThat(test(1, "verify")).contains("no test ran");
    program("mangonel", "[ $1 != chaos ]");
    assertThat(test(1, "mutants")).contains("no end of the mutants");
    assertThat(test(1, "chaos")).contains("chaos: FAILED");
  }

  @Test
  void aStepEndsWithItsTime() throws Exception {
    program("bin/mvn", "sleep 100");
    assertThat(shell(1, "SECONDS=4499 PATH=$PWD/bin bash scripts/test verify"))
        .contains("mangonel: stopped", "verify: FAILED");
  }

  @Test
  void onlyWhatTheStepLacksIsInstalled() throws Exception {
    shell(0, "rm bin/etcd bin/shellcheck");
    program("scripts/install-packages", "echo E: no such package; exit 100");
    assertThat(test(2, "lint")).contains("E: no such package");
    program("scripts/install-packages", "ln -s curl bin/$1");
    assertThat(test(0, "lint")).contains("installing shellcheck (").doesNotContain("verify");
  }

  @Test
  void anOldNodeIsReplacedAndAMissingMavenIsNamed() throws Exception {
    shell(0, "mkdir -p new/bin; rm bin/mvn");
    program("new/bin/npm", "echo the new npm");
    program("scripts/conda-package", "[ $1 = nodejs=26 ] && echo $PWD/new");
    assertThat(test(0, "lint")).doesNotContain("the new npm");
    program("bin/node", "echo v18.20.4");
    assertThat(test(0, "lint")).contains("the new npm");
    assertThat(test(2, "verify")).contains("needs Maven 3.10");
  }

  @Test
  void anOrdinaryUserIsToldWhatIsSkippedAndWhatToInstall() throws Exception {
    program("bin/id", "echo 1000");
    assertThat(test(0, "verify")).contains("You are not root", "with skips allowed");
    assertThat(test(0, "--no-skips verify")).doesNotContain("skips");
    shell(0, "rm bin/etcd bin/chromium");
    assertThat(test(2, "")).endsWith(" sudo scripts/install-packages etcd-server chromium\n");
  }
}
