package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The rows of several relations as one output. The first column has the number of a row's relation.
 * Each relation has further columns of its own, which are NULL in the rows of the others.
 */
record StackedRows(List<Located> parts) {
  Located all() {
    List<DataType> types = new ArrayList<>(List.of(BIGINT));
    Estimate estimate = Cardinality.unknown(0, 1);
    for (Located part : parts) {
      types.addAll(part.types());
      estimate =
          estimate
              .append(part.estimate().columns())
              .withRows(estimate.rows() + part.estimate().rows());
    }
    List<Relation> padded = IntStream.range(0, parts.size()).mapToObj(this::padded).toList();
    return new Located(
        padded.size() == 1
            ? padded.getFirst()
            : new Relation.SetOperation(Relation.SetKind.UNION, true, padded, types),
        new Distribution.Random(),
        estimate);
  }

  private Relation padded(int number) {
    List<Expression> columns = new ArrayList<>(List.of(Formulas.number(number)));
    for (int i = 0; i < parts.size(); i++) {
      for (Expression column : Columns.all(parts.get(i).types())) {
        columns.add(i == number ? column : Formulas.nullOf(column.type()));
      }
    }
    return new Relation.Project(parts.get(number).relation(), columns);
  }

  /** Returns the rows of one relation, out of {@link #all} as a later stage reads them. */
  Located part(int number, Located all) {
    List<Expression> columns = Columns.all(all.types());
    int from = 1 + parts.subList(0, number).stream().mapToInt(Located::width).sum();
    var own =
        new Relation.Filter(
            all.relation(),
            List.of(
                Formulas.compare(
                    columns.getFirst(),
                    Expression.ComparisonOperator.EQUAL,
                    Formulas.number(number))));
    return new Located(
        new Relation.Project(own, columns.subList(from, from + parts.get(number).width())),
        all.distribution(),
        parts.get(number).estimate());
  }
}
