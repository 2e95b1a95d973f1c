/** Certificates for tests. A module that compiles this needs {@code tls} and {@code client}. */
@NullMarked
package io.jangada.testing.tls;

import org.jspecify.annotations.NullMarked;
