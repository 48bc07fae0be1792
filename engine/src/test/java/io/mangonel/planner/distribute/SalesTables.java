package io.mangonel.planner.distribute;

import java.util.Map;

/** Small tables of sales and buyers, which the planner can be told are large. */
final class SalesTables {
  static final Map<String, Double> LARGE = Map.of("sales", 6e7, "buyers", 6e5);

  private SalesTables() {}

  /** Both keys have NULLs and values without a partner, and some buyers are there twice. */
  static MadeTables make() {
    return new MadeTables(
        3,
        Map.of(
            "sales",
            """
            SELECT i AS sale, CASE WHEN i % 97 <> 0 THEN i * 7 % 400 END AS buyer, i * 13 % 101 AS amount,
              i % 3 AS day
            FROM range({f} * 2000, {f} * 2000 + 2000) r(i)\
            """,
            "buyers",
            """
            SELECT CASE WHEN i <> 57 THEN i % 450 END AS id, i % 50 AS kind, i * 37 % 600 AS score
            FROM range({f} * 200, {f} * 200 + 200) r(i)\
            """));
  }
}
