/** The port for clients of PostgreSQL's protocol. */
@NullMarked
package io.mangonel.postgres;

import org.jspecify.annotations.NullMarked;
