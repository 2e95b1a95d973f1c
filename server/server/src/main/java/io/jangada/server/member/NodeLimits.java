package io.jangada.server.member;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.RaftShare;
import io.jangada.node.Config;
import io.jangada.raft.Settings;
import io.jangada.transport.TransportLimits;

/** Fits the queues of the node and its transport into the {@link RaftShare}. */
final class NodeLimits {
    /**
     * The senders' windows bound the received frames, and dropping one costs a timeout. The limit
     * therefore has room for the window of a leader with a larger budget, or that of a download.
     */
    private static final long RECEIVED_BYTES_MIN = 6 << 20;

    /** Pending commands are charged to the account, which admits less than this part of itself. */
    private static final int ACCOUNT_BYTES_PER_PENDING_BYTE = 4;

    private NodeLimits() {}

    /** Call {@link Config#withCommandBytesMax} afterwards, which makes room for two commands. */
    static Config fit(Config defaults, MemoryBudget budget, int members) {
        RaftShare share = budget.raftShare();
        return new Config(
                defaults.self(),
                defaults.members(),
                defaults.group(),
                fit(defaults.core(), budget, members),
                defaults.proposalsMax(),
                budget.accountBytes() / ACCOUNT_BYTES_PER_PENDING_BYTE,
                defaults.readsMax(),
                defaults.commandBytesMax(),
                defaults.framesMax(),
                Math.clamp(share.unwrittenBytes(), RECEIVED_BYTES_MIN, defaults.frameBytesMax()),
                Math.min(defaults.applyBytesMax(), share.unappliedBytes()),
                defaults.applyLagMax(),
                defaults.requestTimeout(),
                defaults.blackBoxBytes(),
                defaults.snapshots(),
                defaults.priority());
    }

    /** Uncommitted entries take no memory once they are on disk. */
    private static Settings fit(Settings defaults, MemoryBudget budget, int members) {
        return new Settings(
                defaults.electionTimeoutMin(),
                defaults.heartbeat(),
                defaults.appendBytesMax(),
                defaults.appendEntriesMax(),
                defaults.windowMessagesMax(),
                Math.min(defaults.windowBytesMax(), budget.raftShare().windowBytes(members)),
                Math.max(defaults.uncommittedBytesMax(), budget.accountBytes() / 2),
                defaults.readsMax(),
                defaults.heldMessagesMax());
    }

    static TransportLimits fit(TransportLimits defaults, MemoryBudget budget) {
        return defaults.withBufferBytes(
                (int) Math.min(defaults.bufferBytesMax(), budget.raftShare().sendQueueBytes()));
    }
}
