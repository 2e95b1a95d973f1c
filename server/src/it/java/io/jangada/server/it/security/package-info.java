/** TLS, users and tokens. */
@NullMarked
package io.jangada.server.it.security;

import org.jspecify.annotations.NullMarked;
