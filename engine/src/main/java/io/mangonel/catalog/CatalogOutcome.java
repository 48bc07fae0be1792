package io.mangonel.catalog;

import io.mangonel.rights.DeniedException;
import io.mangonel.state.StateBackend.CommitOutcome;
import java.util.Optional;
import java.util.function.Supplier;

/** What became of a change of the catalogue or of a session. */
public sealed interface CatalogOutcome {
  record Done() implements CatalogOutcome {}

  /** One line for the user. */
  record Wrong(String message) implements CatalogOutcome {}

  /** The same change may be done when it is tried again. */
  record Retryable(String message) implements CatalogOutcome {}

  /** How often a change is made anew over what someone else wrote in between. */
  int ATTEMPTS_MAX = 10;

  /** Empty when what was read is no longer there: nothing was changed. */
  static Optional<CatalogOutcome> of(CommitOutcome outcome) {
    return switch (outcome) {
      case CommitOutcome.Done _ -> Optional.of(new Done());
      case CommitOutcome.Refused _ -> Optional.empty();
      case CommitOutcome.Unknown(String message) ->
          Optional.of(new Retryable("the change may or may not have been stored: " + message));
      case CommitOutcome.NoSpace(String message) ->
          Optional.of(
              new Retryable(
                  "the state store is full, and the change may or may not have been stored: "
                      + message));
    };
  }

  /**
   * @param change reads, changes and commits; empty when someone else was faster
   */
  static CatalogOutcome attempt(Supplier<Optional<CatalogOutcome>> change) {
    for (int i = 0; i < ATTEMPTS_MAX; i++) {
      Optional<CatalogOutcome> outcome;
      try {
        outcome = change.get();
      } catch (DeniedException refused) {
        return new Wrong(refused.text());
      }
      if (outcome.isPresent()) {
        return outcome.get();
      }
    }
    return new Retryable("the change keeps conflicting with those of other clients; try again");
  }
}
