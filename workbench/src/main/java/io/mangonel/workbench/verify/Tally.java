package io.mangonel.workbench.verify;

import java.util.Locale;

/** How many statements ended how. */
final class Tally {
  private int severalStages;
  private int oneStage;
  private int whole;
  private int errors;
  private int wrong;
  private int withRows;
  private int untried;
  private int rounded;

  void add(Verdict verdict) {
    switch (verdict) {
      case Verdict.Right(int stages, int rows) -> {
        withRows += rows > 0 ? 1 : 0;
        if (stages > 1) {
          severalStages++;
        } else {
          oneStage++;
        }
      }
      case Verdict.Whole(String _, int rows) -> {
        withRows += rows > 0 ? 1 : 0;
        whole++;
      }
      case Verdict.Rounded(Verdict otherwise, String _) -> {
        rounded++;
        add(otherwise);
      }
      case Verdict.Refused _ -> errors++;
      case Verdict.Wrong _ -> wrong++;
      case Verdict.Untried _ -> untried++;
    }
  }

  private int all() {
    return severalStages + oneStage + whole + errors + wrong + untried;
  }

  /** Right ones that ran distributed. */
  int severalStages() {
    return severalStages;
  }

  /** Right ones that gave any: an empty answer is easily right. */
  int withRows() {
    return withRows;
  }

  /** Whether the cluster answers what plain DuckDB does not, or does not answer what it does. */
  boolean isBad() {
    return wrong + errors > 0;
  }

  boolean isEmpty() {
    return all() == untried;
  }

  String table() {
    return "%nstatements               %5d%n".formatted(all())
        + line("right, several stages", severalStages)
        + line("right, one stage", oneStage)
        + line("whole on one executor", whole)
        + line("error", errors)
        + line("wrong", wrong)
        + (untried > 0 ? line("not compared", untried) : "")
        + line("right, with rows", withRows)
        + (rounded > 0 ? line("right, other last digits", rounded) : "");
  }

  private String line(String what, int count) {
    double percent = all() == 0 ? 0 : 100.0 * count / all();
    return String.format(Locale.ROOT, "%-24s %5d %6.1f %%%n", what, count, percent);
  }
}
