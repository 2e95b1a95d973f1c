package io.jangada.node.internal.protocol;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * Checks that lease reads are safe. A follower withholds its vote for one election timeout after a
 * heartbeat, measured with its own setting. If any voter's timeout is shorter than this member's,
 * reads fall back to ReadIndex.
 */
final class LeaseReadGuard {
    private final long ownTimeoutMillis;

    /** Why the last check failed; empty if it passed. */
    private String lastCause = "";

    LeaseReadGuard(Settings core) {
        this.ownTimeoutMillis = Math.ceilDiv(core.electionTimeoutMin(), 1_000_000);
    }

    /**
     * Returns false while a voter has a shorter election timeout than this member, or reports none.
     * Warns of each new cause once.
     */
    boolean checkLeaseSafe(
            Members members, SortedMap<ServerId, Long> timeoutsMillis, Consumer<String> warn) {
        String cause = "";
        long shortest = ownTimeoutMillis;
        for (SortedSet<ServerId> voters : List.of(members.voters(), members.outgoing())) {
            for (ServerId voter : voters) {
                Long millis = timeoutsMillis.get(voter);
                if (millis != null && millis < shortest) {
                    shortest = millis;
                    cause = describe(voter, millis);
                }
            }
        }
        if (!cause.isEmpty() && !cause.equals(lastCause)) {
            warn.accept(
                    "lease reads fall back to ReadIndex: member "
                            + cause
                            + ", and this member has "
                            + ownTimeoutMillis
                            + " ms; give all members the same election timeout");
        }
        lastCause = cause;
        return cause.isEmpty();
    }

    private static String describe(ServerId voter, long millis) {
        return millis == 0
                ? voter + " does not report its election timeout"
                : voter + " has an election timeout of " + millis + " ms";
    }
}
