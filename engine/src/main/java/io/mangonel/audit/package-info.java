/** The audit log. */
@NullMarked
package io.mangonel.audit;

import org.jspecify.annotations.NullMarked;
