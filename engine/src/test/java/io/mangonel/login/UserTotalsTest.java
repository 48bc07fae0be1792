package io.mangonel.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.MangonelProcess;
import io.mangonel.web.Browser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Looks at who uses what, while ada has a running and a queued job, and bob a completed one. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UserTotalsTest {
  private SecureCluster cluster;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = new SecureCluster(directory);
    cluster.run("root", "COPY (FROM range(100000)) TO 'numbers.parquet'");
    cluster.run("root", "GRANT READ ON PATH 'numbers.parquet' TO bob");
    cluster.run("root", "ALTER USER ada SET running_jobs = 1");
    cluster.run("bob", "SELECT max(range % 7) FROM 'numbers.parquet'");
    for (int i = 1; i <= 2; i++) {
      String slow = "SELECT count(sleep_ms((range % 2)::INT)) + " + i + " FROM range(1000000000)";
      cluster.send(SecureCluster.basic("ada"), "/api/statements", "{\"sql\": \"" + slow + "\"}");
    }
    await()
        .atMost(SecureCluster.WAIT)
        .untilAsserted(() ->
            assertThat(
                    SecureCluster.JSON
                        .readTree(
                            cluster.send(SecureCluster.basic("ada"), "/api/cluster", "").body())
                        .at("/users/0/running_tasks")
                        .asInt())
                .isPositive());
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void theCommandShowsAllUsersOnlyToAnAdmin() throws Exception {
    assertThat(listed("root"))
        .containsPattern("USER +RUNNING +QUEUED +TASKS +CPU +READ\\s+ada +1 +1 +[1-4] ")
        .containsPattern("bob +0 +0 +0 +[1-9]\\d* ms +(?!0\\.0)[0-9.]+ MB");
    assertThat(listed("ada"))
        .containsPattern("ada +1 +1 +[1-4] +- +-")
        .doesNotContain("bob", "root");
  }

  private String listed(String user) throws Exception {
    Path files = Files.createDirectories(cluster.file("of-" + user));
    Path password = Files.writeString(files.resolve("password"), SecureCluster.password(user));
    List<String> arguments =
        List.of(
            "jobs",
            "list",
            "--by-user",
            "--url=" + cluster.address(0),
            "--tls-ca=" + cluster.file("ca.crt"),
            "--user=" + user,
            "--password-file=" + password);
    try (var command = MangonelProcess.start(files, files, arguments)) {
      assertThat(command.process().waitFor(SecureCluster.WAIT)).isTrue();
      assertThat(command.process().exitValue()).as(command.errors()).isZero();
      return command.output();
    }
  }

  @Test
  void thePageShowsAllUsersOnlyToAnAdmin() throws Exception {
    try (Browser browser = Browser.start(cluster.file("profile"))) {
      browser.open(cluster.page() + "/#/jobs");
      assertThat(shown(browser, "root"))
          .containsPattern("Bytes read\\s+ada\t1\t1\t[1-4]\t")
          .containsPattern("bob\t0\t0\t0\t[^\t]+s\t[1-9]");
      browser.click("#logout");
      assertThat(shown(browser, "ada"))
          .containsPattern("ada\t1\t1\t[1-4]\t–\t–")
          .doesNotContain("bob", "root");
      assertThat(browser.complaints()).isEmpty();
    }
  }

  /** Logs in and returns the table's text. The page reloads after a login and a logout. */
  private static String shown(Browser browser, String user) {
    await()
        .atMost(SecureCluster.WAIT)
        .untilAsserted(() -> assertThat(browser.count("#login[open]")).isOne());
    browser.click("#login-user");
    browser.type(user);
    browser.click("#login-password");
    browser.type(SecureCluster.password(user));
    browser.press("Enter", 0);
    await()
        .atMost(SecureCluster.WAIT)
        .untilAsserted(() -> assertThat(browser.text("#logout")).isEqualTo("Log out " + user));
    browser.awaitVisible("table.users td");
    return browser.evaluate("document.querySelector('table.users').innerText").asText();
  }
}
