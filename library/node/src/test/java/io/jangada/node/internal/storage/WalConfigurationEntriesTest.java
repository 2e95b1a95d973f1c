package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Tests configuration entries in the log, and how they decide the fate of a corrupt last batch. */
class WalConfigurationEntriesTest {
    private static final String SEGMENT = "segment-0000000000000001";

    /** The offset of the second batch after the initial MARK record. */
    private static final int LAST = 8192 + 2 * FileLayout.BLOCK;

    private static final Members ONE = members(ids(1), ids());
    private static final Members THREE = members(ids(1, 2, 3), ids());
    private static final Members LEARNING = members(ids(1), ids(2));

    private static SortedSet<ServerId> ids(long... ids) {
        TreeSet<ServerId> all = new TreeSet<>();
        for (long id : ids) {
            all.add(new ServerId(id));
        }
        return all;
    }

    /** The addresses exceed one sector, so that a corrupt entry need not look torn. */
    private static Members members(SortedSet<ServerId> voters, SortedSet<ServerId> learners) {
        Bytes addresses = Bytes.utf8("x".repeat(600));
        return new Members(voters, ids(), learners, ids(), addresses);
    }

    private final MemoryDisk disk = new MemoryDisk();

    private Map<Long, Members> recoveredConfigurations() {
        return WalHarness.recover(disk, false).log().configurations();
    }

    @Test
    void recoversEveryConfigurationEntry() {
        WalHarness harness = WalHarness.create(disk, false).drain();
        harness.append(1, 1, 1, 10).configure(2, 1, ONE).append(3, 1, 2, 10).configure(5, 2, THREE);
        harness.drain();
        disk.close();
        assertThat(recoveredConfigurations()).isEqualTo(Map.of(2L, ONE, 5L, THREE));
        disk.close();
        assertThat(recoveredConfigurations())
                .as("written again")
                .isEqualTo(Map.of(2L, ONE, 5L, THREE));
    }

    @Test
    void fetchesConfigurationPayload() {
        WalHarness.create(disk, false).drain().configure(1, 1, THREE).drain();
        disk.close();
        WalHarness harness = WalHarness.reopen(disk, false, new WalModel());
        List<Payload> found = new ArrayList<>();
        harness.wal.fetch(1, 1, Long.MAX_VALUE, (_, payloads) -> found.addAll(payloads));
        harness.drain();
        assertThat(found).containsExactly(Payload.of(THREE));
    }

    @Test
    void truncationRemovesConfiguration() {
        WalHarness harness = WalHarness.create(disk, false).drain();
        harness.configure(1, 1, ONE).configure(2, 1, THREE).drain().append(2, 2, 1, 10).drain();
        disk.close();
        assertThat(recoveredConfigurations()).isEqualTo(Map.of(1L, ONE));
    }

    @Test
    void resetRemovesEarlierConfigurations() {
        WalHarness harness = WalHarness.create(disk, false).drain();
        harness.configure(1, 1, THREE).drain().reset(7, 2).drain().configure(8, 2, ONE).drain();
        disk.close();
        assertThat(recoveredConfigurations()).isEqualTo(Map.of(8L, ONE));
    }

    /** Corrupts the last record so that recovery cannot tell whether it was acknowledged. */
    private RecoveryResult.Recovered recoverWithCorruptLastRecord(boolean startedAlone) {
        disk.close();
        disk.bytes(SEGMENT)[LAST + 515] ^= 1;
        return WalHarness.recover(disk, startedAlone);
    }

    /**
     * Corrupts a command that follows {@code members}; returns the first suspect index, or 0 if it
     * was truncated.
     */
    private long suspectFrom(Members members, boolean startedAlone) {
        WalHarness harness = WalHarness.create(disk, startedAlone).drain();
        harness.configure(1, 1, members).drain().append(2, 1, 1, 600).drain();
        RecoveryResult.Recovered found = recoverWithCorruptLastRecord(startedAlone);
        assertThat(found.log().last()).isBetween(1L, 2L);
        return found.log().last() == 1 ? 0 : found.suspectFrom();
    }

    @Test
    @DisplayName("R24: a member that started alone but has peers now keeps a corrupt last batch")
    void keepsSuspectEntryIfLogNamesPeers() {
        assertThat(suspectFrom(THREE, true)).isEqualTo(2);
    }

    @Test
    @DisplayName("R24: a member whose peers were all removed truncates a corrupt last batch")
    void truncatesIfLogNamesNoPeers() {
        assertThat(suspectFrom(ONE, false)).isZero();
    }

    @Test
    @DisplayName("R24: a sole voter with a learner truncates a corrupt command")
    void soleVoterWithLearnerTruncatesCorruptCommand() {
        assertThat(suspectFrom(LEARNING, true)).isZero();
    }

    @Test
    @DisplayName("R3: a corrupt configuration is kept, as it may have promoted the learner")
    void soleVoterWithLearnerKeepsCorruptConfiguration() {
        WalHarness harness = WalHarness.create(disk, true).drain();
        harness.configure(1, 1, LEARNING).drain().configure(2, 1, THREE).drain();
        RecoveryResult.Recovered found = recoverWithCorruptLastRecord(true);
        assertThat(found.log().last()).isEqualTo(2);
        assertThat(found.suspectFrom()).isEqualTo(2);
        assertThat(found.log().configurations()).isEqualTo(Map.of(1L, LEARNING));
    }
}
