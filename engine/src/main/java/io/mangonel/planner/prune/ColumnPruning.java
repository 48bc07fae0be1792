package io.mangonel.planner.prune;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Recursions;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.SetKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Drops columns that no operator above reads, so that scans read and exchanges move only what is
 * needed. DuckDB's own pass cannot be used: plans that went through it do not serialise.
 *
 * <p>A common sub-plan keeps what any of its readers needs. It is found in a first walk, in which
 * readers come before the definitions; the second walk is the same with that known.
 */
public final class ColumnPruning {
  /** The columns that the readers of each common sub-plan need. */
  private final Map<Integer, NavigableSet<Integer>> commons = new HashMap<>();

  /** Whether {@link #commons} is complete. */
  private boolean commonsKnown;

  private ColumnPruning() {}

  /** The same rows with the same columns in the same order. */
  public static Relation prune(Relation relation) {
    ColumnPruning pruning = new ColumnPruning();
    NavigableSet<Integer> all = all(relation);
    pruning.prune(relation, all);
    pruning.commonsKnown = true;
    return pruning.prune(relation, all).exactly(all).relation();
  }

  /** Keeps at least the needed columns. None are needed if only the number of rows matters. */
  private Pruned prune(Relation relation, NavigableSet<Integer> needed) {
    return switch (relation) {
      case Relation.Scan scan -> scan(scan, needed);
      case Relation.Input _, Relation.Series _ -> Pruned.whole(relation);
      case Relation.Values values -> values(values, needed);
      case Relation.Filter(var input, var conditions) -> {
        Pruned inner = prune(input, union(needed, Columns.read(conditions)));
        List<Expression> moved = Columns.remap(conditions, inner::position);
        yield new Pruned(new Relation.Filter(inner.relation(), moved), inner.kept());
      }
      case Relation.Project project -> project(project, needed);
      case Relation.Aggregate aggregate -> aggregate(aggregate, needed);
      case Relation.Join join -> new JoinPruning(this::exactly).prune(join, needed);
      case Relation.Sort(var input, var keys) -> {
        Pruned inner = exactly(input, union(needed, readKeys(keys)));
        List<SortKey> moved = Columns.remapKeys(keys, inner::position);
        yield new Pruned(new Relation.Sort(inner.relation(), moved), inner.kept());
      }
      case Relation.TopN(var input, var keys, var limit, var offset) -> {
        Pruned inner = exactly(input, union(needed, readKeys(keys)));
        List<SortKey> moved = Columns.remapKeys(keys, inner::position);
        Relation top = new Relation.TopN(inner.relation(), moved, limit, offset);
        yield new Pruned(top, inner.kept());
      }
      case Relation.Limit(var input, var limit, var offset) -> {
        Pruned inner = exactly(input, needed);
        yield new Pruned(new Relation.Limit(inner.relation(), limit, offset), inner.kept());
      }
      case Relation.Sample(var input, var draw) -> {
        Pruned inner = exactly(input, needed);
        yield new Pruned(new Relation.Sample(inner.relation(), draw), inner.kept());
      }
      case Relation.Distinct distinct -> distinct(distinct, needed);
      case Relation.Window window -> window(window, needed);
      case Relation.Unnest unnest -> unnest(unnest, needed);
      case Relation.Recursive query ->
          Pruned.whole(
              Recursions.of(
                  query.all(),
                  exactly(query.inputs().getFirst(), all(query)).relation(),
                  exactly(Recursions.step(query, Recursions.previous(query.types())), all(query))
                      .relation()));
      case Relation.SetOperation operation -> setOperation(operation, needed);
      case Relation.Common(var id, var definition, var input) -> {
        commons.putIfAbsent(id, new TreeSet<>());
        Pruned body = prune(input, needed);
        NavigableSet<Integer> read = commons.getOrDefault(id, new TreeSet<>());
        Relation pruned = exactly(definition, read).relation();
        yield new Pruned(new Relation.Common(id, pruned, body.relation()), body.kept());
      }
      case Relation.CommonReference reference -> reference(reference, needed);
    };
  }

  private Pruned exactly(Relation relation, NavigableSet<Integer> needed) {
    return prune(relation, needed).exactly(needed);
  }

  private static Pruned scan(Relation.Scan scan, NavigableSet<Integer> needed) {
    NavigableSet<Integer> kept = union(needed, Columns.read(scan.filters()));
    List<@Nullable String> columns = new ArrayList<>();
    List<DataType> types = new ArrayList<>();
    List<Integer> order = List.copyOf(kept);
    for (int column : order) {
      columns.add(scan.columns().get(column));
      types.add(scan.types().get(column));
    }
    List<Expression> filters = Columns.remap(scan.filters(), order::indexOf);
    Relation pruned = new Relation.Scan(scan.table(), columns, List.copyOf(types), filters);
    return new Pruned(pruned, order);
  }

  private static Pruned values(Relation.Values values, NavigableSet<Integer> needed) {
    List<Integer> order = List.copyOf(needed);
    List<List<Expression>> rows =
        values.rows().stream().map(row -> order.stream().map(row::get).toList()).toList();
    List<DataType> types = order.stream().map(values.types()::get).toList();
    return new Pruned(new Relation.Values(rows, types), order);
  }

  private Pruned project(Relation.Project project, NavigableSet<Integer> needed) {
    List<Integer> order = List.copyOf(needed);
    List<Expression> expressions = order.stream().map(project.expressions()::get).toList();
    Pruned inner = prune(project.input(), Columns.read(expressions));
    List<Expression> moved = Columns.remap(expressions, inner::position);
    return new Pruned(Projection.of(inner.relation(), moved), order);
  }

