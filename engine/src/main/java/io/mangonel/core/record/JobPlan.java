package io.mangonel.core.record;

import io.mangonel.core.Bytes;
import io.mangonel.core.graph.StageSpec;
import java.util.List;

/**
 * A planned job.
 *
 * @param stages the stages, with producers before consumers and the root last
 * @param body the plan that executors run, as the shell encodes it: the core stores it and does not
 *     look inside
 * @param readOnly whether running it changes nothing but its own result
 * @param small whether it is estimated to be so little work that it may use the lane
 * @param cached whether executors keep copies of its inputs, or what they computed of them
 * @param heapBytes an estimate of the heap that the shell needs for it
 */
public record JobPlan(
    List<StageSpec> stages,
    Bytes body,
    boolean readOnly,
    boolean small,
    boolean cached,
    long heapBytes) {
  public JobPlan {
    stages = List.copyOf(stages);
  }

  /** Makes a plan that takes as much heap as its body. */
  public JobPlan(
      List<StageSpec> stages, Bytes body, boolean readOnly, boolean small, boolean cached) {
    this(stages, body, readOnly, small, cached, body.length());
  }

  /** A plan whose inputs are read in place. */
  public JobPlan(List<StageSpec> stages, Bytes body, boolean readOnly, boolean small) {
    this(stages, body, readOnly, small, false);
  }

  /** Makes a plan that counts as neither read-only nor small. */
  public JobPlan(List<StageSpec> stages, Bytes body) {
    this(stages, body, false, false);
  }

  /** Whether its job is launched and answered ahead of the store (rule D12). */
  public boolean light() {
    return readOnly && stages.size() == 1 && stages.getFirst().tasks() == 1;
  }
}
