package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.ReplicatedScans;
import io.mangonel.planner.split.ScannedRows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;

/** Estimates the CPU time of the relations that stages are made of. */
final class StageWork {
  /**
   * @param scansNs the time to read files and the outputs of stages
   * @param repeatedNs the part of both that is for tables which every task reads whole
   * @param movable whether one task can compute all rows, in a time that is known
   */
  record Effort(
      double rows, double scansNs, double operatorsNs, double repeatedNs, boolean movable) {
    double ns() {
      return scansNs + operatorsNs;
    }
  }

  private final Tables tables;
  private final IdentityHashMap<Relation, Effort> known = new IdentityHashMap<>();
  private final IdentityHashMap<Relation, Located> located = new IdentityHashMap<>();

  StageWork(Tables tables) {
    this.tables = tables;
  }

  /** Returns the effort for some rows, and remembers their number for the operators above them. */
  Effort of(Located rows) {
    Effort effort = known.get(rows.relation());
    if (effort == null) {
      effort = estimate(rows.relation(), OptionalDouble.of(rows.estimate().rows()));
      known.put(rows.relation(), effort);
      located.put(rows.relation(), rows);
    }
    return effort;
  }

  /** Returns the estimate and the place with which a relation was first noted. */
  Optional<Located> located(Relation relation) {
    return Optional.ofNullable(located.get(relation));
  }

  /** Notes the output of a stage, of which a task may get all rows or only its share. */
  void input(Located rows, boolean all) {
    located.put(rows.relation(), rows);
    known.put(
        rows.relation(),
        new Effort(rows.estimate().rows(), CostModel.read(rows.estimate()), 0, 0, all));
  }

  /** Notes rows whose scans skip far more than their filters show. */
  void alone(Located rows, double ns) {
    located.put(rows.relation(), rows);
    known.put(rows.relation(), new Effort(rows.estimate().rows(), ns, 0, 0, true));
  }

  /** Notes that each task that needs these rows computes all of them, as {@code whole}. */
  void undivided(Located rows, Relation whole) {
    Effort once = of(rows);
    located.put(whole, new Located(whole, new Distribution.Single(), rows.estimate()));
    known.put(
        whole, new Effort(once.rows, once.scansNs, once.operatorsNs, once.ns(), once.movable));
  }

  /**
   * Notes rows that each task keeps of a whole scan. They count as scanned once and read from a
   * shuffle, which is slower: these estimates leave out the texts of shuffles, so the whole scans
   * would make the better plan seem the worse.
   */
  void insteadOfShuffle(Located scanned, Located kept) {
    Effort once = of(scanned);
    located.put(kept.relation(), kept);
    known.put(
        kept.relation(),
        new Effort(
            once.rows, once.scansNs + CostModel.read(kept.estimate()), once.operatorsNs, 0, false));
  }

  private Effort estimate(Relation relation, OptionalDouble givenRows) {
    double scansNs = 0;
    double operatorsNs = 0;
    double repeatedNs = 0;
    boolean movable =
        !(relation instanceof Relation.Unnest
            || relation instanceof Relation.Recursive
            || relation instanceof Relation.Input);
    List<Double> inputRows = new ArrayList<>();
    for (Relation input : relation.inputs()) {
      Effort below =
          Objects.requireNonNullElseGet(
              known.get(input), () -> estimate(input, OptionalDouble.empty()));
      scansNs += below.scansNs;
      operatorsNs += below.operatorsNs;
      repeatedNs += below.repeatedNs;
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
        rows,
        scansNs,
        operatorsNs
            + CostModel.operator(relation, inputRows, rows)
            + CallCost.of(relation, () -> readRows(relation, inputRows), rows),
        repeatedNs,
        movable);
  }

  /** Returns the rows that an operator reads, without the row groups that its filters exclude. */
  private double readRows(Relation operator, List<Double> inputRows) {
    if (operator instanceof Relation.SetOperation) {
      return inputRows.stream().mapToDouble(Double::doubleValue).sum();
    }
    double given = inputRows.isEmpty() ? Double.POSITIVE_INFINITY : inputRows.getFirst();
    if (!(operator.unfiltered() instanceof Relation.Scan scan)) {
      return given;
    }
    TableSource source = tables.sources().get(ReplicatedScans.table(scan.table()));
    return source == null ? 0 : Math.min(given, new ScannedRows(operator).of(source));
  }
}
