package io.jangada.node.internal.storage;

import static io.jangada.node.internal.storage.SnapshotsTest.MEMBERS;
import static io.jangada.node.internal.storage.SnapshotsTest.begin;
import static io.jangada.node.internal.storage.SnapshotsTest.files;
import static io.jangada.node.internal.storage.SnapshotsTest.newest;
import static io.jangada.node.internal.storage.SnapshotsTest.read;
import static io.jangada.node.internal.storage.SnapshotsTest.restart;
import static io.jangada.node.internal.storage.SnapshotsTest.run;
import static io.jangada.node.internal.storage.SnapshotsTest.snapshotData;
import static io.jangada.node.internal.storage.SnapshotsTest.twoSnapshots;
import static io.jangada.node.internal.storage.SnapshotsTest.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.snapshotfile.SnapshotFiles;
import io.jangada.node.internal.storage.Snapshots.Outcome;
import io.jangada.testing.wal.WalHarness;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;

/** Tests corrupt and missing snapshot files, found during recovery or while they are served. */
final class SnapshotCorruptionTest {
    @Test
    void neverStartsOnSnapshotWithFlippedByte() {
        MemoryDisk disk = new MemoryDisk();
        write(begin(disk).wal.snapshots(), 5);
        disk.close();
        int found = 0;
        for (String file : files(disk)) {
            for (int at : DamageOffsets.of(disk.bytes(file), 1)) {
                MemoryDisk damaged = disk.copy();
                damaged.bytes(file)[at] ^= (byte) (1 << at % 8);
                WalHarness harness = restart(damaged);
                Manifest manifest = harness.recovered.snapshot();
                if (manifest == null) {
                    found++;
                    assertThat(harness.recovered.warnings())
                            .containsExactly(
                                    "%s at offset %d: chunk %d is corrupt; the snapshot is set aside and not used"
                                            .formatted(file, at / 1024 * 1024, at / 1024));
                    assertThat(damaged.list()).contains("damaged-" + file).doesNotContain(file);
                    assertThat(harness.wal.snapshots().newest()).isNull();
                    continue;
                }
                assertThat(manifest.members()).isEqualTo(MEMBERS);
                assertThat(read(harness.wal.snapshots(), manifest)).isEqualTo(snapshotData(5));
                if (file.startsWith("manifest-")) {
                    assertThat(harness.recovered.warnings()).anyMatch(line -> line.contains(file));
                    damaged.close();
                    assertThat(restart(damaged).recovered.warnings()).as("repaired").isEmpty();
                }
            }
        }
        assertThat(found)
                .as("every byte except sector padding")
                .isEqualTo(snapshotData(5).length() + 12);
    }

    @Test
    void fallsBackToOlderSnapshot() {
        MemoryDisk disk = twoSnapshots();
        SnapshotFiles newer = new SnapshotFiles(7, 1);
        byte[] damaged = disk.bytes(newer.dataFile());
        damaged[1100] ^= 1;
        WalHarness harness = restart(disk);
        assertThat(newest(harness.wal.snapshots()).index()).isEqualTo(4);
        assertThat(harness.recovered.snapshot()).isEqualTo(newest(harness.wal.snapshots()));
        assertThat(harness.recovered.log().last()).as("the whole log is kept").isEqualTo(9);
        assertThat(disk.bytes("damaged-" + newer.dataFile())).isEqualTo(damaged);
        assertThat(disk.list()).contains("damaged-" + newer.manifestFile());
        write(harness.wal.snapshots(), 8);
        run(harness.wal.snapshots(), Outcome.MORE);
        disk.close();
        assertThat(restart(disk).recovered.warnings()).isEmpty();
    }

    @Test
    void replacesCorruptSnapshotAtSameIndex() {
        MemoryDisk disk = new MemoryDisk();
        Snapshots snapshots = begin(disk).wal.snapshots();
        write(snapshots, 5);
        disk.bytes(new SnapshotFiles(5, 1).dataFile())[1100] ^= 1;
        assertThat(snapshots.chunk(5, 1, 1)).isInstanceOf(Snapshots.Chunk.Damaged.class);
        assertThat(snapshots.newest()).isNull();
        assertThat(write(snapshots, 5)).isEqualTo(Outcome.DONE);
        assertThat(read(snapshots, newest(snapshots))).isEqualTo(snapshotData(5));
        assertThat(files(disk)).hasSize(2);
    }

    @Test
    void setsCorruptSnapshotAsideOnceNewerOneExists() {
        MemoryDisk disk = new MemoryDisk();
        Snapshots snapshots = begin(disk).wal.snapshots();
        for (long index = 4; index < 8; index += 2) {
            write(snapshots, index);
            disk.bytes(new SnapshotFiles(index, 1).dataFile())[0] ^= 1;
            assertThat(snapshots.chunk(index, 1, 0)).isInstanceOf(Snapshots.Chunk.Damaged.class);
            write(snapshots, index + 1);
            assertThat(disk.list())
                    .as("the most recent corrupt snapshot")
                    .filteredOn(file -> file.startsWith("damaged-"))
                    .containsExactly(
                            "damaged-" + new SnapshotFiles(index, 1).manifestFile(),
                            "damaged-" + new SnapshotFiles(index, 1).dataFile());
        }
        assertThat(files(disk)).hasSize(2);
    }

