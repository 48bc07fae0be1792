package io.mangonel.workbench.verify;

import java.util.Optional;

/** What became of a statement. */
sealed interface Verdict {
  /** Answered as by plain DuckDB, or refused as by it. */
  record Right(int stages, int rows) implements Verdict {}

  /** Right, as one task on one executor. */
  record Whole(String reason, int rows) implements Verdict {}

  /** Plain DuckDB answers, the cluster does not. */
  record Refused(String message) implements Verdict {}

  /** Right but for the last digits of floats, which may depend on the order of the rows. */
  record Rounded(Verdict otherwise, String difference) implements Verdict {}

  record Wrong(String difference) implements Verdict {}

  /** Plain DuckDB has no answer, or no single one, to compare with. */
  record Untried() implements Verdict {}

  /** What there is to say about it. */
  default Optional<String> line() {
    return switch (this) {
      case Right _, Untried _ -> Optional.empty();
      case Whole(String reason, int _) -> Optional.of("whole: " + reason);
      case Rounded(Verdict _, String difference) -> Optional.of("last digits: " + difference);
      case Refused(String message) -> Optional.of("ERROR: " + message);
      case Wrong(String difference) -> Optional.of("WRONG: " + difference);
    };
  }
}
