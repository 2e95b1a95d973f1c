/** Tests of the frontend's package {@code grpc} that need the server around it. */
@NullMarked
package io.jangada.server.grpc;

import org.jspecify.annotations.NullMarked;
