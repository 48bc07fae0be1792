/** Turns passwords, tokens and certificates into identities, for every port. */
@NullMarked
package io.mangonel.login;

import org.jspecify.annotations.NullMarked;
