/** The client service: Arrow Flight SQL. */
@NullMarked
package io.mangonel.flightsql;

import org.jspecify.annotations.NullMarked;
