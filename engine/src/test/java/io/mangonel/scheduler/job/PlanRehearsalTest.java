package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.RehearsedPlan;
import io.mangonel.planner.names.Definition;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Rule T14: a statement that ends the process that plans it ends another one than the scheduler.
 */
class PlanRehearsalTest {
  private static PlanRequest request(String sql) {
    var settings = new TreeMap<String, String>();
    settings.put("TimeZone", "UTC");
    return new PlanRequest(
        sql,
        settings,
        List.of(Definition.view("v", "CREATE VIEW v AS SELECT 41 AS x")),
        System.getProperty("java.io.tmpdir"),
        2,
        4);
  }

  private static PlanRehearsal.Verdict after(String shell) {
    String script = "echo " + RehearsedPlan.BEGUN + "; " + shell;
    return new PlanRehearsal(List.of("sh", "-c", script)).of(request("SELECT 1"));
  }

  @Test
  void aProcessOfItsOwnPlansAndSurvives() {
    PlanRehearsal rehearsal = PlanRehearsal.inOwnJvm(List.of());
    assertThat(rehearsal.of(request("SELECT x + 1 FROM v")))
        .isEqualTo(new PlanRehearsal.Verdict.Harmless());
    assertThat(rehearsal.of(request("SELECT wrong FROM nothing")))
        .as("a wrong statement is harmless, too")
        .isEqualTo(new PlanRehearsal.Verdict.Harmless());
  }

  @Test
  void howTheProcessEndedIsTold() {
    assertThat(after("cat > /dev/null; kill -SEGV $$"))
        .isEqualTo(new PlanRehearsal.Verdict.Deadly("signal 11"));
    assertThat(after("exit 3")).isEqualTo(new PlanRehearsal.Verdict.Deadly("exit code 3"));
    assertThat(new PlanRehearsal(List.of("/nonexistent/java")).of(request("SELECT 1")))
        .isInstanceOf(PlanRehearsal.Verdict.Unknown.class);
  }

  @Test
  void theRealProcessSaysThatItHasBegun() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var crashingAtTheEnd =
        new PlanRehearsal(
            List.of(
                "sh",
                "-c",
                "\"$@\"; exit 1",
                "sh",
                java,
                "-cp",
                System.getProperty("java.class.path"),
                RehearsedPlan.class.getName(),
                StoreSettings.NONE.toArgument()));
    assertThat(crashingAtTheEnd.of(request("SELECT 1")))
        .isEqualTo(new PlanRehearsal.Verdict.Deadly("exit code 1"));
  }

  @Test
  void aRequestSurvivesItsEncoding() {
    PlanRequest request = request("SELECT 'ä;\n'");
    assertThat(PlanRequest.decode(request.encode())).isEqualTo(request);
  }

  @Test
  void aProcessWhoseClassesAreGoneSaysNothingAboutTheStatement() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var gone = new PlanRehearsal(List.of(java, "-cp", "gone.jar", RehearsedPlan.class.getName()));
    assertThat(gone.of(request("SELECT 1"))).isInstanceOf(PlanRehearsal.Verdict.Unknown.class);
  }
}
