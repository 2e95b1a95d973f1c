/** TLS for the client ports, the peer port and the connections to peers. */
@NullMarked
package io.jangada.frontend.tls;

import org.jspecify.annotations.NullMarked;
