/** The syntax of the statements about users, rights, limits and secrets. */
@NullMarked
package io.mangonel.rights.sql;

import org.jspecify.annotations.NullMarked;
