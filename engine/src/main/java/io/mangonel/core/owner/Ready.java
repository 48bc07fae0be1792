package io.mangonel.core.owner;

import io.mangonel.core.record.Commit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of a core since it was last asked. Commit and effects do not wait for each other.
 *
 * @param commit to be sent to the store now, or null; possibly one that was sent before
 * @param effects to be performed now, in the order in which they were decided
 */
public record Ready(@Nullable Commit commit, List<Effect> effects) {
  public Ready {
    effects = List.copyOf(effects);
  }

  public boolean isEmpty() {
    return commit == null && effects.isEmpty();
  }
}
