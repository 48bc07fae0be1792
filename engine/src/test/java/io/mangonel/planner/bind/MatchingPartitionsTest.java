package io.mangonel.planner.bind;

import static io.mangonel.planner.ir.Types.BOOLEAN;
import static io.mangonel.planner.ir.Types.VARCHAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.ListedPartitions;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.PartitionRows;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MatchingPartitionsTest {
  @Test
  void aListIsAddedOnlyIfItLeavesOutAPartition() {
    assertThat(filtersOfSearch("eu"))
        .hasSize(2)
        .first()
        .asString()
        .contains("eu-north", "eu-west")
        .doesNotContain("us-west");
    assertThat(filtersOfSearch("-")).hasSize(1);
  }

  private static List<Expression> filtersOfSearch(String part) {
    var rows = new PartitionRows();
    List.of("eu-north", "eu-west", "us-west").forEach(region -> rows.add(Map.of(1, region), 10));
    var field = new TableField(1, "region", "VARCHAR", List.of(), List.of(), null);
    List<Expression> arguments =
        List.of(
            new Expression.Column(0, VARCHAR), new Expression.Constant(Sql.literal(part), VARCHAR));
    var search = new Expression.Call("contains", arguments, List.of(), true, BOOLEAN);
    var scan = new Relation.Scan("t", List.of("region"), List.of(VARCHAR), List.of(search));
    try (var binder = StatementBinder.open(List.of())) {
      var matching =
          new MatchingPartitions(
              "t",
              () -> new ListedPartitions(List.of(field), rows),
              new ConstantQueries(binder).forPlan(new TreeMap<>()));
      return ((Relation.Scan) matching.addedTo(scan)).filters();
    }
  }
}
