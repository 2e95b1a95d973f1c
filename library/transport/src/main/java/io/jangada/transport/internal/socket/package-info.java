/** The stream port on which the transport runs, and its adapter for grpc-java. */
@NullMarked
package io.jangada.transport.internal.socket;

import org.jspecify.annotations.NullMarked;
