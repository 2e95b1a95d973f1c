/**
 * Runs a Raft member inside an application: implement {@link StateMachine}, start a {@link Node} on
 * each member, and call {@link Node#propose} and {@link Node#read}.
 *
 * <p>{@link Config} holds a member's settings. {@link Transport} connects the members, and {@link
 * LocalNetwork} does so within one JVM. {@link Stop} handles fatal errors. A snapshot's content is
 * an {@link Image}, which a {@link Loader} restores.
 *
 * <p>The packages below {@code io.jangada.node.internal} are not part of the API; {@code
 * node/DESIGN.md} lists them.
 */
@NullMarked
package io.jangada.node;

import org.jspecify.annotations.NullMarked;
