package io.mangonel.executor.write;

import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.upload.Publication;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.objectstore.Upload;
import io.mangonel.planner.stage.WriteTarget;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hidden objects that say which uploads belong to which job, because a store does not tell
 * that. They are below {@code parent/.mangonel-JOB/}:
 *
 * <ul>
 *   <li>{@code ATTEMPT/intent} names objects for which the attempt may have uploads of unknown ids;
 *   <li>{@code ATTEMPT/uploads} names its uploads, before any of them has a part;
 *   <li>{@code publishing} marks a job that the sweep leaves alone;
 *   <li>{@code winners} names the uploads for which old objects are deleted;
 *   <li>{@code ended} says that the job is over, although uploads of it may be open.
 * </ul>
 */
final class UploadNotes {
  private static final Logger LOG = LoggerFactory.getLogger(UploadNotes.class);
  private static final String INTENT = "intent";
  private static final String UPLOADS = "uploads";
  private static final String MARK = "publishing";
  private static final String WINNERS = "winners";
  private static final String ENDED = "ended";
  private static final String HIDDEN = "/" + WriteTarget.HIDDEN;

  /** An upload that began longer after an intent is somebody else's. */
  private static final long INTENT_MS = 600_000;

  private final ObjectStores stores;

  UploadNotes(ObjectStores stores) {
    this.stores = stores;
  }

  /** The prefix of a job's notes. */
  static String prefix(WriteTarget target, JobId job) {
    return target.parent() + HIDDEN + job.value() + "/";
  }

  /** The prefix of an attempt's notes. */
  static String prefix(WriteTarget target, TaskAttemptId attempt) {
    return prefix(target, attempt.job())
        + UUID.nameUUIDFromBytes(attempt.toString().getBytes(StandardCharsets.UTF_8))
        + "/";
  }

  /** An upload as one line, for notes and for the outputs of tasks. */
  static String encode(Upload upload) {
    return escaped(upload.url()) + " " + escaped(upload.id());
  }

  private static String escaped(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("%2F", "/").replace("%3A", ":");
  }

  static Upload decode(String line) {
    String[] fields = line.split(" ", -1);
    if (fields.length != 2) {
      throw new IllegalArgumentException("not an upload");
    }
    return new Upload(
        URLDecoder.decode(fields[0], StandardCharsets.UTF_8),
        URLDecoder.decode(fields[1], StandardCharsets.UTF_8));
  }

  /** Begins an attempt's uploads in such a way that they can be found whenever it dies. */
  List<Upload> begin(String attempt, List<String> urls, Map<String, String> metadata)
      throws IOException {
    write(attempt + INTENT, urls.stream().map(url -> new Upload(url, "")).toList());
    var tries = new AtomicInteger();
    List<Upload> uploads =
        ParallelCalls.map(
            urls,
            UploadPublisher.REQUESTS_AT_ONCE,
            url -> stores.beginUpload(url, metadata, tries::incrementAndGet));
    write(attempt + UPLOADS, uploads);
    if (tries.get() == urls.size()) {
      stores.delete(attempt + INTENT);
    }
    return uploads;
  }

  boolean exist(String attempt) throws IOException {
    return stores.head(attempt + UPLOADS).isPresent();
  }

  void markPublishing(String job) throws IOException {
    write(job + MARK, List.of());
  }

  void noteWinners(String job, List<Upload> winners) throws IOException {
    write(job + WINNERS, winners);
  }

  boolean hasEnded(String job) throws IOException {
    return stores.head(job + ENDED).isPresent();
  }

