package io.mangonel.planner.ir;

import java.util.function.UnaryOperator;

/** Rebuilds operators over other inputs. */
public final class Inputs {
  private Inputs() {}

  /** Returns the projections at the top of a relation over other rows, with the same columns. */
  public static Relation underProjections(Relation relation, Relation rows) {
    return relation instanceof Relation.Project
        ? replaced(relation, input -> underProjections(input, rows))
        : rows;
  }

  /** Returns the same operator over replaced inputs, which must have the same columns. */
  public static Relation replaced(Relation relation, UnaryOperator<Relation> by) {
    return switch (relation) {
      case Relation.Scan _,
          Relation.Input _,
          Relation.Values _,
          Relation.Series _,
          Relation.CommonReference _ ->
          relation;
      case Relation.Filter filter ->
          new Relation.Filter(by.apply(filter.input()), filter.conditions());
      case Relation.Project project ->
          new Relation.Project(by.apply(project.input()), project.expressions());
      case Relation.Aggregate a ->
          new Relation.Aggregate(
              by.apply(a.input()),
              a.groups(),
              a.groupingSets(),
              a.aggregates(),
              a.groupingFunctions(),
              a.types());
      case Relation.Join j -> j.over(by.apply(j.left()), by.apply(j.right()));
      case Relation.Sort sort -> new Relation.Sort(by.apply(sort.input()), sort.keys());
      case Relation.TopN top ->
          new Relation.TopN(by.apply(top.input()), top.keys(), top.limit(), top.offset());
      case Relation.Limit limit ->
          new Relation.Limit(by.apply(limit.input()), limit.limit(), limit.offset());
      case Relation.Distinct distinct ->
          new Relation.Distinct(by.apply(distinct.input()), distinct.on(), distinct.order());
      case Relation.Window window -> new Relation.Window(by.apply(window.input()), window.calls());
      case Relation.Unnest unnest -> new Relation.Unnest(by.apply(unnest.input()), unnest.calls());
      case Relation.SetOperation o ->
          new Relation.SetOperation(
              o.kind(), o.all(), o.inputs().stream().map(by).toList(), o.types());
      case Relation.Recursive r ->
          new Relation.Recursive(r.all(), r.step(), r.inputs().stream().map(by).toList());
      case Relation.Sample sample -> new Relation.Sample(by.apply(sample.input()), sample.draw());
      case Relation.Common common ->
          new Relation.Common(common.id(), by.apply(common.definition()), by.apply(common.input()));
    };
  }
}
