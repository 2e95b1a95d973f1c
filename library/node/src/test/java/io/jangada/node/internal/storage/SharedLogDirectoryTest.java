package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.storage.MemoryDisk.SectorState;
import io.jangada.node.storage.Disk;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalRecoveryChecker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * A failed fsync of the shared log's directory leaves other names on the disk than the next process
 * sees, until the power fails (R15).
 */
class SharedLogDirectoryTest {
    private static final int CAPACITY_BYTES = 40 << 10;
    private static final String SPILL_FILE = "spill-0000000000000000";

    /** Each combination of so many fsyncs fails. */
    private static final int FSYNCS = 8;

    private final Random random = new Random(1);
    private SharedLogHost host = new SharedLogHost();

    /** One bit for each of the next fsyncs, which is set if it fails. */
    private int failures;

    @Test
    void keepsTheWritesInASpillFileAndThoseAfterIt() throws IOException {
        for (int pattern = 0; pattern < 1 << FSYNCS; pattern++) {
            WalHarness wal = writeWithoutCheckpoint();
            failures = pattern;

            restartUntil(() -> {
                host.files(0).failing = label -> label.startsWith("write vote");
                host.open();
            });
            assertSurvivesPowerFailure(wal, pattern);

            restartAndWrite(wal);
            assertSurvivesPowerFailure(wal, pattern);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {32 << 10, 128 << 10})
    void keepsTheWritesInAResizedRing(int capacityBytes) throws IOException {
        for (int pattern = 0; pattern < 1 << FSYNCS; pattern++) {
            WalHarness wal = writeWithoutCheckpoint();
            host.capacityBytes = capacityBytes;
            failures = pattern;

            restartAndWrite(wal);
            assertSurvivesPowerFailure(wal, pattern);
        }
    }

    @Test
    void aSpillFileThatCannotBeDeletedStopsOnlyItsReplica() throws IOException {
        WalHarness wal = writeWithoutCheckpoint();
        host.files(0).failing = label -> label.startsWith("write vote");
        wal.wal.disk().close();
        host.files(0).failing = _ -> false;
        host.logDisk.full = "directory"::equals;

        assertThatThrownBy(() -> host.attach(0))
                .hasMessageContaining(SPILL_FILE + " cannot be deleted: no space left")
                .hasCauseInstanceOf(Disk.NoSpace.class);
        assertThat(host.log().failure()).isNull();

        host.logDisk.full = _ -> false;
        write(wal);
        assertThat(host.logDisk.list()).containsExactly("checkpoint", "redo");
        assertSurvivesPowerFailure(wal, 0);
    }

    @Test
    void startsOnAFullDiskWithASpillFileWhoseRecordsAreStillInTheLog() throws IOException {
        spillWithoutCheckpoint();
        host.logDisk.full = label -> label.startsWith("create");

        assertThat(host.open().log().warnings()).isEmpty();
    }

    @Test
    void keepsASpillFileThatACrashHasLeftRenamed() throws IOException {
        spillWithoutCheckpoint();
        byte[] spilled = host.logDisk.bytes(SPILL_FILE);
        host.logDisk.failing = label -> label.endsWith(".renamed");
        assertThatThrownBy(host::open).hasMessageContaining("injected into rename");

        host = host.afterPowerFailure(_ -> SectorState.NEW).open();

        assertThat(host.afterPowerFailure().logDisk.bytes(SPILL_FILE)).isEqualTo(spilled);
    }

    private void spillWithoutCheckpoint() throws IOException {
        writeWithoutCheckpoint();
        host = host.afterKill();
        host.files(0).failing = label -> label.startsWith("write vote");
        host.logDisk.failing = "write checkpoint"::equals;
        assertThatThrownBy(host::open).hasMessageContaining("write checkpoint");
        host = host.afterKill();
        assertThat(host.logDisk.list()).contains(SPILL_FILE);
    }

    private WalHarness writeWithoutCheckpoint() throws IOException {
        host = new SharedLogHost();
        host.capacityBytes = CAPACITY_BYTES;
        WalHarness wal = host.open().addWal().vote(1, 10).append(1, 1, 3, 900);
        host.run();
        return wal;
    }

    private void restartAndWrite(WalHarness earlier) {
        restartUntil(() -> {
            host.open();
            write(earlier);
        });
    }

    private void write(WalHarness earlier) throws IOException {
        host.wals.clear();
        host.wals.add(WalHarness.reopen(host.attach(0), false, earlier.model));
        host.wals.getFirst().vote(2, 11).append(4, 2, 1, 10);
        host.run();
        assertThat(earlier.model.persisted).isEqualTo(earlier.model.states.size() - 1);
    }

    private interface Start {
        void run() throws IOException;
    }

    private void restartUntil(Start start) {
        for (int attempt = 0; attempt <= FSYNCS; attempt++) {
            host = host.afterKill();
            host.logDisk.full = label -> label.equals("directory") && nextFails();
            try {
                start.run();
                return;
            } catch (IOException refused) {
                assertThat(refused).hasMessageContaining("no space left");
            }
        }
        throw new AssertionError("the host does not start on a disk with room");
    }

    private boolean nextFails() {
        boolean fails = (failures & 1) != 0;
        failures >>= 1;
        return fails;
    }

    private void assertSurvivesPowerFailure(WalHarness wal, int pattern) throws IOException {
        List<MemoryDisk.CrashOutcome> outcomes =
                List.of(
                        _ -> SectorState.OLD,
                        _ -> SectorState.NEW,
                        MemoryDisk.CrashOutcome.of(_ -> random.nextBoolean()));
        for (MemoryDisk.CrashOutcome outcome : outcomes) {
            SharedLogHost restarted = host.afterPowerFailure(outcome).open();
            restarted.attach(0).close();
            assertThat(WalRecoveryChecker.check(restarted.files(0), false, wal.model))
                    .as("failed fsyncs %s", Integer.toBinaryString(pattern))
                    .isEqualTo(new WalRecoveryChecker.Finding(true, false, null));
        }
    }
}
