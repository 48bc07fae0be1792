package io.mangonel.planner.ir;

import java.util.function.UnaryOperator;

/** Renames the tables that a relation scans. */
public final class TableNames {
  private final UnaryOperator<String> names;

  private TableNames(UnaryOperator<String> names) {
    this.names = names;
  }

  public static Relation replaced(Relation relation, UnaryOperator<String> names) {
    return new TableNames(names).renamed(relation);
  }

  private Relation renamed(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan ->
          new Relation.Scan(
              names.apply(scan.table()), scan.columns(), scan.types(), scan.filters());
      case Relation.Input input -> input;
      case Relation.Values values -> values;
      case Relation.CommonReference reference -> reference;
      case Relation.Filter filter ->
          new Relation.Filter(renamed(filter.input()), filter.conditions());
      case Relation.Project project ->
          new Relation.Project(renamed(project.input()), project.expressions());
      case Relation.Aggregate a ->
          new Relation.Aggregate(
              renamed(a.input()),
              a.groups(),
              a.groupingSets(),
              a.aggregates(),
              a.groupingFunctions(),
              a.types());
      case Relation.Join j ->
          new Relation.Join(
              renamed(j.left()),
              renamed(j.right()),
              j.joinType(),
              j.conditions(),
              j.correlated(),
              j.residual(),
              j.types());
      case Relation.Sort sort -> new Relation.Sort(renamed(sort.input()), sort.keys());
      case Relation.TopN top ->
          new Relation.TopN(renamed(top.input()), top.keys(), top.limit(), top.offset());
      case Relation.Limit limit ->
          new Relation.Limit(renamed(limit.input()), limit.limit(), limit.offset());
      case Relation.Distinct distinct ->
          new Relation.Distinct(renamed(distinct.input()), distinct.on(), distinct.order());
      case Relation.Window window -> new Relation.Window(renamed(window.input()), window.calls());
      case Relation.Unnest unnest -> new Relation.Unnest(renamed(unnest.input()), unnest.calls());
      case Relation.SetOperation o ->
          new Relation.SetOperation(
              o.kind(), o.all(), o.inputs().stream().map(this::renamed).toList(), o.types());
      case Relation.Sample sample -> new Relation.Sample(renamed(sample.input()), sample.clause());
      case Relation.Common common ->
          new Relation.Common(common.id(), renamed(common.definition()), renamed(common.input()));
    };
  }
}