  private Pruned aggregate(Relation.Aggregate aggregate, NavigableSet<Integer> needed) {
    int groups = aggregate.groups().size();
    int calls = aggregate.aggregates().size();
    List<Integer> kept = new ArrayList<>();
    List<AggregateCall> keptCalls = new ArrayList<>();
    // Several empty grouping sets are as many rows, but DuckDB makes one without an aggregate.
    boolean empties = groups == 0 && aggregate.groupingSets().size() > 1;
    for (int i = 0; i < aggregate.types().size(); i++) {
      boolean isCall = i >= groups && i < groups + calls;
      if (!isCall) {
        kept.add(i);
      } else if (needed.contains(i) || (empties && keptCalls.isEmpty() && i == calls - 1)) {
        kept.add(i);
        keptCalls.add(aggregate.aggregates().get(i - groups));
      }
    }
    NavigableSet<Integer> read = Columns.read(aggregate.groups());
    read.addAll(Columns.read(keptCalls));
    Pruned inner = exactly(aggregate.input(), read);
    Relation pruned =
        new Relation.Aggregate(
            inner.relation(),
            Columns.remap(aggregate.groups(), inner::position),
            aggregate.groupingSets(),
            keptCalls.stream().map(call -> Columns.remap(call, inner::position)).toList(),
            aggregate.groupingFunctions(),
            kept.stream().map(aggregate.types()::get).toList());
    return new Pruned(pruned, kept);
  }

  /** Rows are compared by all columns, unless the statement says by which. */
  private Pruned distinct(Relation.Distinct distinct, NavigableSet<Integer> needed) {
    if (distinct.on().isEmpty()) {
      Pruned inner = exactly(distinct.input(), all(distinct.input()));
      Relation pruned = new Relation.Distinct(inner.relation(), List.of(), List.of());
      return new Pruned(pruned, inner.kept());
    }
    NavigableSet<Integer> read = union(needed, Columns.read(distinct.on()));
    Pruned inner = exactly(distinct.input(), union(read, readKeys(distinct.order())));
    Relation pruned =
        new Relation.Distinct(
            inner.relation(),
            Columns.remap(distinct.on(), inner::position),
            Columns.remapKeys(distinct.order(), inner::position));
    return new Pruned(pruned, inner.kept());
  }

  private Pruned window(Relation.Window window, NavigableSet<Integer> needed) {
    int width = window.input().types().size();
    List<Integer> kept = needed.stream().filter(column -> column >= width).toList();
    List<WindowCall> calls = kept.stream().map(c -> window.calls().get(c - width)).toList();
    NavigableSet<Integer> read = union(needed.headSet(width), Columns.read(calls));
    if (calls.isEmpty()) {
      return prune(window.input(), read);
    }
    Pruned inner = exactly(window.input(), read);
    List<WindowCall> moved =
        calls.stream().map(call -> Columns.remap(call, inner::position)).toList();
    return new Pruned(
        new Relation.Window(inner.relation(), moved), Lists.concat(inner.kept(), kept));
  }

  /** Keeps every call, because each may produce rows. */
  private Pruned unnest(Relation.Unnest unnest, NavigableSet<Integer> needed) {
    int width = unnest.input().types().size();
    NavigableSet<Integer> read = union(needed.headSet(width), Columns.read(unnest.calls()));
    Pruned inner = exactly(unnest.input(), read);
    List<Expression> moved = Columns.remap(unnest.calls(), inner::position);
    List<Integer> calls = IntStream.range(width, width + unnest.calls().size()).boxed().toList();
    return new Pruned(
        new Relation.Unnest(inner.relation(), moved), Lists.concat(inner.kept(), calls));
  }

  /** Only UNION ALL can be pruned, because the other set operations compare whole rows. */
  private Pruned setOperation(Relation.SetOperation operation, NavigableSet<Integer> needed) {
    boolean appends = operation.kind() == SetKind.UNION && operation.all();
    NavigableSet<Integer> columns = appends ? needed : all(operation);
    List<Relation> inputs =
        operation.inputs().stream().map(i -> exactly(i, columns).relation()).toList();
    List<DataType> types = columns.stream().map(operation.types()::get).toList();
    Relation pruned = new Relation.SetOperation(operation.kind(), operation.all(), inputs, types);
    return new Pruned(pruned, List.copyOf(columns));
  }

  private Pruned reference(Relation.CommonReference reference, NavigableSet<Integer> needed) {
    if (!commonsKnown) {
      commons.computeIfAbsent(reference.id(), id -> new TreeSet<>()).addAll(needed);
      return Pruned.whole(reference);
    }
    List<Integer> kept = List.copyOf(commons.getOrDefault(reference.id(), needed));
    List<DataType> types = kept.stream().map(reference.types()::get).toList();
    return new Pruned(new Relation.CommonReference(reference.id(), types), kept);
  }

  private static NavigableSet<Integer> readKeys(List<SortKey> keys) {
    return Columns.read(keys.stream().map(SortKey::expression).toList());
  }

  private static NavigableSet<Integer> all(Relation relation) {
    return new TreeSet<>(IntStream.range(0, relation.types().size()).boxed().toList());
  }

  private static NavigableSet<Integer> union(
      Collection<Integer> first, Collection<Integer> second) {
    NavigableSet<Integer> union = new TreeSet<>(first);
    union.addAll(second);
    return union;
  }
}
