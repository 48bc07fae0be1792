package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.ReplicatedScans;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.OptionalDouble;

/** Estimates the CPU time of the relations that stages are made of. */
final class StageWork {
  /**
   * @param scansNs the time to read files and the outputs of stages
   * @param movable whether one task can compute all rows, in a time that is known
   */
  record Effort(double rows, double scansNs, double operatorsNs, boolean movable) {
    double ns() {
      return scansNs + operatorsNs;
    }
  }

  private final Tables tables;
  private final IdentityHashMap<Relation, Effort> known = new IdentityHashMap<>();

  StageWork(Tables tables) {
    this.tables = tables;
  }

  /** Returns the effort for some rows, and remembers their number for the operators above them. */
  Effort of(Located rows) {
    Effort effort = known.get(rows.relation());
    if (effort == null) {
      effort = estimate(rows.relation(), OptionalDouble.of(rows.estimate().rows()));
      known.put(rows.relation(), effort);
    }
    return effort;
  }

  /** Notes the output of a stage, of which a task may get all rows or only its share. */
  void input(Located rows, boolean all) {
    known.put(
        rows.relation(),
        new Effort(rows.estimate().rows(), CostModel.read(rows.estimate()), 0, all));
  }

  /** Notes that two relations take the same effort. */
  void alike(Located rows, Relation other) {
    known.put(other, of(rows));
  }

  private Effort estimate(Relation relation, OptionalDouble givenRows) {
    double scansNs = 0;
    double operatorsNs = 0;
    boolean movable = !(relation instanceof Relation.Unnest || relation instanceof Relation.Input);
    List<Double> inputRows = new ArrayList<>();
    for (Relation input : relation.inputs()) {
      Effort below =
          Objects.requireNonNullElseGet(
              known.get(input), () -> estimate(input, OptionalDouble.empty()));
      scansNs += below.scansNs;
      operatorsNs += below.operatorsNs;
      movable &= below.movable;
      inputRows.add(below.rows);
    }
    if (relation instanceof Relation.Scan scan) {
      TableSource source = tables.sources().get(ReplicatedScans.table(scan.table()));
      movable = source != null;
      scansNs = source == null ? 0 : CostModel.scan(source, scan);
    }
    double rows = givenRows.orElse(inputRows.isEmpty() ? 1 : Collections.max(inputRows));
    return new Effort(
        rows, scansNs, operatorsNs + CostModel.operator(relation, inputRows, rows), movable);
  }
}
