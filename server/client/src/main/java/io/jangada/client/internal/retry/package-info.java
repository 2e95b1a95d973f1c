/**
 * The client's retry and failover policy, independent of the transport.
 *
 * <p>Nothing here uses gRPC, reads a clock, draws a random number or starts a thread, so the same
 * classes run in the client and in a simulator. {@link Failure} classifies a failed attempt, {@link
 * Retry} turns it into a {@link Decision}, and {@link Endpoints} selects the server for the next
 * attempt.
 *
 * <p>An idempotent call is retried whenever the server was unavailable. Any other call is retried
 * only if it certainly had no effect; otherwise the caller is told that its outcome is unknown.
 *
 * <p>A write in a client session is applied once however often it is sent, so it is retried like an
 * idempotent call. {@link SessionPool} holds a client's sessions and their sequence numbers, and
 * {@link SessionWrite} makes the decisions for one write.
 */
@NullMarked
package io.jangada.client.internal.retry;

import org.jspecify.annotations.NullMarked;
