/** What the services of schedulers and executors share, and clients do not need. */
@NullMarked
package io.mangonel.wire.server;

import org.jspecify.annotations.NullMarked;
