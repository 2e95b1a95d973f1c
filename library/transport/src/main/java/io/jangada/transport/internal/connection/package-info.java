/** The streams to and from each peer. */
@NullMarked
package io.jangada.transport.internal.connection;

import org.jspecify.annotations.NullMarked;
