/** Tests of TLS, logins and the audit log. */
@NullMarked
package io.mangonel.login;

import org.jspecify.annotations.NullMarked;
