/** Finds the snapshots and files of Delta tables. Delta Kernel replays their logs. */
@NullMarked
package io.mangonel.planner.delta;

import org.jspecify.annotations.NullMarked;
