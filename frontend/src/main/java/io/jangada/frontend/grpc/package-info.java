/**
 * gRPC over the server's HTTP/2 exchanges. Services and interceptors are written against
 * grpc-java's API, and this package is their transport.
 *
 * <p>Read {@link io.jangada.frontend.grpc.GrpcHandler} (which calls are accepted), then {@code
 * GrpcCall} with its {@code GrpcRequestReader} and {@code GrpcResponseWriter}.
 */
@NullMarked
package io.jangada.frontend.grpc;

import org.jspecify.annotations.NullMarked;
