package io.jangada.node.internal.offline;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.disk.FindingCollector;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.RecoveryException;
import io.jangada.node.internal.driver.CommitHint;
import io.jangada.node.internal.recovery.RecoveryReader;
import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.HardState;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.SortedMap;

/**
 * Counts the last entries of a forced survivor that a later leader of its old cluster may have
 * replaced. Forcing commits them all the same.
 *
 * @param hint the survivor's {@link CommitHint} before it was forced, if it had one
 * @param vote its term and vote then, if they are known
 */
public record UnconfirmedTail(@Nullable LogPosition hint, @Nullable HardState vote) {

    /** Takes every entry that the state machine lacks for unconfirmed. */
    public static final UnconfirmedTail UNKNOWN = new UnconfirmedTail(null, null);

    /** Reads what forcing is about to overwrite. Recovery reports any damage. */
    public static UnconfirmedTail readBeforeForcing(Disk disk) {
        try {
            RecoveryReader reader = new RecoveryReader(disk, disk.list(), new FindingCollector());
            Identity identity = reader.readIdentity().content().identity();
            reader.readVote();
            return new UnconfirmedTail(new CommitHint(disk, identity).read(), reader.hardState());
        } catch (IOException | RecoveryException | MetadataBlock.NewerFormatException unusable) {
            return UNKNOWN;
        }
    }

    /**
     * @param forced the storage after it was forced
     * @param founders the configuration before any that the storage holds
     * @param machineIndex the last entry that the durable state machine has stored
     */
    public long count(RecoveryResult.Recovered forced, Members founders, long machineIndex) {
        Entries log = forced.log();
        Manifest snapshot = forced.snapshot();
        long committed =
                Math.max(machineIndex, snapshot == null ? log.first() - 1 : snapshot.index());
        if (hint != null
                && hint.index() >= log.first()
                && hint.index() <= log.last()
                && log.term(hint.index()) == hint.term()) {
            committed = Math.max(committed, hint.index());
        }
        if (committed >= log.last()) {
            return 0;
        }
        SortedMap<Long, Members> earlier = log.configurations().headMap(committed + 1);
        Members members =
                !earlier.isEmpty()
                        ? earlier.lastEntry().getValue()
                        : snapshot == null ? founders : Payload.members(snapshot.members());
        long configurations = log.configurations().tailMap(committed + 1).size();
        // Forcing has appended one configuration.
        return configurations == 1
                        && hasMajority(
                                members, forced.identity().memberId(), log.term(committed + 1))
                ? 0
                : log.last() - committed - configurations;
    }

    /**
     * Two voters elect no leader without this one. Of three, a follower and the leader that sent it
     * the entries are a majority, unless the leader lost power before its own fsync.
     */
    private boolean hasMajority(Members members, ServerId self, long firstTerm) {
        boolean isFollowerOfThatTerm =
                vote != null && vote.currentTerm() == firstTerm && !self.equals(vote.votedFor());
        return members.isVoter(self)
                && !members.isJoint()
                && members.voters().size() <= (isFollowerOfThatTerm ? 3 : 2);
    }
}
