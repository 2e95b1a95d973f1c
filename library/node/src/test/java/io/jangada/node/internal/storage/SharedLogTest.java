package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.SparseDisk;
import io.jangada.node.internal.sharedlog.SharedLog;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Limits;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;
import io.jangada.testing.wal.WalRecoveryChecker;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

class SharedLogTest {
    private static final String FILE = "data";
    private static final int FILE_BYTES = 20 << 10;

    private SharedLogHost host = new SharedLogHost();
    private final List<String> results = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        host.open();
    }

    @Test
    void oneFsyncCoversAllGroupsAndTouchesNoFileOfTheirs() throws IOException {
        for (int key = 0; key < 20; key++) {
            submit(attach(key), 0, Arrays.copyOf(filled(100, 7), 4096));
            host.files(key).labels.clear();
        }
        host.logDisk.labels.clear();
        host.doWork("append");

        assertThat(results).hasSize(20).containsOnly("ok");
        assertThat(host.logDisk.labels)
                .containsExactly("write redo", "write redo", "submit redo at 0");
        assertThat(host.replicas.values()).allMatch(files -> files.labels.isEmpty());
    }

    @Test
    void idleLogCopiesAdjacentWritesWithOneCall() throws IOException {
        Disk disk = attach(0);
        host.run();
        for (int at : new int[] {0, 8192, 512, 8704}) {
            submit(disk, at, filled(512, 7));
        }
        host.run();
        host.files(0).labels.clear();
        host.runAfterSeconds(2);

        assertThat(host.files(0).labels).containsExactly("write data", "write data", "force data");
        assertThat(SharedLog.hasUnreplayedWrites(host.logDisk, 0)).isFalse();
    }

    @Test
    void readsAndReplaysSeeOverlappingWritesInOrder() throws IOException {
        Disk disk = attach(0);
        Random random = new Random(1);
        byte[] expected = new byte[FILE_BYTES];
        for (int i = 0; i < 200; i++) {
            int length = random.nextInt(i % 5 == 0 ? 6 : 9000);
            byte[] bytes = Arrays.copyOf(filled(random.nextInt(6000), i), length);
            int at = random.nextInt(FILE_BYTES - length);
            System.arraycopy(bytes, 0, expected, at, length);
            submit(disk, at, bytes);
            host.run();
            ByteBuffer read = ByteBuffer.allocate(FILE_BYTES);
            switch (random.nextInt(6)) {
                case 0 -> disk.read(FILE, 0, read);
                case 1 -> disk.readUncached(FILE, 0, read);
                case 2 -> disk.submit(new Disk.Operation.Read(FILE, 0, read), _ -> {});
                default -> read.put(replayed(0));
            }
            assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(expected));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "write",
                "create",
                "truncate",
                "delete",
                "rename from",
                "rename to",
                "close"
            })
    void replayNeverUndoesALaterOperation(String operation) throws IOException {
        Disk disk = attach(0);
        MemoryDisk files = host.files(0);
        files.create("other", FILE_BYTES);
        submit(disk, 0, filled(8, 7));
        host.run();
        switch (operation) {
            case "write" -> disk.write(FILE, 0, ByteBuffer.allocate(8));
            case "create" -> disk.create(FILE, FILE_BYTES);
            case "truncate" -> disk.truncate(FILE, 0);
            case "delete" -> disk.delete(FILE);
            case "rename from" -> disk.rename(FILE, "other");
            case "rename to" -> disk.rename("other", FILE);
            default -> disk.close();
        }
        createFile(files);

        assertThat(replayed(0)).containsOnly(0);
    }

    @Test
    void closeDropsWritesThatAreQueuedOrInFlight() throws IOException {
        Disk queued = attach(0);
        Disk inFlight = attach(1);
        submit(queued, 0, filled(8, 7));
        submit(inFlight, 0, filled(8, 7));
        queued.close();
        host.logDisk.failing =
                _ -> {
                    try {
                        inFlight.close();
                        return false;
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                };
        host.run();

        assertThat(results).isEmpty();
        assertThat(replayed(0)).containsOnly(0);
        assertThat(replayed(1)).containsOnly(0);
    }

    @Test
    void takesACheckpointWhenTheFencesRunOut() throws IOException {
        List<Disk> disks = new ArrayList<>();
        for (int key = 0; key < 260; key++) {
            disks.add(attach(key));
            submit(disks.getLast(), 0, filled(1, 7));
        }
        host.doWork("append");
        for (Disk disk : disks) {
            disk.close();
        }
        assertThat(SharedLog.hasUnreplayedWrites(host.logDisk, 259)).isFalse();
        assertThat(replayed(259)).startsWith(7, 0);
    }

    @Test
    void tornBatchDoesNotCompleteALaterOne() throws IOException {
        submit(attach(0), 0, filled(6000, 7));
        host.logDisk.skippedFsyncs = _ -> true;
        host.run();
        host =
                host.afterPowerFailure(MemoryDisk.CrashOutcome.of(unit -> unit >= 8 && unit < 16))
                        .open();
        submit(host.attach(0), 0, filled(6000, 8));
        host.logDisk.skippedFsyncs = _ -> true;
        host.run();
        host = host.afterPowerFailure(MemoryDisk.CrashOutcome.of(unit -> unit < 8));

        assertThat(replayed(0)).containsOnly(0);
    }

    /** Zeros take no room in the ring, but do in the files. */
    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void writesWaitWhileTheLogIsFull(int value) throws IOException {
        Disk disk = attach(0);
        for (int i = 0; i < 20; i++) {
            submit(disk, 0, filled(15_000, value));
        }
        for (int i = 0; i < 20; i++) {
            host.doWork("append");
        }
        assertThat(results).hasSize(value == 0 ? 9 : 2);
        host.run();
        assertThat(results).hasSize(20).containsOnly("ok");
    }

    @Test
    void oversizedWriteOrThrowingCompletionFailsOnlyItsReplica() throws IOException {
        Disk throwing = attach(0);
        throwing.submit(
                new Disk.Operation.Write(FILE, List.of()),
                _ -> {
                    throw new IllegalStateException("broken");
                });
        submit(attach(1), 0, filled(17_000, 7));
        submit(attach(2), 0, filled(8, 7));
        host.run();

        assertThat(results)
                .containsExactly(
                        "a write of 17034 bytes exceeds the shared log's limit of 15744", "ok");
        assertThatThrownBy(throwing::requireLock).hasMessageContaining("broken");
    }

    @Test
    void attachesAReplicaOnce() throws IOException {
        submit(attach(0), 0, filled(8, 7));
        assertThatThrownBy(() -> host.attach(0)).hasMessage("replica 0 is already open");
        host.run();
        host.log().close();
        assertThat(replayed(0)).startsWith(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"submit redo", "force checkpoint", "lock"})
    void failureOfTheLogStopsAllGroups(String operation) throws IOException {
        host.addWal().append(1, 1, 1, 10);
        host.addWal();
        ((SparseDisk) attach(2)).setFailureSignal(() -> results.add("signalled"));
        host.logDisk.failing = label -> label.startsWith(operation);
        host.logDisk.lockStolen = operation.equals("lock");
        host.run();
        host.runAfterSeconds(2);

        assertThat(host.wals)
                .allSatisfy(group ->
                        assertThat(group.model.failure).contains("the shared log has stopped"));
        assertThat(results).containsExactly("signalled");
        assertThatThrownBy(() -> host.attach(3)).hasMessageContaining("has stopped");
        assertIntactAfterPowerFailure(0);
    }

    @Test
    void failedGroupNeitherPinsTheLogNorLosesWrites() throws IOException {
        WalHarness failing = host.addWal().vote(1, 10).append(1, 1, 2, 10);
        WalHarness healthy = host.addWal();
        host.files(0).failing = label -> label.startsWith("force segment");
        for (int index = 1; index <= 20; index++) {
            healthy.append(index, 1, 1, 10);
            host.run();
        }

        assertThat(failing.model.persisted).isOne();
        assertThat(failing.model.failure).contains("injected into force segment");
        assertThat(healthy.model.persisted).isEqualTo(20);
        assertThat(SharedLog.hasUnreplayedWrites(host.logDisk, 0)).isTrue();
        assertIntactAfterPowerFailure(0);
    }

    @Test
    void keepsWritesThatCannotBeReplayedUntilTheReplicaIsDeleted() throws IOException {
        submit(attach(0), 0, filled(8, 7));
        submit(attach(1), 0, filled(8, 8));
        host.run();
        host = host.afterPowerFailure();
        host.files(0).full = _ -> true;

        assertThat(host.open().log().warnings()).singleElement().asString().contains("replica 0");
        assertThat(host.files(1).bytes(FILE)).startsWith(8);
        assertThatThrownBy(() -> host.attach(0)).hasMessageContaining("no space left");
        assertThat(replayed(0)).startsWith(7);

        SharedLogHost deleted = host.afterPowerFailure();
        deleted.replicas.remove(0L);
        assertThat(deleted.open().logDisk.list()).containsExactly("checkpoint", "redo");

        host.logDisk.bytes("spill-0000000000000000")[20] ^= 1;
        assertThatThrownBy(() -> host.attach(0)).hasMessageContaining("corrupt");
        host.log().discard(0);
        assertThat(host.logDisk.list()).containsExactly("checkpoint", "redo");
    }

    @Test
    void dropsTheWritesOfADeletedReplica() throws IOException {
        submit(attach(0), 0, filled(8, 7));
        host.run();
        host.replicas.clear();
        assertThat(host.afterPowerFailure().open().replicas).isEmpty();
    }

    @Test
    void reportsAFullDiskAndThenHoldsAppendsButNotVotes() throws IOException {
        WalHarness group = host.addWal();
        host.logDisk.usableBytes = 8L * SharedLogHost.CAPACITY_BYTES - 1;
        group.append(1, 1, 1, 10);
        host.runAfterSeconds(1);
        assertThat(group.wal.isDiskFull()).isTrue();

        host.logDisk.usableBytes = 5L * SharedLogHost.CAPACITY_BYTES;
        host.runAfterSeconds(1);
        group.append(2, 1, 1, 10).vote(2, 10).snapshot(1, 1);
        host.run();
        assertThat(group.model.persisted).isOne();
        assertThat(group.model.saved).isOne();
        assertThat(group.wal.snapshots().newest()).isNull();

        host.logDisk.usableBytes = 8L * SharedLogHost.CAPACITY_BYTES;
        host.runAfterSeconds(1);
        assertThat(group.wal.isDiskFull()).isFalse();
        assertThat(group.model.persisted).isEqualTo(2);
    }

    @Test
    void readsNeedNoRoomWhileACheckpointWaitsForIt() throws IOException {
        Disk disk = attach(0);
        submit(disk, 0, filled(8, 7));
        host.run();
        host.files(0).full = _ -> true;
        host.runAfterSeconds(2);
        ByteBuffer read = ByteBuffer.allocate(9);
        disk.read(FILE, 0, read);

        assertThat(read.array()).containsExactly(7, 7, 7, 7, 7, 7, 7, 7, 0);
        assertThat(((SparseDisk) disk).isSpaceLow()).as("as under a quota").isTrue();
        assertThatThrownBy(() -> disk.delete(FILE)).isInstanceOf(Disk.NoSpace.class);
        host.log().close();
        assertThat(replayed(0)).startsWith(7);
    }

    @Test
    void replicaClosedOnAFullDiskKeepsItsWritesOutOfItsDirectory() throws IOException {
        List<Disk> disks = List.of(attach(0), attach(1));
        disks.forEach(disk -> submit(disk, 0, filled(8, 7)));
        host.run();
        List<MemoryDisk> all = List.of(host.logDisk, host.files(0), host.files(1));
        all.forEach(disk -> disk.full = _ -> true);
        for (Disk disk : disks) {
            disk.close();
        }
        assertThatThrownBy(() -> host.attach(0)).isInstanceOf(Disk.NoSpace.class);
        host.log().discard(1);
        all.forEach(disk -> disk.full = _ -> false);
        host.runAfterSeconds(2);

        assertThat(host.log().isDiskFull()).isFalse();
        assertThat(host.files(0).bytes(FILE)).containsOnly(0);
        host.attach(0).close();
        assertThat(host.files(0).bytes(FILE)).startsWith(7);
        assertThat(host.files(1).bytes(FILE)).containsOnly(0);
        assertThat(host.logDisk.list()).containsExactly("checkpoint", "redo");
    }

    @Test
    void batchWhoseFsyncFoundNoRoomIsWrittenAgain() throws IOException {
        submit(attach(0), 0, filled(8, 7));
        host.logDisk.full = label -> label.startsWith("submit");
        host.runAfterSeconds(1);
        assertThat(results).isEmpty();
        assertThat(host.log().isDiskFull()).isTrue();

        host.logDisk.full = _ -> false;
        host.runAfterSeconds(1);
        assertThat(results).containsExactly("ok");
        assertThat(replayed(0)).startsWith(7);
    }

    @Test
    void waitForRoomIsNoStall() throws IOException {
        WalHarness group = host.addWal();
        host.logDisk.usableBytes = 0;
        host.runAfterSeconds(1);
        group.append(1, 1, 1, 10);
        host.runAfterSeconds(9);
        assertThat(group.wal.writeInFlightNanos(9_000_000_000L)).isZero();

        host.logDisk.usableBytes = Long.MAX_VALUE;
        host.logDisk.stuck = true;
        host.runAfterSeconds(1);
        host.runAfterSeconds(2);
        assertThat(group.wal.writeInFlightNanos(12_000_000_000L)).isEqualTo(2_000_000_000L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "identifiers", "records", "both"})
    void recoverySkipsTheHolesOfSparseSegmentsButNoRecord(String zeroed) throws IOException {
        Limits limits = new Limits(1 << 20, 32 << 10, 1024, 65536, 4096, 4096, 4);
        RecoveryResult recovery = Recovery.open(host.attach(0), WalHarness.IDENTITY, false, limits);
        WalHarness group = WalHarness.reopen((RecoveryResult.Recovered) recovery, new WalModel());
        host.wals.add(group.append(1, 1, 60, 1000));
        host.run();
        host = host.afterPowerFailure().open();
        MemoryDisk files = host.files(0);
        byte[] segment = files.bytes(FileLayout.segmentFile(1));
        if (zeroed.equals("identifiers")) {
            Arrays.fill(segment, 4096, 36 << 10, (byte) 0);
        } else if (zeroed.equals("records")) {
            Arrays.fill(segment, 36 << 10, 100 << 10, (byte) 0);
        } else if (zeroed.equals("both")) {
            Arrays.fill(segment, 5120, 100 << 10, (byte) 0);
        }

        recovery = Recovery.open(host.attach(0), WalHarness.IDENTITY, false, limits);

        assertThat(((RecoveryResult.Recovered) recovery).log().last()).isEqualTo(60);
        assertThat(
                        files.accesses.stream()
                                .anyMatch(access ->
                                        access.kind().equals("read") && access.to() > 256 << 10))
                .isEqualTo(zeroed.equals("identifiers") || zeroed.equals("both"));
    }

    private void assertIntactAfterPowerFailure(int key) throws IOException {
        SharedLogHost restarted = host.afterPowerFailure().open();
        restarted.attach(key).close();
        assertThat(WalRecoveryChecker.check(restarted.files(key), false, host.wals.get(key).model))
                .isEqualTo(new WalRecoveryChecker.Finding(true, false, null));
    }

    private byte[] replayed(long key) throws IOException {
        SharedLogHost restarted = host.afterPowerFailure().open();
        restarted.attach(key).close();
        return restarted.files(key).bytes(FILE);
    }

    private Disk attach(long key) throws IOException {
        createFile(host.files(key));
        return host.attach(key);
    }

    private static void createFile(Disk disk) throws IOException {
        disk.create(FILE, FILE_BYTES);
        disk.force(FILE);
        disk.forceDirectory();
    }

    private void submit(Disk disk, int position, byte[] bytes) {
        disk.submit(
                new Disk.Operation.Write(
                        FILE, List.of(new Disk.Piece(position, ByteBuffer.wrap(bytes)))),
                failure ->
                        results.add(failure == null ? "ok" : String.valueOf(failure.getMessage())));
    }

    private static byte[] filled(int length, int value) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }
}
