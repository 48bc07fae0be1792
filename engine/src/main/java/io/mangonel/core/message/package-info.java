/**
 * The messages between schedulers and executors. Both cores use them, and {@code wire} encodes
 * them.
 */
@NullMarked
package io.mangonel.core.message;

import org.jspecify.annotations.NullMarked;
