/** Servers and channels on gRPC's shaded Netty. */
@NullMarked
package io.jangada.transport.internal.socket;

import org.jspecify.annotations.NullMarked;
