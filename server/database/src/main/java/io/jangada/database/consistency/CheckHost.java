package io.jangada.database.consistency;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;

/**
 * The member in which a {@link ConsistencyChecker} runs. The thread that calls {@link
 * ConsistencyChecker#doWork} calls these methods.
 */
public interface CheckHost {
    /** The latest configuration in the member's log. */
    Members members();

    boolean isLeader();

    /** Whether the member has applied everything that was committed before it started. */
    boolean hasCaughtUp();

    long compactRevision();

    /** Proposes a command, without waiting. The proposal may be lost. */
    void propose(Bytes command);

    /**
     * Stores the alarm durably and apart from the store, for the next start.
     *
     * @param checkIndex the index of the check that has raised it; 0 to clear it
     */
    void saveAlarm(long checkIndex);

    /**
     * Starts to replace the store from the other members, which restarts the member. Returns false
     * if that is not possible yet; the checker then asks again.
     */
    boolean tryRebuild(CheckResult result);

    /**
     * Reports a verdict on this member's store, after {@link ConsistencyChecker#trust} shows it.
     */
    default void checked(CheckResult result) {}

    /**
     * Reports that the member serves although too few voters have reported a hash for the check at
     * its start.
     */
    default void startCheckSkipped() {}
}
