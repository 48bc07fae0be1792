package io.mangonel.wire.scheduler;

import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.Incarnation;
import io.mangonel.wire.WireLimits;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.event.Level;

/**
 * What was seen of schedulers last. A scheduler is looked at every other second until its key is
 * gone, and a log for people tells only what is new. Safe for any thread.
 */
public final class SightingNews {
  private final Map<Source, Object> last = new LinkedHashMap<>();

  private record Source(String whom, Incarnation about) {}

  /**
   * How important it is that somebody says this of a scheduler: {@code INFO} when it is the first
   * word or another than last time, else {@code DEBUG}.
   *
   * @param said a {@link Sighting}, or why there is none
   */
  public synchronized Level level(String whom, Incarnation about, Object said) {
    Source source = new Source(whom, about);
    if (said.equals(last.put(source, said))) {
      return Level.DEBUG;
    }
    if (last.size() > WireLimits.SIGHTINGS_REMEMBERED_MAX) {
      last.remove(last.keySet().iterator().next());
    }
    return Level.INFO;
  }
}
