/**
 * Runs a Raft member inside an application: implement {@link StateMachine}, start a {@link Node} on
 * each member, and call {@link Node#propose} and {@link Node#read}.
 *
 * <p>{@link Config} holds a member's settings. {@link Transport} connects the members, and {@link
 * LocalNetwork} does so within one JVM. {@link Stop} handles fatal errors. {@link Clock} and {@link
 * io.jangada.node.storage.Disk} can be replaced, and {@link Member} is a member without threads,
 * for simulation.
 *
 * <p>A snapshot's content is an {@link Image}, which a {@link Loader} restores. Each member keeps
 * its latest Raft inputs in a flight recorder file, which {@link Recording} reads and {@link
 * Replay} replays.
 *
 * <p>{@link io.jangada.node.storage} holds the write-ahead log and the snapshot files. The packages
 * below {@code io.jangada.node.internal} are not part of the API; {@code node/DESIGN.md} lists
 * them.
 */
@NullMarked
package io.jangada.node;

import org.jspecify.annotations.NullMarked;
