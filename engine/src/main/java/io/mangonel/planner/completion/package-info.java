/** Completion of a statement that is being typed, for the shell and for the page. */
@NullMarked
package io.mangonel.planner.completion;

import org.jspecify.annotations.NullMarked;
