/**
 * Relations that read less: without the columns that nobody needs, and with bounds for their scans.
 */
@NullMarked
package io.mangonel.planner.prune;

import org.jspecify.annotations.NullMarked;
