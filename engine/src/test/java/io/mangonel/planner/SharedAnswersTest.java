package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.names.Definition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Statements that differ only in numbers or keys share answers of DuckDB. Each of a pair is planned
 * by one planner before the other and by a second planner after it: the plans must be the same.
 */
class SharedAnswersTest {
  /** Two statements each, with what differs between bars: {@code SELECT <1|2>}. */
  private static final List<String> PAIRS =
      List.of(
          "SELECT id, price FROM orders WHERE id = <77|12>",
          "SELECT id, price FROM orders WHERE id = <2147483647|2147483648>",
          "FROM orders WHERE price > <10.25|99.99> AND customer IN (1, <2|3>) ORDER BY ALL LIMIT 5",
          "SELECT <42|43>",
          "SELECT id FROM orders WHERE id::VARCHAR = '<77|12>'",
          "SELECT id FROM orders WHERE id = '<77|ab>'",
          "SELECT id FROM orders WHERE id = CAST('<77|ab>' AS VARCHAR)",
          "FROM 'orders/*.parquet' WHERE id::VARCHAR = '<filename|whatever>'",
          "FROM orders WHERE id IN (SELECT 1 FROM '<one|two>.csv')",
          "FROM (PIVOT orders ON customer USING sum(id)) WHERE 'a' = '<pg_catalog|ab_cdefghi>'",
          "SELECT <42|43>, '*/' FROM 'orders/*.parquet' WHERE id = <77|12>",
          "SELECT '--', id FROM 'orders/*.parquet' WHERE id = <2147483647|2147483648>",
          "SELECT <42|43> FROM orders WHERE id = <5|6>",
          "SELECT <2147483647|2147483648> AS x FROM orders WHERE id = 5",
          "SELECT id::DECIMAL(1<0|8>, 2) AS x FROM orders WHERE id = 5",
          "SELECT round(price, <1|2>) FROM orders WHERE id = 5",
          "SELECT count(*) FILTER (WHERE id > <5|6>) FROM orders WHERE id < 9",
          "SELECT * FROM (SELECT <5|6>, id FROM orders WHERE id = <5|6>) WHERE id = <5|6>",
          "SELECT price, #<1|2> FROM orders WHERE id = 5",
          "SELECT customer, id, count(*) FROM orders WHERE id < 9 GROUP BY <1|2>, id",
          "SELECT id, customer FROM orders WHERE id < 30 ORDER BY <1|2> LIMIT 3",
          "SELECT s.where, <2147483647|2147483648> FROM (SELECT {'where': 5} AS s)",
          "SELECT 5 AS where, <42|43> FROM orders",
          "SELECT id FROM orders WHERE id = 5 UNION ALL SELECT <2147483647|9223372036854775808>",
          "SELECT id FROM orders WHERE id = 5UNION ALL (SELECT 1.<5|55>)",
          "SELECT (SELECT <7|8>) FROM orders WHERE id = 1",
          "SELECT * FROM read_csv('one.csv', skip = <0|1>)",
          "SELECT * FROM read_csv('one.csv', skip = <0|1>) WHERE true",
          "SELECT id FROM orders TABLESAMPLE <10|99>0%",
          "SELECT id FROM orders TABLESAMPLE <010|200>%",
          "SELECT id::TIMESTAMP(<3|0>) FROM orders",
          "SELECT DATE '2020-01-01'::TIMESTAMP(<03|99>)",
          "SELECT id FROM orders a <0|5>",
          "SELECT $<1|0>",
          "SELECT id FROM orders WHERE id = <1|3>00::TINYINT",
          "SELECT id FROM orders WHERE (1, 2, 3)[<1|9>] = 1",
          "SELECT * FROM (DESCRIBE orders) WHERE (1, 2, 3)[<1|9>] = 1",
          "SELECT * FROM (DESCRIBE orders) WHERE column_name = '<1|9>'",
          "PIVOT orders ON customer IN (<1|2>) USING count(*) GROUP BY id",
          "SELECT * FROM (PIVOT orders ON customer USING sum(id)) WHERE (1, 2, 3)[<1|9>] = 1");

  @TempDir static Path directory;

  @Test
  void aPlanIsTheSameWhateverWasPlannedBefore() throws Exception {
    PlannerFiles.write(directory);
    try (var first = Planner.open(List.of(directory));
        var second = Planner.open(List.of(directory))) {
      var different = new ArrayList<String>();
      for (String pair : PAIRS) {
        String one = pair.replaceAll("<([^|>]*)\\|[^>]*>", "$1");
        String other = pair.replaceAll("<[^|>]*\\|([^>]*)>", "$1");
        PlanResult oneBefore = plan(first, one);
        PlanResult otherAfter = plan(first, other);
        PlanResult otherBefore = plan(second, other);
        PlanResult oneAfter = plan(second, one);
        if (!oneAfter.equals(oneBefore)) {
          different.add(one + "\n  " + oneBefore + "\n  " + oneAfter);
        }
        if (!otherAfter.equals(otherBefore)) {
          different.add(other + "\n  " + otherBefore + "\n  " + otherAfter);
        }
      }
      assertThat(different).isEmpty();
    }
  }

  private static PlanResult plan(Planner planner, String sql) {
    var orders =
        Definition.view(
            "orders", "CREATE VIEW orders AS FROM '" + directory + "/orders/*.parquet'");
    return planner.plan(
        new PlanRequest(sql, new TreeMap<>(), List.of(orders), directory.toString(), 2, 2));
  }
}
