package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.distribute.StageWidths.Width;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Gives the stages of a cut fewer tasks where their work is small. Each task has a start of its
 * own, repeats what is broadcast, and adds a file for each task of the stage ahead and behind.
 *
 * <p>Any number of tasks is right for a stage, unless {@link StageShape#needsUsualTasks it says
 * otherwise}. Stages that share a division of rows form a group, and get the same number.
 */
final class NarrowStages {
  /**
   * A stage is taken to work for this share of the time of those ahead of it, at least. Behind
   * filters and joins its rows may be far more than estimated.
   */
  private static final double FOLLOWING_SHARE_MIN = 0.02;

  private final DistributeRequest request;
  private final List<StageShape> stages;
  private final int usual;

  /** The first stage of each stage's group. */
  private final int[] group;

  /** A stage that reads each stage's partitions, or -1. */
  private final int[] reader;

  private final double[] dividedNs;
  private final double[] repeatedNs;
  private final int[] parts;

  /** By the first stage of each group. */
  private final int[] tasks;

  /**
   * @param priceNs the time for the plan, and the share of the cluster's time that it takes from
   *     other queries
   */
  record Priced(StageWidths widths, double priceNs) {}

  private NarrowStages(DistributeRequest request, List<StageShape> stages, int usual) {
    this.request = request;
    this.stages = stages;
    this.usual = usual;
    group = IntStream.range(0, stages.size()).toArray();
    reader = IntStream.range(0, stages.size()).map(_ -> -1).toArray();
    tasks = IntStream.range(0, stages.size()).map(_ -> usual).toArray();
    parts = stages.stream().mapToInt(StageShape::parts).toArray();
    repeatedNs = stages.stream().mapToDouble(StageShape::repeatedNs).toArray();
    dividedNs = new double[stages.size()];
    double[] aheadNs = new double[stages.size()];
    for (int id = 0; id < stages.size(); id++) {
      StageShape stage = stages.get(id);
      for (ReadOutput input : stage.inputs()) {
        int producer = input.producer().id();
        aheadNs[id] = Math.max(aheadNs[id], Math.max(aheadNs[producer], dividedNs[producer]));
        connect(id, input);
      }
      dividedNs[id] = Math.max(stage.dividedNs(), aheadNs[id] * FOLLOWING_SHARE_MIN);
    }
  }

  /** Chooses from the last stage to the first, because a stage's files depend on its readers. */
  static Priced of(DistributeRequest request, List<StageShape> stages, int usual) {
    var plan = new NarrowStages(request, stages, usual);
    for (int id = plan.stages.size() - 1; id >= 0; id--) {
      if (plan.group[id] == id && plan.isFree(id)) {
        plan.choose(id);
      }
    }
    List<Width> widths = IntStream.range(0, plan.stages.size()).mapToObj(plan::width).toList();
    return new Priced(new StageWidths(plan.usual, widths), plan.priceNs());
  }

  /**
   * Returns the numbers of tasks below {@code limit} that are tried, largest first. They are few,
   * so that statements divide a table alike and find their parts where they are cached.
   */
  static List<Integer> halves(int slots, int limit) {
    return IntStream.iterate(slots, number -> number >= 2, number -> Math.ceilDiv(number, 2))
        .filter(number -> number < limit)
        .boxed()
        .toList();
  }

  private void connect(int id, ReadOutput input) {
    int producer = input.producer().id();
    if (input.reading().kind() == EdgeKind.SAME) {
      unite(id, producer);
    } else if (input.producer().kind() == EdgeKind.HASH) {
      if (reader[producer] >= 0) {
        unite(id, reader[producer]);
      }
      reader[producer] = id;
    }
  }

  private void unite(int one, int other) {
    int kept = Math.min(group[one], group[other]);
    int dropped = Math.max(group[one], group[other]);
    Arrays.setAll(group, id -> group[id] == dropped ? kept : group[id]);
  }

  private IntStream members(int first) {
    return IntStream.range(first, stages.size()).filter(id -> group[id] == first);
  }

  private boolean isFree(int first) {
    return members(first)
        .mapToObj(stages::get)
        .allMatch(stage -> stage.rows().isPartitioned() && !stage.needsUsualTasks());
  }

  private void choose(int first) {
    int most = Math.clamp(members(first).map(id -> parts[id]).max().orElseThrow(), 2, usual);
    List<Integer> candidates = new ArrayList<>(List.of(most));
    if (members(first).allMatch(id -> stages.get(id).isEstimated())) {
      halves(request.slots(), most).stream()
          .filter(number -> members(first).allMatch(id -> fits(stages.get(id), number)))
          .forEach(candidates::add);
    }
    int best = most;
    double bestNs = Double.POSITIVE_INFINITY;
    for (int number : candidates) {
      tasks[first] = number;
      double ns = priceNs();
      if (ns < bestNs) {
        best = number;
        bestNs = ns;
      }
    }
    tasks[first] = best;
  }

  private boolean fits(StageShape stage, int number) {
    return request.cost(number).spill(stage.heldBytes() / number) == 0;
  }

  private Width width(int id) {
    return new Width(
        stages.get(id).rows().isPartitioned() ? tasks[group[id]] : 1,
        reader[id] < 0 ? usual : tasks[group[reader[id]]]);
  }

  private double priceNs() {
    return IntStream.range(0, stages.size()).mapToDouble(this::priceNs).sum();
  }

  private double priceNs(int id) {
    StageShape stage = stages.get(id);
    Width width = width(id);
    double eachNs = CostModel.start(1) + repeatedNs[id];
    for (ReadOutput input : stage.inputs()) {
      eachNs += openNs(input, width.tasks());
    }
    Estimate output = stage.rows().estimate();
    CostModel readers = request.cost(width.partitions());
    double sharedNs =
        dividedNs[id]
            + (stage.writesByHash() && readers.writesFileForEachPartition()
                ? readers.writeByHash(output, width.tasks())
                : CostModel.write(output));
    double largestShare = (double) Math.ceilDiv(parts[id], width.tasks()) / parts[id];
    return eachNs + sharedNs * largestShare + (eachNs * width.tasks() + sharedNs) / request.slots();
  }

  /** Returns what one of so many tasks needs to get at its rows of an input. */
  private double openNs(ReadOutput input, int readers) {
    double filesNs = CostModel.openOutputs(width(input.producer().id()).tasks());
    return switch (input.reading().kind()) {
      case SAME -> CostModel.openOutputs(1);
      case ALL -> filesNs;
      case HASH ->
          input.producer().kind() == EdgeKind.HASH
                  && request.cost(readers).writesFileForEachPartition()
              ? filesNs
              : filesNs + CostModel.findPartition(input.estimate());
    };
  }
}
