package io.jangada.node.internal.protocol;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.SortedSet;
import java.util.function.ToLongFunction;

/**
 * Checks that lease reads are safe. A follower withholds its vote for one election timeout after a
 * heartbeat, measured with its own setting. If any voter's timeout is shorter than this member's,
 * reads fall back to ReadIndex. Owned by the driver.
 */
public final class LeaseReadGuard {
    private static final System.Logger LOG = System.getLogger(LeaseReadGuard.class.getName());

    private final long ownTimeoutMillis;
    private final ToLongFunction<ServerId> peerTimeoutMillis;
    private @Nullable VoterTimeout lastTooShort;

    /** A voter and its election timeout. */
    private record VoterTimeout(ServerId voter, long millis) {}

    /**
     * The function returns a peer's election timeout in milliseconds, or 0 if the peer did not
     * report one.
     */
    public LeaseReadGuard(Settings core, ToLongFunction<ServerId> peerTimeoutMillis) {
        this.ownTimeoutMillis = Math.ceilDiv(core.electionTimeoutMin(), 1_000_000);
        this.peerTimeoutMillis = peerTimeoutMillis;
    }

    /**
     * Returns false while a voter has a shorter election timeout than this member, or reports none.
     * Logs each new cause once.
     */
    public boolean checkLeaseSafe(Members members) {
        VoterTimeout next = findTooShort(members);
        if (next != null && !next.equals(lastTooShort)) {
            warn(next);
        }
        lastTooShort = next;
        return next == null;
    }

    private @Nullable VoterTimeout findTooShort(Members members) {
        VoterTimeout shortest = null;
        for (SortedSet<ServerId> voters : List.of(members.voters(), members.outgoing())) {
            for (ServerId voter : voters) {
                long millis = peerTimeoutMillis.applyAsLong(voter);
                if (millis < (shortest == null ? ownTimeoutMillis : shortest.millis)) {
                    shortest = new VoterTimeout(voter, millis);
                }
            }
        }
        return shortest;
    }

    private void warn(VoterTimeout other) {
        String has =
                other.millis == 0
                        ? " does not report its election timeout (it may run an older version)"
                        : " has an election timeout of " + other.millis + " ms";
        LOG.log(
                Level.WARNING,
                "lease reads fall back to ReadIndex: member "
                        + other.voter
                        + has
                        + ", and this member has "
                        + ownTimeoutMillis
                        + " ms; give all members the same election timeout");
    }
}
