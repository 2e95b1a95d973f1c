package io.jangada.node;

import io.jangada.raft.Bytes;

/**
 * A {@link StateMachine} whose commands are objects. Implement it together with {@link
 * StreamingStateMachine} or {@link DurableStateMachine}.
 *
 * <p>The member that takes a proposal decodes it first, and rejects it if that fails. So the log
 * holds only commands that the codec reads, and a bad command stops no member.
 *
 * <p>Members whose codecs have different names refuse to connect. Declare a new kind of command
 * with {@link RaftCodec#withVersion}, so that it is rejected until the members can read it. A
 * member that still cannot read a <em>committed</em> command stops, because skipping it would make
 * its state differ.
 *
 * @param <C> the type of the commands, other than {@link Bytes}
 * @param <R> the result of a command, which is delivered to its proposer
 */
public interface TypedStateMachine<C, R> extends StateMachine<R> {
    /**
     * Returns the codec of the commands. Any thread may call this, for every command, so return a
     * constant. A state machine that wraps a typed one must be typed too.
     */
    RaftCodec<C> commandCodec();

    /** Applies one committed command, under the rules of {@link StateMachine#apply}. */
    R apply(long index, C command);

    /** Decodes the command and applies it. Do not override it. */
    @Override
    default R apply(long index, Bytes command) {
        C decoded;
        try {
            decoded = commandCodec().decode(command);
        } catch (IllegalArgumentException undecodable) {
            throw new IllegalStateException(
                    ("the committed command at index %d needs the codec of the member that proposed"
                                    + " it; start this member with a codec that reads it: %s")
                            .formatted(index, undecodable.getMessage()),
                    undecodable);
        }
        return apply(index, decoded);
    }
}
