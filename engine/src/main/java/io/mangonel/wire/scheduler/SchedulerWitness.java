package io.mangonel.wire.scheduler;

import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.suspicion.Witness;
import io.mangonel.core.task.Incarnation;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.scheduler.SchedulerMessages.SchedulerDescription;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks who is at a scheduler's address, for this process or for one that asks it. Blocks, so it
 * belongs on virtual threads. Decides nothing: see {@link Witness}.
 */
public final class SchedulerWitness {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulerWitness.class);

  private final SightingNews news = new SightingNews();
  private final SchedulerClient client;
  private final Predicate<HostPort> known;

  /**
   * @param known addresses of schedulers this process has heard of by itself: of no other it
   *     testifies, and to no other it connects
   */
  public SchedulerWitness(SchedulerClient client, Predicate<HostPort> known) {
    this.client = client;
    this.known = known;
  }

  /** One attempt. */
  public Sighting look(Incarnation scheduler, HostPort address) {
    try (var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) WireLimits.LOOK_CONNECT_MS);
    } catch (ConnectException refused) {
      // So soon it is never the kernel's own timeout, which is of this class too.
      return Sighting.REFUSED;
    } catch (IOException noAnswer) {
      return Sighting.SILENT;
    }
    return client.describe(address, WireLimits.LOOK_DEADLINE_MS)
            instanceof Reply.Answered<SchedulerDescription>(var description)
        ? sighting(scheduler, description)
        : Sighting.SILENT;
  }

  private static Sighting sighting(Incarnation scheduler, SchedulerDescription description) {
    return description.scheduler().equals(scheduler) ? Sighting.ALIVE : Sighting.REPLACED;
  }

  /** What this process sees of a scheduler, for another that asks it. */
  public Sighting testify(Incarnation scheduler, HostPort address) {
    Sighting seen = lookRepeatedly(scheduler, address);
    LOG.atLevel(news.level("this process", scheduler, seen))
        .log("asked about scheduler {} at {}: {}", scheduler, address, seen);
    return seen;
  }

  /** As often as a witness has to look. */
  private Sighting lookRepeatedly(Incarnation scheduler, HostPort address) {
    if (!known.test(address)) {
      return Sighting.SILENT;
    }
    var witness = new Witness();
    try {
      for (Optional<Long> pauseMs = witness.nextPauseMs();
          pauseMs.isPresent();
          pauseMs = witness.nextPauseMs()) {
        TimeUnit.MILLISECONDS.sleep(pauseMs.get());
        witness.tried(look(scheduler, address));
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return Sighting.SILENT;
    }
    return witness.testimony();
  }
}
