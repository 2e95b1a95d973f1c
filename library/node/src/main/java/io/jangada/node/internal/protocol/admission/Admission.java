package io.jangada.node.internal.protocol.admission;

import io.jangada.node.boot.LogPosition;
import io.jangada.raft.Message;

/**
 * What the peers have decided about this member's data directory.
 *
 * @param refused whether the directory waits for a re-admission
 * @param catchUp the entry that the log must hold before this member votes
 */
public record Admission(boolean refused, LogPosition catchUp, Founding founding) {
    public static final Admission ACCEPTED = new Admission(false, LogPosition.START, Founding.OPEN);

    /** What a directory may do while it is empty. */
    public enum Founding {
        OPEN,
        /** Another founder has data, so no member with an empty log may be elected. */
        JOIN_ONLY,
        /** A founder has yet to answer, or a peer objects. */
        SILENT;

        public boolean allows(Message message) {
            return this == OPEN || (this == JOIN_ONLY && !isFounding(message));
        }

        /** Whether the message asks to elect a member with an empty log. */
        private static boolean isFounding(Message message) {
            return (message instanceof Message.PreVote poll && poll.lastLogIndex() == 0)
                    || (message instanceof Message.RequestVote vote && vote.lastLogIndex() == 0);
        }
    }

    /** Whether the member exchanges no messages at all. */
    public boolean isSilent() {
        return refused || founding == Founding.SILENT;
    }
}
