/**
 * Checks a statement against its user's rights before anything is bound, listed or taken from a
 * cache.
 */
@NullMarked
package io.mangonel.planner.guard;

import org.jspecify.annotations.NullMarked;
