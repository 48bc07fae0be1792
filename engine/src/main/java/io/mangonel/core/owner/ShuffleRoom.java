package io.mangonel.core.owner;

import io.mangonel.core.graph.ShuffleFiles;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.space.SpaceLimits;
import io.mangonel.core.space.StoreSpace;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The share of the heap and of the store that the shuffles of running jobs may take (rule D9). A
 * job counts with all files of its plan from its start, because it cannot be held back halfway.
 */
final class ShuffleRoom {
  /** The narrow jobs that may run at a time have at most this share of the files together. */
  private static final int NARROW_DIVISOR = 4;

  private final OwnerLimits limits;
  private final StoreSpace space;
  private final Map<String, Long> filesOfUser = new TreeMap<>();
  private long files;

  ShuffleRoom(OwnerLimits limits, StoreSpace space) {
    this.limits = limits;
    this.space = space;
  }

  /**
   * Returns the files with which a plan counts. A narrow one has none, and so waits for no room.
   */
  long weigh(List<StageSpec> stages) {
    long all = ShuffleFiles.of(stages);
    return all > filesMax() / NARROW_DIVISOR / limits.runningJobsMax() ? all : 0;
  }

  /**
   * Returns whether another wide job may start. The one that crosses the limit does, so no job is
   * too wide by itself. With logins, a user may take half of what others leave. The logs of ended
   * jobs are not counted, so one runs at a time while the store is short of space.
   */
  boolean isOpenTo(JobRequest request) {
    long own = request.hasLogin() ? filesOf(request.principal()) : 0;
    return files == 0 || (!space.pressed() && filesMax() - files > own);
  }

  long filesOf(String user) {
    return filesOfUser.getOrDefault(user, 0L);
  }

  /** Counts the files of a job that starts, or with a negative number those of one that stops. */
  void add(String user, long more) {
    files += more;
    filesOfUser.merge(user, more, Long::sum);
    filesOfUser.remove(user, 0L);
  }

  private long filesMax() {
    long inHeap = limits.shuffleHeapBytesMax() / ShuffleFiles.HEAP_BYTES;
    long inStore = space.quotaBytes() / SpaceLimits.SHUFFLES_DIVISOR / ShuffleFiles.STORED_BYTES;
    return space.quotaBytes() > 0 ? Math.min(inHeap, inStore) : inHeap;
  }
}
