package io.mangonel.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mangonel.cli.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code ./mangonel} in a checkout of its own, where all JDKs that it can find are made up: each is
 * a release file and a script.
 */
class LauncherTest {
  private static final int MAX_S = 60;
  private static final Map<String, String> ARCHIVE = Map.of("MANGONEL_ARCHIVE", "on");

  /** Where the script looks for JDKs of the machine. */
  private static final String SYSTEM_JDKS = "(?<= )/(usr|opt|Library)/\\S*\\*\\S*";

  /** All that the script needs besides Java and Maven. */
  private static final List<String> TOOLS =
      List.of(
          "bash",
          "env",
          "flock",
          "readlink",
          "dirname",
          "sed",
          "head",
          "cat",
          "find",
          "mkdir",
          "mv",
          "rm",
          "stat",
          "ln",
          "sh",
          "sort",
          "cmp",
          "touch",
          "sleep",
          "grep",
          "tail",
          "chmod",
          "nice",
          "timeout",
          "wc",
          "cksum");

  @TempDir Path directory;
  private Path script = Path.of("");

  private record Outcome(int code, String out, String err) {}

  @BeforeEach
  void copy() throws IOException {
    Path original = Path.of("").toAbsolutePath().resolveSibling("mangonel");
    String text =
        Files.readString(original)
            .replaceFirst(SYSTEM_JDKS, directory + "/jvm/*")
            .replaceAll(SYSTEM_JDKS, directory + "/none/*");
    assertThat(text).contains(" " + directory + "/jvm/* ", directory + "/none/*");
    Path home = Files.createDirectories(directory.resolve("checkout"));
    script = executable(home.resolve("mangonel"), text);
    Files.createDirectories(directory.resolve("jvm"));
    Files.createDirectories(directory.resolve("user"));
    Files.writeString(
        home.resolve("pom.xml"), "<module>engine</module>\n<module>workbench</module>\n");
    anHourAgo(home.resolve("pom.xml"));
    Path tools = Files.createDirectories(directory.resolve("tools"));
    for (String tool : TOOLS) {
      Path found =
          Arrays.stream(System.getenv("PATH").split(":", -1))
              .map(folder -> Path.of(folder, tool))
              .filter(Files::isExecutable)
              .findFirst()
              .orElseThrow();
      Files.createSymbolicLink(tools.resolve(tool), found);
    }
  }

