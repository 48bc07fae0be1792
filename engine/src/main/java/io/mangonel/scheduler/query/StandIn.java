package io.mangonel.scheduler.query;

import org.jspecify.annotations.Nullable;

/**
 * The values that are tried, in this order, for a parameter whose type DuckDB cannot tell. There
 * are several numbers because a quantile, for example, cannot be 2.
 */
enum StandIn {
  TEXT("CAST(NULL AS VARCHAR)", null),
  BIGINT("CAST(2 AS BIGINT)", "BIGINT"),
  INTEGER("CAST(2 AS INTEGER)", "INTEGER"),
  FRACTION("CAST(0.5 AS DOUBLE)", "DOUBLE"),
  UNTYPED("NULL", null),
  EMPTY_TEXT("''", null);

  final String sql;

  /** The type that clients are told, or null for any. */
  final @Nullable String type;

  StandIn(String sql, @Nullable String type) {
    this.sql = sql;
    this.type = type;
  }

  boolean isInteger() {
    return this == BIGINT || this == INTEGER;
  }

  /** Returns a value for a parameter of a type, or this one if its type is open. */
  String unlessTyped(@Nullable String known) {
    return known == null ? sql : "CAST(NULL AS " + known + ")";
  }
}
