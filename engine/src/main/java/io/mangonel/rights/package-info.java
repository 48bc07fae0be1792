/** Roles, grants, policies, quotas and secrets, and what follows from them for a user. */
@NullMarked
package io.mangonel.rights;

import org.jspecify.annotations.NullMarked;
