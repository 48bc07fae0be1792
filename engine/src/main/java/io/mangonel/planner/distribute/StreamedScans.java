package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The scans whose rows stream up to the answer. Each of their rows gives its rows of the answer
 * without regard to the others, so that any division of their files divides the answer.
 *
 * @param tables what the scans read, in the order of the answer; no table twice
 * @param joins the joins that the rows pass, from the lowest up
 */
record StreamedScans(List<TableSource> tables, List<Passage> joins) {
  /** A join through which the rows of one side stream, while every task has all of the other. */
  record Passage(Relation.Join join, boolean left) {}

  /**
   * Returns nothing if an operator at the top needs all of its rows, as a sort or an aggregate
   * does.
   */
  static Optional<StreamedScans> of(Relation relation, Tables known) {
    return switch (relation) {
      case Relation.Scan scan ->
          Optional.ofNullable(known.sources().get(scan.table()))
              .map(table -> new StreamedScans(List.of(table), List.of()));
      case Relation.Filter filter -> of(filter.input(), known);
      case Relation.Project project -> of(project.input(), known);
      case Relation.Unnest unnest -> of(unnest.input(), known);
      case Relation.Common common -> of(common.input(), known);
      case Relation.Join join -> ofLargerSide(join, known);
      case Relation.SetOperation union when union.kind() == Relation.SetKind.UNION && union.all() ->
          ofBranches(union.inputs(), known);
      case Relation.SetOperation _,
          Relation.Aggregate _,
          Relation.Sort _,
          Relation.TopN _,
          Relation.Limit _,
          Relation.Distinct _,
          Relation.Window _,
          Relation.Sample _,
          Relation.Values _,
          Relation.Series _,
          Relation.Recursive _,
          Relation.CommonReference _,
          Relation.Input _ ->
          Optional.empty();
    };
  }

  private static Optional<StreamedScans> ofLargerSide(Relation.Join join, Tables known) {
    List<StreamedScans> sides = new ArrayList<>();
    if (JoinDistribution.mayBroadcastRight(join.joinType())) {
      of(join.left(), known).ifPresent(side -> sides.add(side.through(new Passage(join, true))));
    }
    if (JoinDistribution.mayBroadcastLeft(join.joinType())) {
      of(join.right(), known).ifPresent(side -> sides.add(side.through(new Passage(join, false))));
    }
    return sides.stream().max(Comparator.comparingDouble(StreamedScans::rows));
  }

  private static Optional<StreamedScans> ofBranches(List<Relation> branches, Tables known) {
    List<TableSource> tables = new ArrayList<>();
    List<Passage> joins = new ArrayList<>();
    for (Relation branch : branches) {
      Optional<StreamedScans> streamed = of(branch, known);
      if (streamed.isEmpty()) {
        return Optional.empty();
      }
      tables.addAll(streamed.get().tables);
      joins.addAll(streamed.get().joins);
    }
    // A stage divides a table in one way only, which would mix the rows of two branches.
    boolean once = tables.stream().map(TableSource::name).distinct().count() == tables.size();
    return once ? Optional.of(new StreamedScans(tables, joins)) : Optional.empty();
  }

  private StreamedScans through(Passage passage) {
    return new StreamedScans(tables, Stream.concat(joins.stream(), Stream.of(passage)).toList());
  }

  double rows() {
    return tables.stream().mapToDouble(table -> table.statistics().rows()).sum();
  }

  double bytes() {
    return tables.stream()
        .flatMap(table -> table.files().stream())
        .mapToDouble(TableSource.SourceFile::bytes)
        .sum();
  }
}
