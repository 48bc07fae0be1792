/** PostgreSQL's types, catalogue and SQL in DuckDB's terms. */
@NullMarked
package io.mangonel.planner.postgres;

import org.jspecify.annotations.NullMarked;
