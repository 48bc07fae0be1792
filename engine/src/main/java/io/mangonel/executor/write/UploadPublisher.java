package io.mangonel.executor.write;

import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.upload.Publication;
import io.mangonel.core.upload.Publication.Fate;
import io.mangonel.core.upload.Publication.Others;
import io.mangonel.core.upload.Publication.Step;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.objectstore.Upload;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.shuffle.DiscardQueue;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the steps of a {@link Publication} on an object store. */
public final class UploadPublisher {
  /** Readers see a part of a directory until its old objects are gone, and its new ones there. */
  static final int REQUESTS_AT_ONCE = 64;

  private static final Logger LOG = LoggerFactory.getLogger(UploadPublisher.class);

  /** Bounds an attempt on a store that lists an upload but will not complete it. */
  private static final int COMPLETIONS_MAX = 10;

  private final ObjectStores stores;
  private final UploadNotes notes;
  private final WriteTarget target;
  private final JobId job;
  private final List<InputLocation> winners;
  private final SortedMap<String, Written> written = new TreeMap<>();
  private final Map<String, StoredObject> listed = new TreeMap<>();
  private final Map<String, List<Upload.Part>> parts = new ConcurrentHashMap<>();

  private record Written(Upload upload, long rows, long bytes) {}

  /**
   * @param winners the outputs of the stage that wrote, one for each task
   */
  public UploadPublisher(
      ObjectStores stores, WriteTarget target, JobId job, List<InputLocation> winners) {
    this.stores = stores;
    this.notes = new UploadNotes(stores);
    this.target = target;
    this.job = job;
    this.winners = List.copyOf(winners);
    for (InputLocation winner : winners) {
      for (OutputFile file : winner.files()) {
        Upload upload = UploadNotes.decode(file.path());
        written.put(upload.url(), new Written(upload, file.rows(), file.bytes()));
      }
    }
  }

  /**
   * Makes the objects visible and returns the number of their rows.
   *
   * @param shuffle where this executor remembers to clean up at the job's end
   * @throws RefusedException when no other attempt could succeed either
   */
  public long publish(ShuffleDirectory shuffle) throws IOException, RefusedException {
    String prefix = UploadNotes.prefix(target, job);
    DiscardQueue.note(shuffle.jobDirectory(job), prefix);
    var publication =
        new Publication(
            List.copyOf(written.keySet()), others(), stores.settings().patience().retryMs());
    Step step = publication.first();
    int completions = 0;
    while (!(step instanceof Publication.Done)) {
      if (step instanceof Publication.Complete && completions++ == COMPLETIONS_MAX) {
        throw new IOException("the store lists the uploads but does not complete them");
      }
      step = perform(step, publication);
    }
    cleanUp(prefix);
    return written.values().stream().mapToLong(Written::rows).sum();
  }

  private Others others() {
    return switch (target.ifExists()) {
      case APPEND -> Others.KEEP;
      case OVERWRITE -> target.directory() ? Others.DELETE : Others.KEEP;
      case REFUSE -> Others.REFUSE;
    };
  }

  private Step perform(Step step, Publication publication) throws IOException, RefusedException {
    return switch (step) {
      case Publication.Mark _ -> {
        notes.markPublishing(UploadNotes.prefix(target, job));
        yield publication.marked();
      }
      case Publication.ListTarget _ -> {
        stores.list(
            target.path() + "/",
            true,
            object -> {
              listed.put(object.url(), object);
              return true;
            });
        yield publication.listed(listed.keySet());
      }
      case Publication.Inspect _ -> {
        long beganMs = nowMs();
        SortedMap<String, Fate> fates = fates();
        boolean noted = notes.exist(UploadNotes.prefix(target, winners.getFirst().producer()));
        yield publication.inspected(fates, noted, beganMs, nowMs());
      }
      case Publication.Pause(long ms) -> {
        pause(ms);
        yield publication.paused();
      }
      case Publication.NoteWinners _ -> {
        String prefix = UploadNotes.prefix(target, job);
        notes.noteWinners(prefix, written.values().stream().map(Written::upload).toList());
        yield publication.winnersNoted(notes.hasEnded(prefix));
      }
      case Publication.Delete(var urls) -> {
        for (String url : urls) {
          if (stores.refusal(url).isPresent()) {
            throw new RefusedException(
                "OVERWRITE cannot delete '" + url + "' for its name: remove it with another tool");
          }
        }
        ParallelCalls.each(
            urls, REQUESTS_AT_ONCE, url -> stores.delete(Objects.requireNonNull(listed.get(url))));
        yield publication.deleted();
      }
      case Publication.Complete(var urls) ->
          publication.completed(
              !ParallelCalls.map(urls, REQUESTS_AT_ONCE, this::complete).contains(false));
      case Publication.NotEmpty _ -> throw RefusedException.ofFullDirectory(target);
      case Publication.Outlived _ -> throw new RefusedException("job " + job + " has ended");
      case Publication.Lost(String url, Fate fate) ->
          throw new RefusedException(
              fate == Fate.FOREIGN
                  ? ("'%s' is another writer's object: that of job %s was replaced,"
                          + " or its upload aborted. Run the statement again to overwrite it")
                      .formatted(url, job.value())
                  : ("'%s' is missing: somebody deleted it or aborted its upload,"
                          + " or the store lost it. Check the"
                          + " bucket's lifecycle rules. Unless the statement has replaced its own"
                          + " input, delete any objects named %s-*, and run the statement again")
                      .formatted(url, job.value()));
      case Publication.Done _ -> step;
    };
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /**
   * A store tells nobody when another client's request ends. An interrupt fails the next request.
   */
  private static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private SortedMap<String, Fate> fates() throws IOException {
    Map<String, Fate> fates = new ConcurrentHashMap<>();
    ParallelCalls.each(
        List.copyOf(written.values()),
        REQUESTS_AT_ONCE,
        file -> fates.put(file.upload().url(), fate(file)));
    return new TreeMap<>(fates);
  }

  private Fate fate(Written file) throws IOException {
    String url = file.upload().url();
    Optional<List<Upload.Part>> known = stores.parts(file.upload());
    List<Upload.Part> found = known.orElse(List.of());
    if (!found.isEmpty() && found.stream().mapToLong(Upload.Part::bytes).sum() == file.bytes()) {
      parts.put(url, found);
      return Fate.OPEN;
    }
    Fate byObject =
        stores
            .metadata(url)
            .map(metadata ->
                job.value().equals(metadata.get(Uploader.JOB)) ? Fate.PUBLISHED : Fate.FOREIGN)
            .orElse(Fate.GONE);
    return known.isPresent() && byObject != Fate.PUBLISHED ? Fate.HALFWAY : byObject;
  }

  private boolean complete(String url) throws IOException {
    return stores.completeUpload(
        Objects.requireNonNull(written.get(url)).upload(), Objects.requireNonNull(parts.get(url)));
  }

  /** The objects count by now, so a failure here is left to the clean-up at the job's end. */
  private void cleanUp(String prefix) throws IOException {
    try {
      notes.sweep(prefix, 0);
    } catch (ObjectStoreException failed) {
      LOG.warn("cannot look for abandoned uploads: {}", failed.getMessage());
    }
    try {
      notes.discard(
          prefix, written.values().stream().map(Written::upload).collect(Collectors.toSet()));
    } catch (ObjectStoreException failed) {
      if (written.isEmpty()) {
        throw failed; // The notes are this job's fence.
      }
      LOG.warn("cannot clean up after publishing: {}", failed.getMessage());
    }
  }
}
