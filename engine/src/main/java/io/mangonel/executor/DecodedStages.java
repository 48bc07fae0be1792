package io.mangonel.executor;

import com.google.common.collect.MapMaker;
import com.google.common.hash.HashCode;
import io.mangonel.executor.task.QuickDigest;
import io.mangonel.planner.stage.PlanCompression;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.StagePlanCodec;
import io.mangonel.wire.executor.ExecutorMessages.PlanBytes;
import java.util.List;
import java.util.Map;

/**
 * Decodes the stages of launches. One of 100,000 files takes seconds and 100 MB, and comes again
 * with each task and each repeated launch, so these share it. This class is thread-safe.
 */
final class DecodedStages {
  private static final int QUICK_BYTES_MAX = 32 << 10;

  private final Map<HashCode, StagePlan> large = new MapMaker().weakValues().makeMap();

  /** Returns whether these stages take about a millisecond to decode, or less. */
  static boolean areQuick(List<PlanBytes> stages) {
    return stages.stream().mapToLong(stage -> stage.plan().length()).sum() <= QUICK_BYTES_MAX
        && stages.stream().map(PlanBytes::plan).allMatch(StagePlanCodec::isPlain);
  }

  StagePlan decode(byte[] bytes) {
    if (bytes.length < PlanCompression.BYTES_MIN) {
      return StagePlanCodec.decodeStage(bytes);
    }
    HashCode digest = QuickDigest.FUNCTION.hashBytes(bytes);
    synchronized (this) {
      return large.computeIfAbsent(digest, _ -> StagePlanCodec.decodeStage(bytes));
    }
  }
}
