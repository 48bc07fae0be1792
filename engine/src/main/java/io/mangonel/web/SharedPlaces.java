package io.mangonel.web;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.mangonel.identity.Identity;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A bounded number of places, of which one holder gets only a share. It is thread-safe. */
final class SharedPlaces {
  private final int max;
  private final int shareMax;
  private final Multiset<String> taken = HashMultiset.create();

  SharedPlaces(int max, int shareMax) {
    this.max = max;
    this.shareMax = shareMax;
  }

  /**
   * Takes a place if there is one. Without a login all clients have one name, which may take all
   * places.
   */
  synchronized boolean take(String holder) {
    boolean withinShare =
        holder.equals(Identity.ANONYMOUS.name()) || taken.count(holder) < shareMax;
    return withinShare && taken.size() < max && taken.add(holder);
  }

  /** Waits for a place, and returns false if none becomes free in time. */
  synchronized boolean take(String holder, Duration patience) {
    long deadline = System.nanoTime() + patience.toNanos();
    while (!take(holder)) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return true;
  }

  synchronized void release(String holder) {
    taken.remove(holder);
    notifyAll();
  }
}
