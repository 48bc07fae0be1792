package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.JobId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The order in which jobs get slots. The user with the fewest running tasks is first, and users
 * with equally many take turns. Among a user's jobs, the one with the fewest running tasks is
 * first, and then the oldest. A change takes logarithmic time.
 */
final class FairOrder implements Iterable<FairOrder.Place> {
  /** A job's place among the jobs of its user. */
  record Place(int runningTasks, long order, JobId job) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int byTasks = Integer.compare(runningTasks, other.runningTasks);
      return byTasks != 0 ? byTasks : Long.compare(order, other.order);
    }
  }

  /** A user whose jobs run tasks or want slots. */
  private static final class Share {
    private final String user;
    private final TreeSet<Place> wanting = new TreeSet<>();
    private int runningTasks;
    private long turn;

    Share(String user, long turn) {
      this.user = user;
      this.turn = turn;
    }
  }

  private final Map<JobId, Place> places = new TreeMap<>();
  private final Map<String, Share> shares = new TreeMap<>();

  /** The users who want slots. */
  private final TreeSet<Share> line =
      new TreeSet<>(
          Comparator.<Share>comparingInt(share -> share.runningTasks)
              .thenComparingLong(share -> share.turn));

  private long turns;

  /** Records how many tasks a job runs, and whether it has one to launch. */
  void update(Job job, int runningTasks, boolean wants) {
    var place = new Place(runningTasks, job.order, job.id);
    boolean active = wants || runningTasks > 0;
    Place before = active ? places.put(job.id, place) : places.remove(job.id);
    if (before == null && !active) {
      return;
    }
    Share share = shares.computeIfAbsent(job.request.principal(), user -> new Share(user, turns++));
    line.remove(share);
    int added = runningTasks;
    if (before != null) {
      share.wanting.remove(before);
      added -= before.runningTasks;
    }
    if (added != 0) {
      share.runningTasks += added;
      share.turn = turns++;
    }
    if (wants) {
      share.wanting.add(place);
    }
    if (!share.wanting.isEmpty()) {
      line.add(share);
    } else if (share.runningTasks == 0) {
      shares.remove(share.user);
    }
  }

  boolean isEmpty() {
    return line.isEmpty();
  }

  /** Returns whether no other user is ahead, and no waiting job of its user runs fewer tasks. */
  boolean hasTurn(Job job) {
    Place place = places.get(job.id);
    if (line.isEmpty() || place == null) {
      return false;
    }
    Share first = line.first();
    return first.user.equals(job.request.principal())
        && place.runningTasks <= first.wanting.first().runningTasks;
  }

  /** Returns the jobs that want slots. An update invalidates the iterator. */
  @Override
  public Iterator<Place> iterator() {
    Iterator<Share> users = line.iterator();
    return new Iterator<>() {
      private Iterator<Place> ofUser = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        return ofUser.hasNext() || users.hasNext();
      }

      @Override
      public Place next() {
        if (!ofUser.hasNext()) {
          ofUser = users.next().wanting.iterator();
        }
        return ofUser.next();
      }
    };
  }

  /** Writes the order of turns. All else follows from the jobs. */
  void encode(RecordWriter out) {
    out.list(
        shares.values().stream().sorted(Comparator.comparingLong(each -> each.turn)).toList(),
        (o, each) -> o.text(each.user));
  }
}
