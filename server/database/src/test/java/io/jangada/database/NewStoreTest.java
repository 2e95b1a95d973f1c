package io.jangada.database;

import static io.jangada.database.RandomLog.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.util.Random;

/** A database that starts without a store: a new one, or one whose log is of cluster version 1. */
final class NewStoreTest {
    private static final int RAISE = 60;

    private final RandomLog foundedAtVersion2 = new RandomLog(1, 1);
    private final RandomLog heldAtVersion1 = new RandomLog(1, RAISE);
    private ObservedDirectory directory = new ObservedDirectory();
    private DurableDatabase database = start();

    private DurableDatabase start() {
        DurableDatabase started = new DurableDatabase(directory, 1 << 16);
        Position _ = started.open();
        return started;
    }

    private void restart() {
        directory.memory.crash(0);
        database = start();
    }

    private void maintain() {
        boolean _ = database.maintain();
    }

    private void assertHasState(RandomLog log, long index) {
        assertThat(database.position().index()).isEqualTo(index);
        assertThat(bytes(database.snapshot())).isEqualTo(log.stateAt(index));
    }

    @Test
    void storeBeginsInTheEngineThatWasCreatedBeforeTheFirstCommand() {
        database.setRecord("owner", Bytes.utf8("me"));
        maintain();
        assertThat(directory.openCount()).isOne();
        assertThat(database.hasStoredState()).isFalse();

        foundedAtVersion2.apply(database, 50);
        assertThat(directory.engines).containsExactly(database.store().engine());
        assertThat(database.durableIndex()).isEqualTo(50);

        restart();
        assertHasState(foundedAtVersion2, 50);
        assertThat(database.records()).containsEntry("owner", Bytes.utf8("me"));
        assertThat(database.savedResult(50)).isEqualTo(RandomLog.result(50));
    }

    @Test
    void crashAtAnyStepBeforeTheActivationLeavesNoEngine() {
        maintain();
        restart();
        assertThat(database.position()).isEqualTo(Position.NONE);

        database.clusterVersionRaised(2);
        restart();
        assertThat(database.position()).isEqualTo(Position.NONE);

        directory.failActivation = true;
        assertThatThrownBy(() -> foundedAtVersion2.apply(database, 5))
                .hasMessageContaining("before the activation");
        restart();
        assertThat(database.position()).isEqualTo(Position.NONE);

        foundedAtVersion2.apply(database, 5);
        restart();
        assertHasState(foundedAtVersion2, 5);
    }

    @Test
    void replayOfClusterVersion1SurvivesACrashAfterAnyEntry() {
        Random random = new Random(3);
        for (int last = 1; last < RAISE + 10; last++) {
            directory = new ObservedDirectory();
            database = start();
            for (int index = 1; index <= last; index++) {
                heldAtVersion1.apply(database, index);
                maintain();
            }
            long durable = database.durableIndex();
            directory.memory.crash(random.nextInt(directory.memory.unflushedBatches() + 1));
            database = start();
            assertThat(database.position().index()).isGreaterThanOrEqualTo(durable);
            assertHasState(heldAtVersion1, database.position().index());

            heldAtVersion1.apply(database, RAISE + 20);
            assertHasState(heldAtVersion1, RAISE + 20);
        }
    }

    @Test
    void followerAtClusterVersion1GetsTheSnapshotThatEveryReleaseReads() {
        heldAtVersion1.apply(database, RAISE - 1);
        assertThat(bytes(database.snapshotForFollower()))
                .isEqualTo(heldAtVersion1.stateAt(RAISE - 1));
    }

    @Test
    void snapshotReplacesTheEngineThatWasCreatedMeanwhile() {
        maintain();
        Loader restorer = database.restorer(1);
        restorer.take(heldAtVersion1.stateAt(9));
        restorer.end();
        database.commit(new Position(9, RandomLog.TERM));
        heldAtVersion1.apply(database, RAISE + 20);

        assertHasState(heldAtVersion1, RAISE + 20);
        assertThat(directory.openCount()).isOne();
    }
}
