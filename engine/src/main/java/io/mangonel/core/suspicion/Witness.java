package io.mangonel.core.suspicion;

import java.util.Optional;

/**
 * What a third party does that is asked about a scheduler: it tries for itself, and says no more
 * than it saw. Of one question.
 *
 * <p>A witness connects only to addresses that it already knows. Executors are asked first, because
 * one that reaches the owner shows that the owner is useful.
 */
public final class Witness {
  private int tries;
  private int refusals;
  private boolean seen;
  private Sighting last = Sighting.SILENT;

  /** How long to wait before the next attempt; empty when it has seen enough. */
  public Optional<Long> nextPauseMs() {
    if (seen || tries >= SuspicionLimits.TRIES_MAX) {
      return Optional.empty();
    }
    return Optional.of(tries == 0 ? 0 : SuspicionLimits.TRY_PAUSE_MS);
  }

  /** An attempt was made. */
  public void tried(Sighting sighting) {
    tries++;
    last = sighting;
    switch (sighting) {
      case ALIVE, REPLACED -> seen = true;
      case REFUSED -> {
        refusals++;
        seen = refusals >= SuspicionLimits.REFUSALS_MIN;
      }
      case SILENT -> {}
    }
  }

  /** What it testifies in the end: one refusal alone is nothing. */
  public Sighting testimony() {
    return seen ? last : Sighting.SILENT;
  }
}
