package io.mangonel.core.upload;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides how one attempt publishes a job's uploads (rule T17). The caller performs each step and
 * reports its result to get the next one.
 *
 * <p>An attempt may die after any request, and may go on long after another has finished. A store
 * has no fence, so the uploads serve as one: while all are open, the job has not succeeded, and
 * whatever was listed before that is older than its result.
 */
public final class Publication {
  /** No statement is silent for seven days. */
  public static final long ABANDONED_MS = 7 * 24 * 3_600_000L;

  /**
   * While another request completes an upload, a store may show neither the upload nor its object.
   */
  private static final long SETTLE_MS = 2_000;

  private final List<String> urls;
  private final Others others;
  private final long patienceMs;

  /** When each upload was first found neither open nor published. */
  private final SortedMap<String, Long> doubtedAtMs = new TreeMap<>();

  private boolean hasSeenHalfway;
  private boolean hasNotedWinners;
  private List<String> foreign = List.of();

  /** What becomes of other objects in the target. */
  public enum Others {
    KEEP,
    DELETE,
    REFUSE
  }

  /** What the store says of an upload. */
  public enum Fate {
    /** It has all its parts and can be completed. */
    OPEN,
    /** It is not open, and the object's metadata name this job. */
    PUBLISHED,
    /** The store knows it without all its parts, as while it completes it. It is not published. */
    HALFWAY,
    /** It is not open, and the object is another writer's. */
    FOREIGN,
    /** It is not open, and there is no object. */
    GONE
  }

  /** What the attempt does next. */
  public sealed interface Step {}

  /** Writes the mark that keeps the sweep away, then calls {@link #marked}. */
  public record Mark() implements Step {}

  /** Lists the target's objects for {@link #listed}. */
  public record ListTarget() implements Step {}

  /** Looks up the fate of every upload for {@link #inspected}. */
  public record Inspect() implements Step {}

  /**
   * Notes the winners for {@link #mayDiscard}, and then looks for the note of the job's end for
   * {@link #winnersNoted}.
   */
  public record NoteWinners() implements Step {}

  /** Deletes the listed versions of these objects, then calls {@link #deleted}. */
  public record Delete(List<String> urls) implements Step {}

  /** Completes these uploads for {@link #completed}. */
  public record Complete(List<String> urls) implements Step {}

  /** Waits for a completion that may be under way, then calls {@link #paused}. */
  public record Pause(long ms) implements Step {}

  /** All objects are visible. The job's other uploads and its notes can go. */
  public record Done() implements Step {}

  /** The job fails because the target has other objects. */
  public record NotEmpty() implements Step {}

  /** The job has failed without this attempt, and the other objects may be a later job's. */
  public record Outlived() implements Step {}

  /** The job fails because this object cannot be published. */
  public record Lost(String url, Fate fate) implements Step {}

  /**
   * @param urls the objects of the winners' uploads
   * @param patienceMs how long a slow store may take to finish a completion that is halfway
   */
  public Publication(List<String> urls, Others others, long patienceMs) {
    this.urls = List.copyOf(urls);
    this.others = others;
    this.patienceMs = patienceMs;
  }

  /** Whether the sweep may abort the uploads of another job, whose notes are so old. */
  public static boolean isAbandoned(long silentMs, boolean marked) {
    return !marked && silentMs >= ABANDONED_MS;
  }

  /**
   * Whether a job's uploads may be aborted. Once old objects are being deleted, the winners'
   * uploads may be the only copy of their rows.
   */
  public static boolean mayDiscard(boolean deleting, boolean winnerOpen) {
    return !deleting || !winnerOpen;
  }

  public Step first() {
    return new Mark();
  }

  public Step marked() {
    return others == Others.KEEP ? new Inspect() : new ListTarget();
  }

  public Step listed(Collection<String> objects) {
    var own = new TreeSet<>(urls);
    foreign = objects.stream().filter(url -> !own.contains(url)).toList();
    return new Inspect();
  }

  /**
   * @param noted whether the winners' notes still exist, which is the fence of a job without
   *     uploads
   * @param beganMs when this inspection began
   * @param endedMs when it ended
   */
  public Step inspected(SortedMap<String, Fate> fates, boolean noted, long beganMs, long endedMs) {
    hasSeenHalfway |= fates.containsValue(Fate.HALFWAY);
    long waitMs = hasSeenHalfway ? Math.max(SETTLE_MS, patienceMs) : SETTLE_MS;
    for (var upload : fates.entrySet()) {
      String url = upload.getKey();
      if (upload.getValue() == Fate.OPEN || upload.getValue() == Fate.PUBLISHED) {
        doubtedAtMs.remove(url);
      } else if (beganMs - doubtedAtMs.computeIfAbsent(url, _ -> endedMs) >= waitMs) {
        return new Lost(url, upload.getValue());
      }
    }
    if (!doubtedAtMs.isEmpty()) {
      return new Pause(SETTLE_MS);
    }
    List<String> open = urls.stream().filter(url -> fates.get(url) == Fate.OPEN).toList();
    // An attempt that completed an upload had dealt with the other objects. Any that are there have
    // come since.
    boolean untouched = urls.isEmpty() ? noted : open.size() == urls.size();
    if (untouched && !foreign.isEmpty()) {
      if (others == Others.REFUSE) {
        return new NotEmpty();
      }
      return hasNotedWinners ? new Delete(foreign) : new NoteWinners();
    }
    return open.isEmpty() ? new Done() : new Complete(open);
  }

  /**
   * The uploads are inspected again, because they may have been aborted until the note was there.
   *
   * @param ended whether the clean-up of the job has spared its uploads, which are no fence then
   */
  public Step winnersNoted(boolean ended) {
    hasNotedWinners = true;
    return ended ? new Outlived() : new Inspect();
  }

  public Step paused() {
    return new Inspect();
  }

  public Step deleted() {
    foreign = List.of();
    return new Complete(urls);
  }

  /**
   * @param confirmed false if the store did not know an upload, which may be completed or aborted
   */
  public Step completed(boolean confirmed) {
    return confirmed ? new Done() : new Inspect();
  }
}
