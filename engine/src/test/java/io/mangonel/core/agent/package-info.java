/** An executor's core with more jobs than a script can show. */
@NullMarked
package io.mangonel.core.agent;

import org.jspecify.annotations.NullMarked;