  private static Path executable(Path file, String text) throws IOException {
    Files.writeString(file, text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Path jdk(String version) throws IOException {
    Path home = directory.resolve("jvm").resolve("jdk-" + version);
    Files.createDirectories(home.resolve("bin"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + ".0.1\"\n");
    executable(home.resolve("bin/java"), "#!/bin/sh\necho java " + version + " \"$@\"\nexit 7\n");
    executable(home.resolve("bin/javac"), "#!/bin/sh\n");
    return home.toRealPath();
  }

  /** A checkout as it is after a build. */
  private void built() throws IOException {
    Path home = directory.resolve("checkout");
    Files.createDirectories(home.resolve("engine/src/main"));
    Files.createDirectories(home.resolve("engine/target/classes"));
    Files.createDirectories(home.resolve("target/launcher"));
    long nowS = Instant.now().getEpochSecond();
    int age = 30;
    for (String file :
        List.of("engine/pom.xml", "engine/target/classpath.txt", "target/launcher/engine.jar")) {
      Files.writeString(home.resolve(file), "x.jar");
      Files.setLastModifiedTime(
          home.resolve(file), FileTime.from(Instant.ofEpochSecond(nowS - age--)));
    }
    Files.setLastModifiedTime(
        home.resolve("engine/src/main"), FileTime.from(Instant.ofEpochSecond(nowS - 60)));
  }

  private Outcome run(Map<String, String> environment, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(script.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().put("PATH", directory.resolve("tools").toString());
    builder.environment().put("HOME", directory.resolve("user").toString());
    builder.environment().putIfAbsent("MANGONEL_ARCHIVE", "off");
    Path out = directory.resolve("out.txt");
    Path err = directory.resolve("err.txt");
    Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      assertThat(process.waitFor(MAX_S, TimeUnit.SECONDS)).isTrue();
      return new Outcome(
          process.exitValue(),
          Files.readString(out, StandardCharsets.UTF_8),
          Files.readString(err, StandardCharsets.UTF_8));
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void withJava17AloneItSaysWhatItNeedsAndWhatItFound() throws Exception {
    Path old = jdk("17");
    assertThat(run(Map.of(), "demo"))
        .isEqualTo(
            new Outcome(
                2,
                "",
                "mangonel: needs a JDK 25 or newer; found Java 17 in "
                    + old
                    + ". Install one or set MANGONEL_JAVA_HOME.\n"));
  }

  @Test
  void withoutAnyJavaItSaysSo() throws Exception {
    Outcome outcome = run(Map.of(), "demo");
    assertThat(outcome.code()).isEqualTo(2);
    assertThat(outcome.err()).startsWith("mangonel: needs a JDK 25 or newer; found none.");
  }

  @Test
  void aJavaWithoutACompilerIsNoJdk() throws Exception {
    Path runtime = jdk("25");
    Files.delete(runtime.resolve("bin/javac"));
    assertThat(run(Map.of(), "demo").err())
        .contains("found Java 25 without a compiler in " + runtime);
  }

  @Test
  void anOldJdkThatIsNamedIsRefusedThoughAnotherIsThere() throws Exception {
    Path old = jdk("17");
    jdk("25");
    Outcome outcome = run(Map.of("MANGONEL_JAVA_HOME", old.toString()), "demo");
    assertThat(outcome.code()).isEqualTo(2);
    assertThat(outcome.err())
        .isEqualTo(
            "mangonel: needs a JDK 25 or newer; MANGONEL_JAVA_HOME names Java 17 in "
                + old
                + ".\n");
  }

  @Test
  void itBecomesTheNewerJavaWithTheArgumentsAndItsExitCode() throws Exception {
    jdk("17");
    jdk("25");
    built();
    Outcome outcome = run(new TreeMap<>(Map.of("JAVA_HOME", "/nowhere")), "sql", "-c", "a b");
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.code()).isEqualTo(7);
    assertThat(outcome.out())
        .startsWith("java 25 --add-opens")
        .endsWith(" io.mangonel.cli.Main sql -c a b\n");
  }

  @Test
  void dumpsAreOffUnlessAskedFor() throws Exception {
    executable(jdk("25").resolve("bin/java"), "#!/bin/sh\necho core $(ulimit -c) \"$@\"\n");
    built();
    assertThat(run(Map.of(), "scheduler").out())
        .startsWith("core 0 ")
        .contains("-XX:-CreateCoredumpOnCrash")
        .doesNotContain("+HeapDump");
    assertThat(run(Map.of("MANGONEL_CORE_DUMPS", "1"), "scheduler").out())
        .startsWith("core ")
        .doesNotContain("Coredump");
  }

  @Test
  void theTestsHaveTheAllocatorOfServers() throws Exception {
    executable(jdk("25").resolve("bin/java"), "#!/bin/sh\necho $GLIBC_TUNABLES\n");
    built();
    String tunables = run(Map.of(), "executor").out().strip();
    assertThat(Files.readString(Path.of("").toAbsolutePath().resolveSibling("pom.xml")))
        .contains("<GLIBC_TUNABLES>" + tunables + "</GLIBC_TUNABLES>");
  }

  /** The loader lists the values that glibc has understood. */
  @Test
  void glibcTakesTheTunablesAndPrefersThoseOfTheUser() throws Exception {
    Path loader = Path.of("/lib64/ld-linux-x86-64.so.2");
    assumeTrue(Files.exists(loader), "needs glibc on x86-64");
    executable(jdk("25").resolve("bin/java"), "#!/bin/sh\nexec " + loader + " --list-tunables\n");
    built();
    assertThat(run(Map.of(), "executor").out()).contains("glibc.malloc.tcache_count: 0x100 ");
    assertThat(run(Map.of("GLIBC_TUNABLES", "glibc.malloc.tcache_count=7"), "executor").out())
        .contains("glibc.malloc.tcache_count: 0x7 ");
  }

  /** Java would take every other file name for broken. */
  @Test
  void withoutALocaleFileNamesAreUtf8() throws Exception {
    executable(jdk("25").resolve("bin/java"), "#!/bin/sh\necho locale $LC_ALL\n");
    built();
    assertThat(run(new TreeMap<>(), "sql").out()).isEqualTo("locale C.UTF-8\n");
    assertThat(run(Map.of("LANG", "C"), "sql").out()).isEqualTo("locale C.UTF-8\n");
    assertThat(run(Map.of("LANG", "de_DE.UTF-8"), "sql").out()).isEqualTo("locale\n");
    String locale = Programs.run(directory, "sh", "-c", "command -v locale").strip();
    Files.createSymbolicLink(directory.resolve("tools/locale"), Path.of(locale));
    assertThat(run(Map.of("LANG", "C.UTF-8"), "sql").out()).isEqualTo("locale\n");
    assertThat(run(Map.of("LANG", "zz_ZZ.UTF-8"), "sql").out()).isEqualTo("locale C.UTF-8\n");
  }

  @Test
  void aCheckoutThatCannotBeWrittenIsNamed() throws Exception {
    jdk("25");
    Files.writeString(directory.resolve("checkout/target"), "in the way");
    Outcome outcome = run(Map.of(), "sql");
    assertThat(outcome.code()).isEqualTo(1);
    assertThat(outcome.err())
        .isEqualTo(
            "mangonel: must build, but cannot write to "
                + directory.toRealPath().resolve("checkout/target/launcher")
                + "\n");
  }

  @Test
  void withoutMavenItCannotBuildAndSaysSo() throws Exception {
    jdk("25");
    Outcome outcome = run(Map.of(), "sql");
    assertThat(outcome.code()).isEqualTo(2);
    assertThat(outcome.err())
        .isEqualTo("mangonel: needs Maven 3.10 or newer (mvn) on the PATH to build.\n");
  }

  /**
   * Notes each piece of work in {@code ~/work}. Files in the home directory hold it up or fail it.
   */
  private static final String JAVA =
      """
      #!/bin/sh
      case $* in
        *NativeLibraries*)
          echo unpack >>~/work
          for file in duckdb_jdbc.jar libduckdb_java.so "$8"; do echo 12345 >"$4/$file"; done
          [ ! -e ~/fail ] ;;
        *AOTMode=record*)
          echo "$(nice) $MANGONEL_CONFIG $MANGONEL_PORT" >~/training
          echo train >>~/work
          while [ -e ~/hold ]; do sleep 0.1; done ;;
        *AOTMode=create*) echo classes >archive; [ ! -e ~/fail ] ;;
        *) echo "$@" ;;
      esac
      """;

  private static final String MAVEN =
      """
      #!/bin/bash
      for module in ${4//,/ }; do
        if [ ! -d $module/target/classes ]; then
          echo compile $module >>~/work
          mkdir -p $module/target/classes
          [ ! -e ~/fail ] || { echo '[ERROR] no semicolon'; exit 1; }
          cat $module/src/main/Source >$module/target/classes/Class
        fi
        echo $PWD/client/target/classes:$HOME/duckdb_jdbc-2.jar:$HOME/rocksdbjni-11.jar \\
          >$module/target/classpath.txt
      done
      """;

  /** A fresh checkout of three modules. */
  private void fresh() throws Exception {
    assumeTrue("Linux".equals(System.getProperty("os.name")), "libraries are unpacked on Linux");
    Path jdk = jdk("25");
    executable(jdk.resolve("bin/java"), JAVA);
    executable(jdk.resolve("bin/jar"), "#!/bin/bash\ncat \"${@: -2:1}\"/Class >\"$3\"\n");
    executable(directory.resolve("tools/mvn"), MAVEN);
    shell(
        """
        touch user/work user/duckdb_jdbc-2.jar user/rocksdbjni-11.jar
        for module in client engine workbench; do
          mkdir -p checkout/$module/src/main
          echo one >checkout/$module/src/main/Source
          echo "<module>$module</module>"
        done >checkout/pom.xml
        """);
  }

  private void prepared() throws Exception {
    fresh();
    assertThat(run(ARCHIVE, "prepare").err()).contains("building", "start-up archive: done");
    assertThat(takeWork()).containsExactly("compile client", "compile engine", "unpack", "train");
  }

  private void shell(String commands) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-ec", commands).directory(directory.toFile()).start();
    assertThat(process.waitFor(MAX_S, TimeUnit.SECONDS)).as(commands).isTrue();
    assertThat(process.exitValue()).as(commands).isZero();
  }

  /** What was compiled, unpacked and trained since the last call. */
  private List<String> takeWork() throws IOException {
    List<String> work = Files.readAllLines(directory.resolve("user/work"));
    Files.writeString(directory.resolve("user/work"), "");
    return work;
  }

  private void awaitTrainingStart() throws IOException {
    await()
        .atMost(Duration.ofSeconds(MAX_S))
        .until(() -> Files.readString(directory.resolve("user/work")).contains("train"));
    assertThat(takeWork()).containsOnlyOnce("train");
  }

  private List<String> kept() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("checkout/target/launcher"))) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  private static void anHourAgo(Path file) throws IOException {
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().minusSeconds(3_600)));
  }

  @Test
  void nothingIsMadeTwiceWhateverTheZoneTheLocaleTheLinksOrTheTimesOfTheSources() throws Exception {
    prepared();
    Outcome first = run(ARCHIVE, "sql");
    assertThat(first.out())
        .contains("-XX:AOTCache=", "-Djava.library.path=", "/client.jar:")
        .doesNotContain("duckdb_jdbc-2.jar", "target/classes");
    shell(
        """
        ln user/*.jar checkout/target/launcher/engine.jar .
        chmod 600 user/*.jar
        touch -d tomorrow checkout/engine/src/main/Source
        ln -s checkout linked
        """);
    script = directory.resolve("linked/mangonel");
    var elsewhere = new TreeMap<>(ARCHIVE);
    elsewhere.putAll(Map.of("TZ", "JST-9", "LANG", "de_DE.UTF-8", "TIME_STYLE", "full-iso"));
    assertThat(run(elsewhere, "sql")).isEqualTo(first);
    assertThat(takeWork()).isEmpty();
  }

  @Test
  void aChangeCompilesItsModuleAndThoseAfterItAndReplacesTheArchive() throws Exception {
    prepared();
    shell("echo another >checkout/engine/src/main/Source");
    assertThat(run(ARCHIVE, "prepare").code()).isZero();
    assertThat(takeWork()).containsExactly("compile engine", "train");
    assertThat(kept()).filteredOn(name -> name.contains(".aot")).hasSize(1);
    shell("echo another >checkout/client/src/main/Source");
    assertThat(run(Map.of(), "sql").code()).isZero();
    assertThat(takeWork()).containsExactly("compile client", "compile engine");
  }

  @Test
  void aSourceThatComesBackWithAnOldTimeIsCompiled() throws Exception {
    prepared();
    shell("cd checkout/engine/src/main; echo another >Source; touch -d yesterday Source");
    assertThat(run(Map.of(), "sql").code()).isZero();
    assertThat(takeWork()).containsExactly("compile engine");
  }

  @Test
  void aLibraryThatIsGoneIsFetchedAgain() throws Exception {
    prepared();
    shell("rm user/rocksdbjni-11.jar");
    assertThat(run(Map.of(), "sql").err()).contains("building");
  }

  @Test
  void aLockThatCannotBeHadIsNotWaitedFor() throws Exception {
    fresh();
    shell("mkdir -p checkout/target/launcher/build.lock");
    assertThat(run(Map.of(), "sql").err()).contains("cannot lock", "build.lock");
  }

  @Test
  void aJavaHomeWithoutJavaIsNamed() throws Exception {
    jdk("25");
    built();
    Outcome outcome = run(Map.of("MANGONEL_JAVA_HOME", "/nowhere"), "sql");
    assertThat(outcome.err()).contains("there is no /nowhere/bin/java");
    assertThat(outcome.out()).startsWith("java 25");
  }

  @Test
  void aRelativeStartWorksWithCdpath() throws Exception {
    jdk("25");
    built();
    shell("env -i PATH=$PWD/tools CDPATH=. MANGONEL_ARCHIVE=off checkout/mangonel sql | grep Main");
  }

  @Test
  void aFailedBuildShowsItsErrorsAndDoesNotCount() throws Exception {
    prepared();
    shell("echo another >checkout/engine/src/main/Source; touch user/fail");
    for (int start = 0; start < 2; start++) {
      Outcome outcome = run(Map.of(), "sql");
      assertThat(outcome.code()).isEqualTo(1);
      assertThat(outcome.err()).contains("[ERROR] no semicolon");
    }
  }

  @Test
  void theWorkbenchTakesTheEnginesClassesLibrariesAndArchive() throws Exception {
    prepared();
    assertThat(run(ARCHIVE, "bench").out())
        .contains("-XX:AOTCache=", "/workbench.jar:")
        .doesNotContain("duckdb_jdbc-2.jar");
    assertThat(takeWork()).containsExactly("compile workbench");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theArchiveIsMadeOnceBesideTheCommandAndHoldsNoneOfItsPipes(boolean flock) throws Exception {
    fresh();
    shell("touch user/hold" + (flock ? "" : "; rm tools/flock"));
    // cat ends only when nobody has the pipe open.
    script =
        executable(
            directory.resolve("piped"),
            "#!/bin/bash\nMANGONEL_PORT=1 " + script + " \"$@\" 2>&1 3>&1 42>&1 | cat\n");
    assertThat(run(ARCHIVE, "sql").out()).endsWith("Main sql\n").doesNotContain("AOTCache");
    awaitTrainingStart();
    assertThat(directory.resolve("user/training")).hasContent("19 none \n");
    assertThat(run(ARCHIVE, "sql").out()).doesNotContain("AOTCache");
    shell("rm user/hold");
    run(ARCHIVE, "prepare");
    assertThat(run(ARCHIVE, "sql").out()).contains("AOTCache");
    assertThat(takeWork()).isEmpty();
  }

  @Test
  void aFailedTrainingLeavesNothingAndIsTriedAgainLaterButNotForEver() throws Exception {
    prepared();
    shell("rm checkout/target/launcher/*.aot; touch user/fail");
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(run(ARCHIVE, "sql").err()).isEmpty();
      awaitTrainingStart();
      shell("flock checkout/target/launcher/training.lock true");
      assertThat(kept()).noneMatch(name -> name.equals("training") || name.endsWith(".aot"));
      assertThat(run(ARCHIVE, "sql").out()).doesNotContain("AOTCache");
      shell("touch -d yesterday checkout/target/launcher/*.tries");
    }
    run(ARCHIVE, "sql");
    Outcome asked = run(ARCHIVE, "prepare");
    assertThat(asked.code()).isEqualTo(1);
    assertThat(asked.err()).contains("training.log");
    assertThat(takeWork()).containsExactly("train");
  }

  @Test
  void aTornLibraryIsUnpackedAgainAndMeanwhileItStartsWithout() throws Exception {
    prepared();
    Outcome whole = run(Map.of(), "sql");
    shell("truncate -s 1 checkout/target/launcher/native-*/libduckdb_java.so; touch user/fail");
    Outcome without = run(Map.of(), "sql");
    assertThat(without.err()).isEmpty();
    assertThat(without.out()).contains("duckdb_jdbc-2.jar").doesNotContain("java.library.path");
    shell("rm user/fail");
    assertThat(run(Map.of(), "sql")).isEqualTo(without);
    shell("touch -d yesterday checkout/target/launcher/*.tries");
    assertThat(run(Map.of(), "sql")).isEqualTo(whole);
    shell("echo newer >user/duckdb_jdbc-2.jar");
    assertThat(run(Map.of(), "sql").out()).contains("java.library.path").isNotEqualTo(whole.out());
    assertThat(kept()).filteredOn(name -> name.startsWith("native-")).hasSize(1);
  }

  @Test
  void aDistributionNeedsOnlyARuntimeAndStartsWithOrWithoutACache() throws Exception {
    fresh();
    shell(
        "mkdir -p i/bin i/lib; mv checkout/mangonel i/bin; mv user/*.jar i/lib; rm jvm/*/bin/javac");
    script = directory.resolve("i/bin/mangonel");
    Outcome plain = run(Map.of(), "sql");
    assertThat(plain.out()).contains("/i/lib/duckdb_jdbc-2.jar").doesNotContain("mangonel.home");
    assertThat(directory.resolve("user/.cache")).doesNotExist();
    shell("touch user/.cache");
    assertThat(run(ARCHIVE, "sql")).isEqualTo(plain);
    assertThat(run(ARCHIVE, "prepare").err()).contains("XDG_CACHE_HOME");
    shell("rm user/.cache");
    assertThat(run(ARCHIVE, "prepare").code()).isZero();
    assertThat(run(ARCHIVE, "sql").out()).containsPattern("AOTCache=\\S+/user/.cache/mangonel/");
    assertThat(takeWork()).containsExactly("unpack", "train");
  }

  @Test
  void aDistributionThatWasUnpackedOverAnotherIsRefused() throws Exception {
    fresh();
    shell("mkdir -p i/bin i/lib; mv checkout/mangonel i/bin; touch i/lib/mangonel-engine-1.jar");
    script = directory.resolve("i/bin/mangonel");
    assertThat(run(Map.of(), "sql").code()).isZero();

    shell("touch i/lib/mangonel-engine-2.jar");
    Outcome mixed = run(Map.of(), "sql");
    assertThat(mixed.code()).isEqualTo(2);
    assertThat(mixed.err())
        .contains("mangonel-engine-1.jar mangonel-engine-2.jar", "empty directory");
  }
}
