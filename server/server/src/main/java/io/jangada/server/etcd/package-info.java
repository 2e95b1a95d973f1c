/**
 * The etcd v3 services over gRPC.
 *
 * <p>Start with {@link io.jangada.server.etcd.Services}, which assembles the services and their
 * checks. The services are in the sub-packages {@code kv}, {@code watch}, {@code lease}, {@code
 * lock}, {@code auth}, {@code session}, {@code cluster} and {@code maintenance}.
 *
 * <p>In {@link io.jangada.server.etcd.rpc}, {@code CallChecks} admits a call, a {@code Proposal} is
 * one of its writes, and {@code RequestExecutor} reads and responds. {@code RequestMapper} and
 * {@code ResponseMapper} convert between protobuf and the store's types.
 *
 * <p>In {@link io.jangada.server.etcd.state}, {@code Replica} is the services' access to the
 * replicated database, and {@code EtcdError} lists etcd's errors.
 *
 * <p>ARCHITECTURE.md follows a call from the socket to its response.
 */
@NullMarked
package io.jangada.server.etcd;

import org.jspecify.annotations.NullMarked;
