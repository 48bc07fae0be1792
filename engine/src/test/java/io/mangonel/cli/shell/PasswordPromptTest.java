package io.mangonel.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.cli.Programs;
import io.mangonel.process.Build;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A password is typed at a real terminal. */
class PasswordPromptTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  /** Runs a command that Ctrl-C can end, and then shows its exit code and the terminal's modes. */
  private static final String REPORTING =
      "trap : INT; env --default-signal=INT \"$@\"; echo \"exit $?\"; stty -a";

  @TempDir Path directory;

  @Test
  void aPasswordIsAskedTwice() throws Exception {
    assertThat(addUser("hidden\n", "hidden\n")).contains("exit 0");
    assertThat(addUser("hidden\n", "other\n")).contains("differ", "exit 1");
  }

  @Test
  void ctrlCAndCtrlDChangeNothing() throws Exception {
    assertThat(addUser("hidden\3")).contains("exit 130").doesNotContain("error");
    assertThat(addUser("\4")).contains("no password was given", "exit 2");
    assertThat(directory.resolve("server")).doesNotExist();
  }

  /**
   * Answers the prompts. The password must stay invisible, and the echo must be back at the end.
   */
  private String addUser(String... answers) throws Exception {
    Programs.require("script of util-linux", "script --version && env --default-signal=INT true");
    var command = new ArrayList<>(List.of("sh", "-c", REPORTING, "sh"));
    command.addAll(
        Build.current().command(List.of("users", "add", "ada", "--config=none", "--dir=server")));
    try (var terminal = PseudoTerminal.start(directory, Map.of(), 200, 40, command)) {
      for (int i = 0; i < answers.length; i++) {
        assertThat(terminal.awaitMore(i == 0 ? "New password: " : "Repeat it: ", WAIT.toMillis()))
            .as(terminal.raw())
            .isTrue();
        terminal.type(answers[i]);
      }
      assertThat(terminal.process().waitFor(WAIT)).as(terminal.raw()).isTrue();
      terminal.awaitAllShown();
      assertThat(terminal.raw())
          .doesNotContain("hidden", "Exception")
          .containsPattern("\\secho\\s");
      return terminal.raw();
    }
  }
}
