/**
 * Records the requests and responses of clients, and checks that they are linearizable (I16, I17).
 * Start at {@link io.jangada.sim.history.ClientHistory}. {@link
 * io.jangada.sim.history.RevisionOrderChecker} is a fast check by revision, and {@link
 * io.jangada.sim.history.Wgl} is a full search. Both are pure and single-threaded, with no clock
 * and no randomness.
 */
@NullMarked
package io.jangada.sim.history;

import org.jspecify.annotations.NullMarked;
