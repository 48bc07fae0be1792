/** Who asks, and the users in the state store. */
@NullMarked
package io.mangonel.identity;

import org.jspecify.annotations.NullMarked;
