package io.jangada.raft.internal;

import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * A server's current role, together with the state that exists only in that role. A change of role
 * discards that state.
 */
sealed interface RoleState {
    Standing role();

    /** The leader of the current term, or null if it is unknown. */
    default @Nullable ServerId leader() {
        return null;
    }

    void encode(CodecWriter to);

    /**
     * The role in which every server starts, and to which it returns when it sees a higher term.
     */
    final class Follower implements RoleState {
        private final @Nullable ServerId leader;

        /**
         * The highest index at which the log is known to match this leader's; 0 until a message has
         * verified one. It never decreases.
         */
        long matchIndex;

        /** The highest index that has been acknowledged to this leader in an AppendAccepted. */
        long ackedIndex;

        /** The reads that are waiting for a read index from the leader. */
        final FollowerReads reads = new FollowerReads();

        Follower(@Nullable ServerId leader) {
            this.leader = leader;
        }

        @Override
        public Standing role() {
            return Standing.FOLLOWER;
        }

        @Override
        public @Nullable ServerId leader() {
            return leader;
        }

        @Override
        public void encode(CodecWriter to) {
            to.writeByte(0);
            to.writeOptionalServerId(leader);
            to.writeVarint(matchIndex);
            to.writeVarint(ackedIndex);
            reads.encode(to);
        }

        private static Follower decode(CodecReader from) throws Malformed {
            Follower follower = new Follower(from.readOptionalServerId());
            follower.matchIndex = from.readNonNegative();
            follower.ackedIndex = from.readNonNegative();
            follower.reads.decode(from);
            return follower;
        }
    }

    /** The role of a server that is collecting votes or pre-votes (Raft thesis §9.6). */
    final class Candidate implements RoleState {
        /** Whether this is the pre-vote phase, in which the term has not been incremented. */
        final boolean preVote;

        /**
         * Whether the leader requested this election, in which case leader stickiness does not
         * apply.
         */
        final boolean transfer;

        /**
         * Whether each server, by position, has granted its vote. A duplicate response therefore
         * counts once.
         */
        final boolean[] granted;

        Candidate(boolean preVote, boolean transfer, int servers) {
            this.preVote = preVote;
            this.transfer = transfer;
            granted = new boolean[servers];
        }

        @Override
        public Standing role() {
            return preVote ? Standing.PRE_CANDIDATE : Standing.CANDIDATE;
        }

        @Override
        public void encode(CodecWriter to) {
            to.writeByte(1);
            to.writeBoolean(preVote);
            to.writeBoolean(transfer);
            for (boolean each : granted) {
                to.writeBoolean(each);
            }
        }

        private static Candidate decode(CodecReader from, int servers) throws Malformed {
            Candidate candidate = new Candidate(from.readBoolean(), from.readBoolean(), servers);
            for (int i = 0; i < servers; i++) {
                candidate.granted[i] = from.readBoolean();
            }
            return candidate;
        }
    }

    /** The role of the elected leader. Each term has at most one (Raft paper §5.2). */
    final class Leader implements RoleState {
        private final ServerId self;

        /**
         * The progress of each server, by position. The slot at the leader's own position is
         * unused.
         */
        FollowerProgress[] peers;

        /** The reads that are waiting for a quorum to confirm this server's leadership. */
        final ReadIndexQueue reads = new ReadIndexQueue();

        /** The total payload size of the entries after commitIndex. */
        long uncommittedBytes;

        /** The membership change whose caller is waiting for the result, if any. */
        @Nullable PendingChange pendingChange;

        /** A membership change whose ticket is answered once {@code target} is committed. */
        record PendingChange(long ticket, Members target) {}

        Leader(ServerId self, Settings settings, int servers, long nextIndex) {
            this.self = self;
            peers = new FollowerProgress[servers];
            Arrays.setAll(peers, position -> new FollowerProgress(settings, nextIndex));
        }

        /**
         * Moves each server's progress to its position in a new configuration, and ends the lease.
         * The array holds each server's previous position, or -1 for a new server.
         */
        void reconfigure(int[] previousPositions, Settings settings, long nextIndex) {
            reads.endLease();
            FollowerProgress[] before = peers;
            peers = new FollowerProgress[previousPositions.length];
            Arrays.setAll(
                    peers,
                    i ->
                            previousPositions[i] < 0
                                    ? new FollowerProgress(settings, nextIndex)
                                    : before[previousPositions[i]]);
        }

        @Override
        public Standing role() {
            return Standing.LEADER;
        }

        @Override
        public ServerId leader() {
            return self;
        }

        @Override
        public void encode(CodecWriter to) {
            to.writeByte(2);
            for (FollowerProgress peer : peers) {
                peer.encode(to);
            }
            reads.encode(to);
            to.writeVarint(uncommittedBytes);
            to.writeBoolean(pendingChange != null);
            if (pendingChange != null) {
                to.writeVarint(pendingChange.ticket());
                to.writeMembers(pendingChange.target());
            }
        }

        private static Leader decode(
                CodecReader from, ServerId self, Settings settings, int servers) throws Malformed {
            Leader leader = new Leader(self, settings, servers, 1);
            for (int i = 0; i < servers; i++) {
                leader.peers[i] = FollowerProgress.decode(from, settings);
            }
            leader.reads.decode(from);
            leader.uncommittedBytes = from.readNonNegative();
            leader.pendingChange =
                    from.readBoolean()
                            ? new PendingChange(from.readVarint(), from.readMembers())
                            : null;
            return leader;
        }
    }

    static RoleState decode(CodecReader from, ServerId self, Settings settings, int servers)
            throws Malformed {
        int kind = from.readByte();
        return switch (kind) {
            case 0 -> Follower.decode(from);
            case 1 -> Candidate.decode(from, servers);
            case 2 -> Leader.decode(from, self, settings, servers);
            default -> throw new Malformed("unknown role " + kind);
        };
    }
}
