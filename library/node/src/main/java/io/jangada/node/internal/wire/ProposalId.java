package io.jangada.node.internal.wire;

import io.jangada.raft.ServerId;

/**
 * The unique id of a proposal: the proposing member, its boot (one start of that member), and a
 * sequence number. The boot is chosen at random at each start of the member, and the sequence
 * counts that boot's proposals from 1.
 *
 * @param session true if the command is a {@link SessionCommand}
 */
public record ProposalId(ServerId member, long boot, long sequence, boolean session) {
    /** What the id adds to the size of a command in the log. */
    public static final int BYTES = 24;

    /** Creates the id of a command outside any session. */
    public ProposalId(ServerId member, long boot, long sequence) {
        this(member, boot, sequence, false);
    }
}
