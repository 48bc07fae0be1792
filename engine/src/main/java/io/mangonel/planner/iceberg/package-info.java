/** Finds the snapshots and files of Iceberg tables, by path or through a REST catalogue. */
@NullMarked
package io.mangonel.planner.iceberg;

import org.jspecify.annotations.NullMarked;
