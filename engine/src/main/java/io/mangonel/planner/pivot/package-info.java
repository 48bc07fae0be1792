/** Finds where a PIVOT or a variable lacks its values, and writes them into its text. */
@NullMarked
package io.mangonel.planner.pivot;

import org.jspecify.annotations.NullMarked;
