/**
 * gRPC over the server's HTTP/2 exchanges. It uses grpc-java's descriptors and statuses, and none
 * of its server.
 *
 * <p>Read {@link io.jangada.frontend.grpc.GrpcHandler} (which calls are accepted), then {@code
 * GrpcCall} with its {@code GrpcRequestReader}.
 */
@NullMarked
package io.jangada.frontend.grpc;

import org.jspecify.annotations.NullMarked;
