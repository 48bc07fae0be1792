/** The messages of PostgreSQL's protocol on a connection. */
@NullMarked
package io.mangonel.postgres.frame;

import org.jspecify.annotations.NullMarked;
