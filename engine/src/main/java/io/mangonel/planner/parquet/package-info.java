/** The footers of Parquet files: where their chunks lie, and what bounds their values have. */
@NullMarked
package io.mangonel.planner.parquet;

import org.jspecify.annotations.NullMarked;
