/** TLS on the client and peer ports. */
@NullMarked
package io.jangada.server.security;

import org.jspecify.annotations.NullMarked;
