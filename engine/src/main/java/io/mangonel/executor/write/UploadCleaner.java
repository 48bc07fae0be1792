package io.mangonel.executor.write;

import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.shuffle.DiscardQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Aborts the uploads of failed attempts and ended jobs in the background (rule T17). */
public final class UploadCleaner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UploadCleaner.class);
  private static final long RETRY_MS = 60_000;
  private static final long CLOSE_MS = 5_000;

  private final DiscardQueue queue;
  private final UploadNotes notes;
  private final ObjectStores stores;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("upload-cleaner").unstarted(this::run);
  private volatile boolean closing;

  public UploadCleaner(DiscardQueue queue, ObjectStores stores) {
    this.queue = queue;
    this.stores = stores;
    this.notes = new UploadNotes(stores);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!closing) {
        cleanAll();
        queue.await(RETRY_MS);
      }
      cleanAll();
    } catch (InterruptedException stopped) {
      // The next run of the executor finds the rest.
    }
  }

  private void cleanAll() {
    Set<String> failing = new HashSet<>();
    try {
      queue.entries().forEach(entry -> clean(entry, failing));
    } catch (IOException | RuntimeException failed) {
      LOG.warn("uploads will be aborted later: {}", failed.getMessage());
    }
  }

  /**
   * @param failing the buckets that are not tried again in this round, so that the others get a
   *     turn
   */
  private void clean(Path entry, Set<String> failing) {
    String bucket = "";
    try {
      String prefix = Files.readString(entry);
      bucket = ObjectUrl.parse(prefix).bucket();
      if (!failing.contains(bucket)) {
        clean(prefix);
        Files.delete(entry);
      }
    } catch (IOException | RuntimeException failed) {
      failing.add(bucket);
      LOG.warn("uploads will be aborted later: {}", failed.getMessage());
    }
  }

  private void clean(String prefix) throws IOException {
    try (var _ = stores.cleaning()) {
      notes.abandon(prefix);
    } catch (ObjectStoreException failed) {
      if (failed.kind() == ObjectStoreException.Kind.UNAVAILABLE) {
        throw failed;
      }
      LOG.warn("uploads are left to the sweep of a later COPY: {}", failed.getMessage());
    }
  }

  /** Gives the queue a few seconds, because this executor may never run again. */
  @Override
  public void close() {
    closing = true;
    queue.wake();
    try {
      thread.join(CLOSE_MS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    thread.interrupt();
  }
}