    @Test
    void fallsBackIfSnapshotFileIsTruncated() {
        for (boolean manifest : new boolean[] {true, false}) {
            MemoryDisk disk = twoSnapshots();
            SnapshotFiles newer = new SnapshotFiles(7, 1);
            String file = manifest ? newer.manifestFile() : newer.dataFile();
            disk.truncateOnDisk(file, disk.bytes(file).length - 1);
            WalHarness harness = restart(disk);
            assertThat(harness.recovered.warnings()).anyMatch(line -> line.startsWith(file));
            assertThat(newest(harness.wal.snapshots()).index()).isEqualTo(4);
            disk.close();
            assertThat(restart(disk).recovered.warnings()).isEmpty();
        }
    }

    @Test
    void soleMemberRefusesIfLogStartsAfterOlderSnapshot() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk).append(10, 1, 9, 800).drain();
        write(harness.wal.snapshots(), 4);
        MemoryDisk older = disk.copy();
        harness.compact(18).drain();
        disk.close();
        String file = new SnapshotFiles(18, 1).dataFile();
        assertThat(older.list()).contains(new SnapshotFiles(4, 1).manifestFile());
        disk.truncateOnDisk(file, 3);
        byte[] before = disk.bytes(file).clone();
        assertThat(Recovery.open(disk, WalHarness.IDENTITY, true, WalHarness.LIMITS))
                .isInstanceOfSatisfying(
                        RecoveryResult.Refused.class,
                        refused -> assertThat(refused.reason()).startsWith(file));
        assertThat(disk.bytes(file)).as("nothing was changed").isEqualTo(before);
    }

    /** A member that started alone has peers now, which only the corrupt snapshot may record. */
    @ParameterizedTest
    @ValueSource(strings = {"chunk", "short", "manifest", "missing"})
    void memberThatStartedAloneAwaitsSnapshotFromLaterPeers(String what) {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness =
                WalHarness.create(disk, true)
                        .drain()
                        .vote(1, 0xa)
                        .drain()
                        .append(1, 1, 1, 800)
                        .drain();
        harness.configure(2, 1, InspectionTest.THREE).append(3, 1, 26, 800).drain();
        harness.snapshot(18, 1, InspectionTest.THREE).compact(18).drain();
        disk.close();
        SnapshotFiles image = new SnapshotFiles(18, 1);
        switch (what) {
            case "chunk" -> disk.bytes(image.dataFile())[3] ^= 1;
            case "short" -> disk.truncateOnDisk(image.dataFile(), 3);
            case "manifest" -> disk.truncateOnDisk(image.manifestFile(), 100);
            default -> disk.remove(image.manifestFile());
        }
        for (int start = 0; start < 2; start++) {
            RecoveryResult.Recovered found = WalHarness.recover(disk, true);
            disk.close();
            assertThat(found.isLost()).isTrue();
            assertThat(found.log().last()).isEqualTo(28);
        }
    }

    @Test
    void memberWithPeersWarnsAndAwaitsLostSnapshot() {
        MemoryDisk disk = new MemoryDisk();
        begin(disk).append(10, 1, 19, 800).drain().compact(18).drain();
        disk.close();
        String file = new SnapshotFiles(18, 1).dataFile();
        disk.bytes(file)[3] ^= 1;
        for (int start = 0; start < 2; start++) {
            RecoveryResult.Recovered found = WalHarness.recover(disk, false);
            disk.close();
            assertThat(found.isLost()).isTrue();
            assertThat(found.snapshot()).isNull();
            assertThat(found.log().last()).isEqualTo(28);
            assertThat(found.suspectFrom()).isEqualTo(found.log().first() - 1).isPositive();
            assertThat(found.prevTerm()).isOne();
            assertThat(found.warnings())
                    .last()
                    .asString()
                    .endsWith(
                            "the log starts after index %d; a snapshot from another member is awaited"
                                    .formatted(found.log().first() - 1));
        }
        assertThat(disk.list()).contains("damaged-" + file);
    }

    @Test
    void refusesIfSnapshotIsLostAndLogIsSuspect() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk).append(10, 1, 19, 800).drain().compact(18).drain();
        harness.append(29, 1, 1, 100).drain();
        MemoryDisk killed = disk.killed();
        killed.bytes(new SnapshotFiles(18, 1).dataFile())[3] ^= 1;
        for (String file : killed.list()) {
            byte[] bytes = killed.bytes(file);
            int last = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("28/1/");
            if (last >= 0) {
                bytes[last] ^= 1;
            }
        }
        assertThat(Recovery.open(killed, WalHarness.IDENTITY, false, WalHarness.LIMITS))
                .isInstanceOfSatisfying(
                        RecoveryResult.Refused.class,
                        refused ->
                                assertThat(refused.reason())
                                        .startsWith("snapshot-")
                                        .endsWith("its entries from index 29 on may be corrupt"));
    }
}
