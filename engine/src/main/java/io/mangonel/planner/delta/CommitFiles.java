package io.mangonel.planner.delta;

import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.table.TableStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Reads the commits of one statement's Delta log. Kernel asks for one at a time, from the newest
 * back, so those in a store are fetched ahead, and kept for its next pass. It is thread-safe.
 */
final class CommitFiles {
  static final int REQUESTS_AT_ONCE = 32;

  /** Some writers make a checkpoint only after 100 commits. */
  private static final int AHEAD_FILES_MAX = 128;

  private static final long AHEAD_BYTES_MAX = 8 << 20;
  private static final Pattern COMMIT = Pattern.compile("/\\d{20}\\.json\\z");

  private final TableStorage storage;
  private final NavigableMap<String, StoredObject> listed = new TreeMap<>();
  private final Map<String, byte[]> ahead = new ConcurrentHashMap<>();
  private String last = "";

  CommitFiles(TableStorage storage) {
    this.storage = storage;
  }

  /** Takes the latest list of the log. */
  synchronized void listed(List<StoredObject> log) {
    listed.clear();
    ahead.clear();
    log.stream()
        .filter(file -> !file.url().startsWith("/"))
        .forEach(file -> listed.put(file.url(), file));
  }

  synchronized byte[] read(String location) throws IOException {
    String path = storage.locate(location);
    if (!listed.containsKey(path) || !isCommit(path)) {
      return storage.read(location);
    }
    // Kernel also reads single commits, for their times.
    boolean replays =
        listed.tailMap(path, false).keySet().stream()
            .filter(CommitFiles::isCommit)
            .limit(1)
            .anyMatch(last::equals);
    last = path;
    if (!ahead.containsKey(path)) {
      if (ahead.values().stream().mapToLong(content -> content.length).sum() > AHEAD_BYTES_MAX) {
        ahead.clear();
      }
      ParallelCalls.each(from(path, replays ? AHEAD_FILES_MAX : 1), REQUESTS_AT_ONCE, this::fetch);
    }
    byte[] content = ahead.get(path);
    return content == null ? storage.read(location) : content;
  }

  private static boolean isCommit(String location) {
    return COMMIT.matcher(location).find();
  }

  /** Returns this commit and some older ones, back to a checkpoint. */
  private List<StoredObject> from(String location, int filesMax) {
    List<StoredObject> files = new ArrayList<>();
    long bytes = 0;
    for (StoredObject file : listed.headMap(location, true).reversed().values()) {
      if (isCommit(file.url())) {
        bytes += file.bytes();
        if (bytes > AHEAD_BYTES_MAX || files.size() == filesMax) {
          break;
        }
        files.add(file);
      } else if (file.url().indexOf(".checkpoint.", file.url().lastIndexOf('/')) >= 0) {
        break;
      }
    }
    return files;
  }

  /** A commit that cannot be read as it was listed is read again if Kernel needs it. */
  private void fetch(StoredObject file) throws IOException {
    try {
      if (!ahead.containsKey(file.url())) {
        ahead.put(file.url(), storage.read(file));
      }
    } catch (ObjectStoreException failed) {
      if (failed.kind() == ObjectStoreException.Kind.UNAVAILABLE) {
        throw failed;
      }
    }
  }
}
