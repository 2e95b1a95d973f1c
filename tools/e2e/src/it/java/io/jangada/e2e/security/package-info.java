/** TLS, users and tokens. */
@NullMarked
package io.jangada.e2e.security;

import org.jspecify.annotations.NullMarked;
