/** The transport that clients and servers share: addresses, headers, channels, error mapping. */
@NullMarked
package io.mangonel.wire;

import org.jspecify.annotations.NullMarked;
