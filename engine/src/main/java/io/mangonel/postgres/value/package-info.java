/** Values in the text and binary formats of PostgreSQL. */
@NullMarked
package io.mangonel.postgres.value;

import org.jspecify.annotations.NullMarked;
