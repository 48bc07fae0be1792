/** The certificates and keys of a process. */
@NullMarked
package io.mangonel.tls;

import org.jspecify.annotations.NullMarked;
