/**
 * Client sessions, with which a command is applied at most once however often it is retried (Raft
 * thesis §6.3).
 *
 * <p>A state machine turns sessions on by returning a {@link io.jangada.node.session.ResultCodec}
 * from {@link io.jangada.node.StateMachine#resultCodec}. A client calls {@link
 * io.jangada.node.Node#openSession}, takes a {@link io.jangada.node.session.RequestId} for each
 * command from a {@link io.jangada.node.session.RequestTracker}, and proposes the command with that
 * id, at any member, until the {@link io.jangada.node.SessionOutcome} is not a failure.
 */
@NullMarked
package io.jangada.node.session;

import org.jspecify.annotations.NullMarked;
