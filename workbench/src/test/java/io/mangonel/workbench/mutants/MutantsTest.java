package io.mangonel.workbench.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MutantsTest {
  private static final int MUTANTS_MIN = 30;

  private final Sources sources = new Sources(Path.of("").toAbsolutePath().resolveSibling(""));

  /** Trying them tells whether they compile. */
  @Test
  void everyMutantFitsTheSources(@TempDir Path directory) throws IOException {
    var mutants = Mutant.all(sources.mutants());
    assertThat(mutants).hasSizeGreaterThan(MUTANTS_MIN);
    assertThat(mutants)
        .allSatisfy(mutant -> assertThat(sources.plant(mutant, directory)).isNotEmpty());
  }

  @Test
  void aMutantThatDoesNotCompileIsNotCaught() throws IOException, InterruptedException {
    Mutant real = planted("running-not-adopted");
    SourceEdit edit = real.edits().getFirst();
    var broken = new SourceEdit(edit.where(), edit.wanted(), "this is no Java");
    try (var laboratory = new Laboratory(sources, 0, 0)) {
      var verdict = laboratory.tried(new Mutant(real.name(), real.rules(), "s", List.of(broken)));
      assertThat(verdict.caught()).isFalse();
      assertThat(verdict.text()).startsWith("NO VERDICT").contains("error:");
    }
  }

  @Test
  void aWrongRowOfTheTableChangesNoVerdict() throws IOException, InterruptedException {
    Mutant real = planted("running-not-adopted");
    var rows = MutantTable.read(sources.table());
    var ofSeed = rows.stream().filter(row -> row.script().isEmpty()).findFirst().orElseThrow();
    var ofCatalog =
        rows.stream().filter(row -> row.caughtBy().contains("catalog/")).findFirst().orElseThrow();
    try (var laboratory = new Laboratory(sources, 0, 0)) {
      for (String name : List.of(ofSeed.mutant(), ofCatalog.mutant())) {
        var verdict = laboratory.tried(new Mutant(name, real.rules(), "s", real.edits()));
        assertThat(verdict.caughtBy()).as(name).startsWith("`owner/");
      }
    }
  }

  private Mutant planted(String name) throws IOException {
    return Mutant.all(sources.mutants()).stream()
        .filter(mutant -> mutant.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** That each is caught only planting them tells. */
  @Test
  void everyRuleHasAMutantAndTheirPageIsUpToDate(@TempDir Path directory) throws IOException {
    var mutants = Mutant.all(sources.mutants());
    var rules = new TreeSet<>(MutantTable.RULES);
    mutants.forEach(mutant -> rules.removeAll(mutant.rules()));
    assertThat(rules).as("rules without a mutant").isEmpty();
    Path page = sources.table();
    Path fresh = Files.copy(page, directory.resolve("page.md"));
    MutantTable.write(fresh, mutants, Map.of());
    assertThat(page).hasSameTextualContentAs(fresh);
    assertThat(MutantTable.read(page).stream().map(MutantTable.Row::mutant))
        .hasSameElementsAs(mutants.stream().map(Mutant::name).toList());
  }

  @Test
  void theExplorerFindsAPlantedBug() throws IOException, InterruptedException {
    Mutant planted = planted("running-not-adopted");
    try (var laboratory = new Laboratory(sources, 0, 0)) {
      assertThat(laboratory.explored(planted, 1, 5).orElse("")).contains("runs again");
    }
  }

  @Test
  void whiteSpaceDoesNotMatter() {
    var edit = new SourceEdit("core", "call(a, b);", "$1");
    assertThat(edit.apply("x.call(\n    a,\n    b);")).isEqualTo("x.$1");
    assertThat(edit.count("recall(a, b); calls(a, b);")).isZero();
  }

  @Test
  void whatIsNotThereOnceIsSaidToBeSo() throws IOException {
    assertThat(new SourceEdit("core", "a", "b").count("a = a;")).isEqualTo(2);
    var edit = new SourceEdit("core/owner", "nobody would write this", "");
    var nowhere = new Mutant("m", List.of("D1"), "s", List.of(edit));
    try (var laboratory = new Laboratory(sources, 0, 0)) {
      assertThat(laboratory.misfit(nowhere).orElse("")).startsWith("0 times in core/owner");
    }
  }

  @Test
  void aFileWithoutAnEditIsRefused() {
    assertThatThrownBy(() -> Mutant.parse("m", "D1: story\n"))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
