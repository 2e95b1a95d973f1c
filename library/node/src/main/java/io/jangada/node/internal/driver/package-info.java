/**
 * The loop of the Raft thread. {@code Driver} steps the protocol and routes its outputs to the
 * coordinators in the neighbouring packages. The other classes connect it to the storage, catch up
 * after a start, and publish the member's status and readiness.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.driver;

import org.jspecify.annotations.NullMarked;
