package io.jangada.node;

import io.jangada.raft.Bytes;

/**
 * A {@link StateMachine} whose commands are objects. Implement it together with {@link
 * StreamingStateMachine} or {@link DurableStateMachine}.
 *
 * <p>The member that takes a proposal decodes it first, and rejects it if that fails. So the log
 * holds only commands that the codec reads, and a bad command stops no member.
 *
 * <p>The codec is a part of the state machine, and must be the same on all members. A member whose
 * codec cannot read a <em>committed</em> command stops, because the others have applied it, and
 * skipping it would make their states differ. So upgrade every member before you propose a new kind
 * of command.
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
