/** The messages of clients and administrators. */
@NullMarked
package io.jangada.embedded.internal.remote;

import org.jspecify.annotations.NullMarked;
