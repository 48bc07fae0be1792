package io.mangonel.scheduler.job;

import io.mangonel.core.Bytes;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.graph.StageEdge;
import io.mangonel.core.graph.StageKind;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.record.JobPlan;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.StagePlanCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A plan in the forms in which it is needed: to look at, to store, to send.
 *
 * @param body the whole plan, as it is stored
 * @param stageBytes each stage, as executors get it
 * @param number how many plans its job had before (rule D13)
 */
public record PlannedQuery(QueryPlan plan, Bytes body, List<Bytes> stageBytes, int number) {
  /** A file's pin and slice take about this much, beside the characters of its path. */
  private static final int FILE_BYTES = 200;

  public PlannedQuery {
    stageBytes = List.copyOf(stageBytes);
  }

  public static PlannedQuery of(QueryPlan plan) {
    return of(plan, Integer.MAX_VALUE);
  }

  /**
   * @param plainBytesMax a larger plan is stored compressed
   */
  static PlannedQuery of(QueryPlan plan, int plainBytesMax) {
    var encoded = StagePlanCodec.encodeAll(plan, plainBytesMax);
    return new PlannedQuery(plan, encoded.whole(), encoded.stages(), 0);
  }

  private static PlannedQuery of(QueryPlan plan, Bytes body) {
    return new PlannedQuery(
        plan,
        body,
        plan.stages().stream().map(stage -> Bytes.of(StagePlanCodec.encode(stage))).toList(),
        0);
  }

  /** Estimates the heap that it takes. */
  long heapBytes() {
    return body.length()
        + stageBytes.stream().mapToLong(Bytes::length).sum()
        + plan.stages().stream().mapToLong(stage -> stage.sql().length()).sum()
        + plan.pins().mapToLong(pin -> FILE_BYTES + pin.path().length()).sum();
  }

  /** Returns whether this directory's name occurs in a path of the plan. */
  boolean names(String directory) {
    return plan.stages().stream()
        .flatMap(stage -> stage.inputs().stream())
        .flatMap(input -> input.pins().stream())
        .anyMatch(pin -> pin.path().contains("/" + directory + "/"));
  }

  /** Returns why the plan cannot be sent to executors, if it cannot. */
  public Optional<String> refusal() {
    return stageBytes.stream()
        .filter(stage -> stage.length() > StagePlanCodec.STAGE_BYTES_MAX)
        .findFirst()
        .map(stage ->
            ("the plan for %s files has a stage of %s MB, and at most %s MB can be sent:"
                    + " read fewer files at once, or compact them")
                .formatted(
                    plan.pins().count(),
                    Math.ceilDiv(stage.length(), 1 << 20),
                    StagePlanCodec.STAGE_BYTES_MAX >> 20));
  }

  PlannedQuery withNumber(int other) {
    return new PlannedQuery(plan, body, stageBytes, other);
  }

  /**
   * @param body as {@link #body}
   * @throws IllegalArgumentException when it is of a newer format
   */
  public static PlannedQuery decode(Bytes body) {
    return of(StagePlanCodec.decodeQuery(body.toByteArray()), body);
  }

  /** Returns the part of the plan that the core needs. */
  public JobPlan jobPlan() {
    return new JobPlan(
        plan.stages().stream().map(PlannedQuery::spec).toList(),
        body,
        readsOnly(plan),
        plan.small(),
        plan.pins().findAny().isPresent(),
        heapBytes());
  }

  /** Whether running it changes nothing but its own result. */
  public static boolean readsOnly(QueryPlan plan) {
    return plan.stages().stream().allMatch(PlannedQuery::readsOnly);
  }

  /** A stage with another kind of output than these may change something. */
  private static boolean readsOnly(StagePlan stage) {
    return switch (stage.output()) {
      case StageOutput.Result _, StageOutput.Shuffle _ -> true;
      case StageOutput.Write _, StageOutput.Publish _ -> false;
    };
  }

  private static StageSpec spec(StagePlan stage) {
    Map<Integer, EdgeKind> kinds = new TreeMap<>();
    for (StageInput input : stage.inputs()) {
      if (input instanceof StageInput.Exchange exchange) {
        // A task that reads an output whole and by partition needs all of its files, once.
        kinds.merge(exchange.stage(), exchange.kind(), (a, b) -> a == b ? a : EdgeKind.ALL);
      }
    }
    List<StageEdge> edges =
        kinds.entrySet().stream()
            .map(kind -> new StageEdge(kind.getKey(), kind.getValue()))
            .toList();
    StageKind kind =
        switch (stage.output()) {
          case StageOutput.Result _, StageOutput.Shuffle _ -> StageKind.ROWS;
          case StageOutput.Write _ -> StageKind.WRITE;
          case StageOutput.Publish _ -> StageKind.PUBLISH;
        };
    return new StageSpec(stage.id(), stage.tasks(), edges, stage.deterministic(), kind);
  }
}