  private void write(String note, List<Upload> uploads) throws IOException {
    stores.put(
        note,
        uploads.stream()
            .map(UploadNotes::encode)
            .collect(Collectors.joining("\n"))
            .getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the uploads of a note, or is empty if the note has been deleted or is not ours. */
  private Optional<List<Upload>> read(StoredObject note) throws IOException {
    try (InputStream in = stores.open(note, 0, note.bytes())) {
      return Optional.of(
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .map(UploadNotes::decode)
              .toList());
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    } catch (ObjectStoreException failed) {
      if (failed.kind() == ObjectStoreException.Kind.MISSING) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  private List<StoredObject> list(String prefix) throws IOException {
    List<StoredObject> notes = new ArrayList<>();
    stores.list(prefix, true, notes::add);
    notes.removeIf(note ->
        !note.url().contains(HIDDEN)
            || Stream.of(INTENT, UPLOADS, MARK, WINNERS, ENDED).noneMatch(name -> is(note, name)));
    return notes;
  }

  private static boolean is(StoredObject note, String name) {
    return note.url().endsWith("/" + name);
  }

  /** The prefix of the job that a note, or a prefix of notes, belongs to. */
  private static String jobOf(String url) {
    return url.substring(0, url.indexOf('/', url.lastIndexOf(HIDDEN) + 1) + 1);
  }

  /** Lists the notes of all jobs that have the same parent. */
  private List<StoredObject> neighbours(String prefix) throws IOException {
    return list(prefix.substring(0, prefix.lastIndexOf(HIDDEN)) + HIDDEN);
  }

  /**
   * Discards what a job that is over, or an attempt that has lost, left behind. A job's end is
   * noted ahead of the look for its winners, and a late attempt does the reverse, so one sees the
   * other.
   */
  void abandon(String prefix) throws IOException {
    if (prefix.equals(jobOf(prefix))) {
      if (list(prefix).isEmpty()) {
        return;
      }
      try {
        write(prefix + ENDED, List.of());
      } catch (ObjectStoreException refused) {
        if (refused.kind() == ObjectStoreException.Kind.UNAVAILABLE) {
          throw refused;
        }
        // A bucket that is full has room again only if the uploads are aborted.
        LOG.warn("cannot note the end of {}: {}", prefix, refused.getMessage());
      }
    }
    discard(prefix, Set.of());
  }

  /**
   * Aborts the uploads of a job or of an attempt, and then deletes their notes.
   *
   * @param completed uploads that need no request
   */
  void discard(String prefix, Set<Upload> completed) throws IOException {
    Optional<StoredObject> deleting = stores.head(jobOf(prefix) + WINNERS);
    if (!Publication.mayDiscard(
        deleting.isPresent(), deleting.isPresent() && anyIsOpen(deleting.get(), completed))) {
      LOG.warn(
          "the uploads in {} stay open, because they replace deleted objects",
          jobOf(prefix) + WINNERS);
      return;
    }
    List<StoredObject> notes = list(prefix);
    boolean ended = notes.removeIf(note -> is(note, ENDED));
    ParallelCalls.each(
        notes,
        note -> {
          List<Upload> uploads = read(note).orElse(List.of());
          if (!is(note, INTENT)) {
            ParallelCalls.each(
                uploads.stream().filter(upload -> !completed.contains(upload)).toList(),
                stores::abortUpload);
          } else if (!abortUnnoted(prefix, note, uploads) && !prefix.equals(jobOf(prefix))) {
            return; // The end of the job settles this intent.
          }
          stores.delete(note.url());
        });
    if (ended) {
      stores.delete(prefix + ENDED); // Last, because it is the fence while an upload is open.
    }
  }

  private boolean anyIsOpen(StoredObject note, Set<Upload> completed) throws IOException {
    for (Upload upload : read(note).orElse(List.of())) {
      if (!completed.contains(upload)
          && stores.parts(upload).filter(parts -> !parts.isEmpty()).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Aborts the empty uploads that began just after an intent. Returns false if it left some,
   * because another attempt or job writes the same object and they could be its.
   */
  private boolean abortUnnoted(String prefix, StoredObject intent, List<Upload> intended)
      throws IOException {
    List<Upload> found =
        ParallelCalls.map(intended, upload -> stores.uploads(upload.url())).stream()
            .flatMap(List::stream)
            .filter(open ->
                open.begunMs() >= intent.modifiedMs()
                    && open.begunMs() < intent.modifiedMs() + INTENT_MS)
            .map(Upload.Open::upload)
            .toList();
    // Notes are written before their uploads begin, so they must be read after the uploads are
    // listed.
    Set<String> shared = found.isEmpty() ? Set.of() : writtenByOthers(prefix);
    List<Upload> own = found.stream().filter(upload -> !shared.contains(upload.url())).toList();
    ParallelCalls.each(
        own,
        upload -> {
          if (stores.parts(upload).filter(List::isEmpty).isPresent()) {
            stores.abortUpload(upload);
          }
        });
    return own.size() == found.size();
  }

  private Set<String> writtenByOthers(String prefix) throws IOException {
    Set<String> urls = new HashSet<>();
    for (StoredObject note : neighbours(prefix)) {
      if (note.url().startsWith(prefix)) {
        continue;
      }
      Optional<List<Upload>> uploads = read(note);
      if (uploads.isEmpty() && is(note, INTENT)) {
        // The attempt has replaced its intent since the list was made.
        Optional<StoredObject> next = stores.head(note.url().replaceFirst(INTENT + "$", UPLOADS));
        uploads = next.isPresent() ? read(next.get()) : uploads;
      }
      uploads.orElse(List.of()).forEach(upload -> urls.add(upload.url()));
    }
    return urls;
  }

  /**
   * Discards the jobs beside this one whose executors never came back. They may be another
   * cluster's, so only their age tells. The time is that of the newest note, because this machine's
   * clock may be wrong.
   *
   * @param laterMs how far beyond that note the time is taken to be
   */
  void sweep(String job, long laterMs) throws IOException {
    List<StoredObject> all = neighbours(job);
    long nowMs = newestMs(all) + laterMs;
    for (var other :
        all.stream().collect(Collectors.groupingBy(note -> jobOf(note.url()))).entrySet()) {
      List<StoredObject> notes = other.getValue();
      // A mark alone protects nothing: a late attempt wrote it after the job's end.
      boolean marked = notes.size() > 1 && notes.stream().anyMatch(note -> is(note, MARK));
      if (Publication.isAbandoned(nowMs - newestMs(notes), marked)) {
        LOG.info("aborting the uploads of {}, which has been silent for days", other.getKey());
        abandon(other.getKey());
      }
    }
  }

  private static long newestMs(List<StoredObject> notes) {
    return notes.stream().mapToLong(StoredObject::modifiedMs).max().orElse(0);
  }
}
