/**
 * Wires the agents into a member. {@link Member} has no threads, so that the simulator can run it,
 * and its subclass {@link NodeRuntime} gives it threads.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.member;

import org.jspecify.annotations.NullMarked;
