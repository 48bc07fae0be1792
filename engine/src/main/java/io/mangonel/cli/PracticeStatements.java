package io.mangonel.cli;

import io.mangonel.planner.ir.Sql;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What a {@link PracticeCluster} is asked: common shapes of analytical queries, over columns of the
 * common types.
 */
final class PracticeStatements {
  static final int QUERIES = 34;

  private static final int DIVIDED_QUERIES = 18;
  private static final int PARTS = 2;

  private record Table(String name, int rows, boolean grows, String columns) {}

  private static final List<Table> TABLES =
      List.of(
          new Table(
              "shops", 20, false, "i AS shop, 'city ' || i % 7 AS city, (i % 3)::INTEGER AS kind"),
          new Table(
              "visits",
              2_000,
              true,
              "i AS visit, i % 20 AS shop, DATE '2024-01-01' + (i % 365)::INTEGER AS day,"
                  + " 'note ' || i AS note"),
          new Table(
              "sales",
              8_000,
              true,
              "i // 4 AS visit, (i % 50)::INTEGER AS item, (i % 997 / 4)::DECIMAL(15, 2) AS price,"
                  + " (i % 9 / 100)::DECIMAL(15, 2) AS rebate, 'state ' || i % 3 AS state"));

  /** Each takes a number, so that no plan is found in the cache. */
  private static final List<String> DIVIDED =
      List.of(
          """
          SELECT state, sum(price), sum(price * (1 - rebate)) AS net, avg(rebate), count(*)
          FROM sales WHERE item <= 99 - $n GROUP BY state ORDER BY state
          """,
          """
          SELECT visit, day, sum(price * (1 - rebate)) AS net
          FROM sales JOIN visits USING (visit) JOIN shops USING (shop)
          WHERE city = 'city 1' AND day < DATE '2024-12-01' - INTERVAL $n DAY
          GROUP BY visit, day ORDER BY net DESC, day LIMIT 10
          """,
          """
          SELECT shop, count(*) FROM visits v
          WHERE note LIKE 'note%' AND EXISTS (FROM sales s WHERE s.visit = v.visit AND price > $n)
          GROUP BY shop ORDER BY shop
          """,
          """
          SELECT city, year(day) AS y, max(price), sum(CASE WHEN item IN (1, 5, 9) THEN 1 ELSE 0 END)
          FROM shops LEFT JOIN visits USING (shop) LEFT JOIN sales USING (visit)
          WHERE kind BETWEEN 0 AND 2 + $n GROUP BY ALL ORDER BY ALL
          """,
          """
          WITH totals AS (SELECT visit, item, sum(price) AS total FROM sales GROUP BY ALL)
          SELECT note, total FROM totals a JOIN visits USING (visit)
          WHERE total > (SELECT avg(total) + $n FROM totals b WHERE a.item = b.item)
          ORDER BY note, total LIMIT 100
          """,
          """
          SELECT item, count(DISTINCT visit) AS visits, rank() OVER (ORDER BY sum(price))
          FROM sales WHERE visit > $n GROUP BY item HAVING count(*) > 1
          """);

  /** Queries of one stage run other code, from the planner to the answer. */
  private static final List<String> SMALL =
      List.of(
          "SELECT note, day FROM visits WHERE visit = $n",
          "SELECT count(*), max(price) FROM sales WHERE item = $n",
          "SELECT city, kind FROM shops WHERE shop = $n",
          """
          SELECT city, count(*) FROM visits JOIN shops USING (shop) WHERE visit > $n
          GROUP BY city ORDER BY 2 DESC LIMIT 5
          """);

  private PracticeStatements() {}

  /** Returns the statements that write the tables' files, and define a view of each table. */
  static List<String> tables(Path directory) {
    return tables(directory, 1);
  }

  /** Works like {@link #tables(Path)}, with so many times the visits and sales. */
  static List<String> tables(Path directory, int scale) {
    List<String> statements = new ArrayList<>();
    for (Table table : TABLES) {
      long rows = (long) table.rows * (table.grows ? scale : 1);
      for (int part = 0; part < PARTS; part++) {
        statements.add(
            "COPY (SELECT %s FROM range(%s, %s) r(i)) TO %s"
                .formatted(
                    table.columns,
                    rows * part / PARTS,
                    rows * (part + 1) / PARTS,
                    file(directory, table, String.valueOf(part))));
      }
      statements.add(
          "CREATE VIEW %s AS FROM %s".formatted(table.name, file(directory, table, "*")));
    }
    return statements;
  }

  private static String file(Path directory, Table table, String part) {
    return Sql.literal(directory.resolve(table.name + "-" + part + ".parquet").toString());
  }

  /** Returns the query of this number, from 0 on. The shapes take turns. */
  static String query(int number) {
    List<String> shapes = isDivided(number) ? DIVIDED : SMALL;
    return shapes.get(number % shapes.size()).replace("$n", String.valueOf(number));
  }

  /** Returns one query of each shape that is to run in several stages. */
  static List<String> divided() {
    return IntStream.range(0, DIVIDED.size()).mapToObj(PracticeStatements::query).toList();
  }

  /** Returns whether that query is to run in several stages. */
  static boolean isDivided(int number) {
    return number < DIVIDED_QUERIES;
  }
}
