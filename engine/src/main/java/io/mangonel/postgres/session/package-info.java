/**
 * What the statements of one PostgreSQL connection do: settings, transactions, portals and jobs.
 */
@NullMarked
package io.mangonel.postgres.session;

import org.jspecify.annotations.NullMarked;
