/**
 * A Raft member for applications: storage, network and TLS behind one builder.
 *
 * <p>Implement {@link io.jangada.node.StreamingStateMachine}, and start a {@link
 * io.jangada.embedded.RaftNode} with it in each process. Any member takes commands, whose {@link
 * io.jangada.embedded.RaftOutcome} is applied, rejected or unknown, and linearizable reads. A
 * {@link io.jangada.embedded.RaftSession} retries commands and applies each exactly once, and a
 * {@link io.jangada.embedded.RaftListener} learns of changes of leadership and membership.
 *
 * <p>{@code docs/develop/library.md} is the guide.
 */
@NullMarked
package io.jangada.embedded;

import org.jspecify.annotations.NullMarked;
