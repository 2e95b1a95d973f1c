package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ClusterVersion;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Message;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An empty member passes a snapshot straight to its durable state machine. */
class SnapshotImportTest extends DurableClusterTestBase {
    private static final int CHUNK_BYTES = 1 << 20;

    private VirtualMember empty() {
        return world.get(3);
    }

    /** The leader compacts its log, and the other member keeps all of it. */
    @BeforeEach
    void leaveOneMemberEmpty() {
        world.partitioned.add(empty().id);
        empty().storage.imports = true;
        world.restart(empty());
        world.snapshots = SnapshotPolicy.DEFAULT;
        world.restart(world.follower());
        add(50);
        world.leader().storage.paddingBytes = CHUNK_BYTES;
        world.partitioned.clear();
    }

    @Test
    void onlyTheMachineWritesTheState() {
        world.leader().storage.paddingBytes = 10 * CHUNK_BYTES;
        long before = empty().disk.writtenBytes;

        awaitSum(empty(), 50);

        assertThat(empty().counter.indexes).isEmpty();
        assertThat(empty().disk.writtenBytes - before).isLessThan(CHUNK_BYTES);
        add(1);
        awaitSum(empty(), 51);
    }

    @Test
    void waitsForASlowMachineWithFewChunks() {
        world.leader().storage.paddingBytes = 10 * CHUNK_BYTES;
        empty().applying = false;
        world.run(3_000 * MS);
        assertThat(empty().member.stats().snapshotReceived()).isEqualTo(4 * CHUNK_BYTES);

        empty().applying = true;
        awaitSum(empty(), 50);
        assertThat(empty().machine.abortedImports).isZero();
    }

    private void stallAfterFirstChunk() {
        world.lost =
                message -> message instanceof Message.SnapshotChunk chunk && chunk.offset() > 0;
        world.until(() -> empty().machine.restoredVersion > 0);
    }

    /** Leaves both threads stalled after 0: all chunks, 1: the checkpoint, or 2: the commit. */
    private void stallAfterStep(int step) {
        empty().applying = false;
        world.until(() -> empty().member.stats().snapshotReceived() > CHUNK_BYTES);
        for (int done = 0; done <= step; done++) {
            empty().applying = done != 1;
            empty().servingSnapshots = done == 1;
            world.run(1_000 * MS);
        }
        empty().applying = false;
        empty().servingSnapshots = false;
    }

    private void resume() {
        empty().applying = true;
        empty().servingSnapshots = true;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void crashLeavesTheOldOrTheNewState(int step) {
        stallAfterStep(step);
        assertThat(files(empty(), "manifest-")).hasSize(step == 0 ? 0 : 1);
        assertThat(empty().member.status().lastLogIndex()).as("acknowledged").isZero();

        empty().storage.losePower();
        world.partitioned.add(empty().id);
        world.restart(empty());
        world.run(10 * MS);
        assertThat(empty().counter.sum).isEqualTo(step == 2 ? 50 : 0);
        assertThat(empty().member.status().lastApplied()).isEqualTo(step == 2 ? 52 : 0);

        world.partitioned.clear();
        add(1);
        awaitSum(empty(), 51);
    }

    private void electTheMemberWithTheWholeLog() {
        world.partitioned.add(world.leader().id);
        add(3);
    }

    @Test
    void entriesEndAnUnfinishedImport() {
        stallAfterFirstChunk();
        electTheMemberWithTheWholeLog();

        awaitSum(empty(), 53);
        assertThat(empty().machine.abortedImports).isOne();
        assertThat(empty().counter.indexes).hasSize(53);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void skipsTheEntriesThatACompleteImportContains(int step) {
        stallAfterStep(step);
        electTheMemberWithTheWholeLog();
        resume();

        awaitSum(empty(), 53);
        assertThat(empty().counter.indexes).hasSize(3);
        awaitSum(world.restart(empty()), 53);
    }

    /** A member that campaigns ignores a received snapshot, which its machine then has alone. */
    @Test
    void restoresANewerSnapshotOverAnImportThatTheCoreIgnored() {
        stallAfterStep(2);
        world.partitioned.add(empty().id);
        world.until(() -> world.leader().counter.openSnapshots == 0);
        resume();
        add(50);
        assertThat(empty().counter.sum).isEqualTo(50);
        assertThat(empty().member.status().lastLogIndex()).isZero();

        world.partitioned.clear();
        awaitSum(empty(), 100);
        assertThat(empty().counter.indexes).isEmpty();
        add(1);
        awaitSum(world.restart(empty()), 101);
    }

    @Test
    void refusesAChunkOfAnotherExport() {
        VirtualMember leader = world.leader();
        stallAfterFirstChunk();
        world.partitioned.add(empty().id);
        world.until(() -> leader.counter.openSnapshots == 0);
        world.lost =
                message ->
                        message instanceof Message.SnapshotChunk chunk
                                && chunk.sizes().count() == 0;
        world.partitioned.clear();

        awaitSum(empty(), 50);
        assertThat(empty().machine.abortedImports).isOne();
    }

    @Test
    void staysEmptyIfTheCheckpointDoesNotFit() {
        stallAfterStep(0);
        empty().disk.full = true;
        resume();
        world.until(() -> empty().machine.abortedImports == 1);
        assertThat(empty().counter.sum).isZero();

        empty().disk.full = false;
        awaitSum(empty(), 50);
    }

    @Test
    void downloadsAFileIfTheMachineCannotImportThatVersion() {
        empty().storage.importsFromVersion = ClusterVersion.LATEST + 1;
        long before = empty().disk.writtenBytes;

        awaitSum(empty(), 50);
        assertThat(empty().disk.writtenBytes - before).isGreaterThan(CHUNK_BYTES);
    }

    @Test
    void stopsIfTheCommitIsNotDurable() {
        empty().storage.flushStalled = true;

        world.until(() -> !empty().fatal.isEmpty());
        assertThat(empty().fatal.getFirst()).contains("did not make the imported snapshot durable");
        assertThat(empty().member.status().lastLogIndex()).isZero();
    }

    /** This machine breaks the contract of {@code canImport}: it opens an unflushed import. */
    @Test
    void keepsItsLogAndDownloadsAgainIfAPowerCutUndoesAnImport() {
        empty().storage.flushStalled = true;
        world.until(() -> empty().storage.written.sum() == 50);
        world.restart(empty());
        add(1);
        awaitSum(empty(), 51);
        world.run(100 * MS);
        long acknowledged = empty().member.status().durableIndex();

        empty().storage.losePower();
        empty().storage.flushStalled = false;
        world.restart(empty());

        assertThat(empty().counter.sum).isZero();
        assertThat(empty().member.status().lastLogIndex()).isEqualTo(acknowledged);
        world.run(5 * MS);
        world.leader().member.receiver().lost(empty().id);
        awaitSum(empty(), 51);
    }
}
