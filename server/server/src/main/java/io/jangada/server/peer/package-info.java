/** The sockets of the peer transport, on the server's own Netty. */
@NullMarked
package io.jangada.server.peer;

import org.jspecify.annotations.NullMarked;
