package io.jangada.database;

import static io.jangada.database.RandomLog.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** Tests {@link DurableDatabase#startOnDisk}. */
final class NewStoreTest {
    private final RandomLog foundedAtVersion2 = new RandomLog(1, 1);
    private final RandomLog heldUntilIndex10 = new RandomLog(1, 10);
    private final List<String> conversions = new ArrayList<>();
    private final ObservedDirectory directory = new ObservedDirectory();
    private long usableBytes = Long.MAX_VALUE;
    private DurableDatabase database = start();

    private DurableDatabase start() {
        ConversionListener listener =
                new ConversionListener() {
                    @Override
                    public void postponed(long neededBytes, long usable) {
                        conversions.add("postponed");
                    }

                    @Override
                    public void finished(long index, long storeBytes) {
                        conversions.add("finished");
                    }
                };
        DurableDatabase started =
                new DurableDatabase(directory, 1 << 16, () -> usableBytes, listener);
        if (started.open().equals(Position.NONE)) {
            started.startOnDisk();
        }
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
    void storeBeginsInTheEngineThatWasCreatedBeforeTheVersionRose() {
        database.setRecord("owner", Bytes.utf8("me"));
        maintain();
        assertThat(directory.openCount()).isOne();
        assertThat(database.isDurable()).isFalse();

        foundedAtVersion2.apply(database, 50);

        assertThat(directory.engines).containsExactly(database.store().engine());
        assertThat(conversions).isEmpty();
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
        assertThat(database.isDurable()).isFalse();

        database.clusterVersionRaised(2);
        restart();
        assertThat(database.isDurable()).isFalse();

        directory.failActivation = true;
        assertThatThrownBy(() -> foundedAtVersion2.apply(database, 5))
                .hasMessageContaining("before the activation");
        restart();
        assertThat(database.isDurable()).isFalse();

        foundedAtVersion2.apply(database, 5);
        restart();
        assertHasState(foundedAtVersion2, 5);
        assertThat(conversions).isEmpty();
    }

    @Test
    void commandAtVersion1DeletesTheEngineAndTheStoreIsConvertedLater() {
        maintain();

        heldUntilIndex10.apply(database, 9);
        maintain();

        assertThat(directory.openCount()).isZero();
        assertThat(database.store().isOnDisk()).isFalse();
        heldUntilIndex10.apply(database, 20);
        restart();
        assertHasState(heldUntilIndex10, 20);
        assertThat(conversions).containsExactly("finished");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void snapshotDeletesTheEngine(int clusterVersion) {
        maintain();
        Bytes snapshot = heldUntilIndex10.stateAt(9);

        Loader restorer = database.restorer(clusterVersion);
        assertThat(directory.openCount()).isZero();
        restorer.take(snapshot);
        restorer.end();
        database.commit(new Position(9, RandomLog.TERM));
        heldUntilIndex10.apply(database, 20);

        assertHasState(heldUntilIndex10, 20);
        assertThat(directory.openCount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeBeginsOnTheHeapIfTheDiskIsFullWhenTheVersionRises(boolean hadRoomAtFirst) {
        usableBytes = hadRoomAtFirst ? Long.MAX_VALUE : 0;
        maintain();
        usableBytes = 0;

        foundedAtVersion2.apply(database, 20);

        assertThat(directory.openCount()).isZero();
        assertThat(conversions).containsExactly("postponed");
        assertHasState(foundedAtVersion2, 20);
    }

    @Test
    void databaseWithAStateCannotStartOnDisk() {
        heldUntilIndex10.apply(database, 1);
        assertThatIllegalStateException().isThrownBy(database::startOnDisk);

        heldUntilIndex10.apply(database, 10);
        restart();
        assertThatIllegalStateException().isThrownBy(database::startOnDisk);
    }
}
