package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.cost.Cardinality.Trust;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Relation;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The estimated CPU time of all tasks of a plan, by which cuts into different numbers of tasks are
 * compared. More tasks spill less, but each repeats what is broadcast, and they write more files. A
 * cut into one task stands for a plan of one stage, so it writes no outputs.
 *
 * @param spillNs the part of it for rows that do not fit into their task's memory
 * @param trust in the numbers of rows, and so in the need to spill
 */
record TotalWork(double ns, double spillNs, Trust trust) {
  private static final double GUESS_MARGIN = 2;

  static TotalWork of(CostModel cost, StreamingWriters writers, Located answer, Trust trust) {
    Exchanges exchanges = writers.exchanges();
    var sum = new Sum(cost, exchanges);
    for (StageDraft draft : exchanges.drafts()) {
      sum.addStage(draft.rows(), writers.of(draft));
      if (cost.tasks() > 1) {
        sum.addOutput(draft, writers.streams(draft));
      }
    }
    sum.addStage(answer, answer.isPartitioned() ? cost.tasks() : 1);
    return new TotalWork(sum.ns + sum.spillNs, sum.spillNs, trust);
  }

  /**
   * Returns whether this cut is clearly less work than one with fewer tasks. After a guess it must
   * gain a far larger factor than it loses if the rows fit anyway.
   */
  boolean paysBeside(TotalWork usual) {
    double gain = usual.ns / ns;
    double loss = (ns - spillNs) / (usual.ns - usual.spillNs);
    return CostModel.paysForMoreTasks(ns, usual.ns)
        && switch (usual.trust) {
          case ESTIMATED -> true;
          case GUESSED -> gain > GUESS_MARGIN * loss;
          case BOUNDED -> false;
        };
  }

  /** Rows as a task sees them: it has its share of divided ones, and all of the others. */
  private record Rows(Estimate estimate, boolean divided) {
    static final Rows NONE = new Rows(new Estimate(0, List.of()), false);
  }

  private static final class Sum {
    private final CostModel cost;
    private final Exchanges exchanges;
    private final IdentityHashMap<Relation, Rows> seen = new IdentityHashMap<>();
    private int tasks;
    private double ns;
    private double spillNs;

    Sum(CostModel cost, Exchanges exchanges) {
      this.cost = cost;
      this.exchanges = exchanges;
    }

    void addStage(Located rows, int width) {
      tasks = width;
      StageWork.Effort effort = exchanges.effort(rows);
      ns += effort.ns() + (tasks - 1) * effort.repeatedNs() + CostModel.start(tasks);
      seen.clear();
      add(rows.relation());
    }

    /**
     * A stage that writes a file for each partition counts as holding its rows, unless it streams.
     */
    void addOutput(StageDraft draft, boolean streams) {
      Estimate output = draft.rows().estimate();
      if (draft.kind() != EdgeKind.HASH) {
        ns += CostModel.write(output);
        return;
      }
      ns += cost.writeByHash(output, tasks);
      if (cost.writesFileForEachPartition() && !streams) {
        spillNs += tasks * cost.spill(CostModel.heldBytes(output) / tasks);
      }
    }

    /** An operator without an estimate of its own is taken to give its largest input. */
    private Rows add(Relation relation) {
      Rows rows = seen.get(relation);
      if (rows == null) {
        List<Rows> inputs = relation.inputs().stream().map(this::add).toList();
        Optional<Located> known = exchanges.located(relation);
        rows =
            known
                .map(located -> new Rows(located.estimate(), located.isPartitioned()))
                .orElseGet(
                    () -> inputs.stream().reduce(Rows.NONE, (a, b) -> bytes(a) > bytes(b) ? a : b));
        addOperator(relation, inputs, rows);
        seen.put(relation, rows);
      }
      return rows;
    }

    private void addOperator(Relation relation, List<Rows> inputs, Rows output) {
      switch (relation) {
        case Relation.Input _ when cost.tasks() > 1 ->
            ns += (output.divided() ? 1 : tasks) * CostModel.readWithTexts(output.estimate());
        case Relation.Join join -> {
          spillNs += tasks * cost.spill(bytes(inputs.getFirst()), bytes(inputs.getLast()));
          for (Rows side : inputs) {
            boolean built =
                !side.divided()
                    && tasks > 1
                    && !join.conditions().isEmpty()
                    && !isProbed(side, join, inputs);
            ns += built ? cost.fillEverywhere(side.estimate()) : 0;
          }
        }
        case Relation.Aggregate _, Relation.Distinct _ -> {
          if (exchanges.located(relation).isPresent()) {
            spillNs += tasks * cost.spillGroups(bytes(output));
          }
        }
        case Relation.Sort _, Relation.Window _ ->
            spillNs += tasks * cost.spill(bytes(inputs.getFirst()));
        default -> {}
      }
    }

    /** Returns whether the other side is so much smaller that DuckDB builds from that. */
    private static boolean isProbed(Rows side, Relation.Join join, List<Rows> both) {
      return EnumSet.of(Relation.JoinType.INNER, Relation.JoinType.LEFT, Relation.JoinType.RIGHT)
              .contains(join.joinType())
          && both.stream()
              .anyMatch(other ->
                  other.divided() && CostModel.isReduced(side.estimate(), other.estimate()));
    }

    /** Returns the memory that these rows take in one task. */
    private double bytes(Rows rows) {
      return CostModel.heldBytes(rows.estimate()) / (rows.divided() ? tasks : 1);
    }
  }
}
