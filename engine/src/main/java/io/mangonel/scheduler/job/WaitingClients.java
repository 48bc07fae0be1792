package io.mangonel.scheduler.job;

import io.mangonel.core.task.Incarnation;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The clients that wait for one job or read its rows, here and at other schedulers. Changes are
 * reported in the order in which they happen. It is thread-safe.
 */
public final class WaitingClients {
  private int here;
  private final Set<Incarnation> elsewhere = new HashSet<>();
  private boolean deserted;

  /** A change that the job's owner must learn. */
  public enum News {
    LAST_LEFT,
    /** The last client has left with an unused ticket, which somebody may still present. */
    TICKET_UNUSED,
    /** A client has come after all had left. */
    ONE_IS_BACK
  }

  /** A client waits here from now on. Returns whether it is the first. */
  public synchronized boolean arrives(Consumer<News> tell) {
    here++;
    back(tell);
    return here == 1;
  }

  /** A client that waited here has its answer. */
  public synchronized void served() {
    here--;
  }

  /**
   * A client that waited here has left without its answer.
   *
   * @param present whether another scheduler is still there: clients of one that is gone may come
   *     back, and are not waited for
   */
  public synchronized void leaves(Predicate<Incarnation> present, Consumer<News> tell) {
    here--;
    lookAround(News.LAST_LEFT, present, tell);
  }

  /** Like {@link #leaves}, for a client that has not waited yet. */
  public synchronized void staysAway(
      boolean withTicket, Predicate<Incarnation> present, Consumer<News> tell) {
    lookAround(withTicket ? News.TICKET_UNUSED : News.LAST_LEFT, present, tell);
  }

  /** Another scheduler says whether clients wait there. */
  public synchronized void elsewhere(
      Incarnation scheduler, boolean wait, Predicate<Incarnation> present, Consumer<News> tell) {
    if (wait) {
      elsewhere.add(scheduler);
      back(tell);
    } else {
      elsewhere.remove(scheduler);
      lookAround(News.LAST_LEFT, present, tell);
    }
  }

  /** Whether a client waits here; empty when none has ever waited and left. */
  public synchronized Optional<Boolean> here() {
    return here > 0 || deserted ? Optional.of(here > 0) : Optional.empty();
  }

  private void back(Consumer<News> tell) {
    if (deserted) {
      deserted = false;
      tell.accept(News.ONE_IS_BACK);
    }
  }

  private void lookAround(News news, Predicate<Incarnation> present, Consumer<News> tell) {
    if (here <= 0 && !deserted && elsewhere.stream().noneMatch(present)) {
      deserted = true;
      tell.accept(news);
    }
  }
}
