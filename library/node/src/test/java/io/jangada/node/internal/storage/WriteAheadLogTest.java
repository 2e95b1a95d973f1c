package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.wal.Lane;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;
import io.jangada.testing.wal.WalModel.ModelEntry;
import io.jangada.testing.wal.WalRecoveryChecker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Tests appending, truncating, fetching and failure handling in the WAL. */
final class WriteAheadLogTest {
    @Test
    void matchesModelUnderRandomAppendsAndRestarts() {
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            MemoryDisk disk = new MemoryDisk();
            WalHarness harness = WalHarness.create(disk, false).drain();
            long term = 1;
            for (int step = 0; step < 60; step++) {
                List<ModelEntry> state = harness.model.states.getLast();
                int size = state.size();
                int first = random.nextInt(4) > 0 ? size + 1 : 1 + random.nextInt(size + 1);
                term = first <= size ? term + 1 : term;
                harness.append(first, term, 1 + random.nextInt(6), random.nextInt(800));
                if (random.nextInt(3) == 0) {
                    harness.vote(term, 0).drain();
                }
                if (random.nextInt(12) == 0) {
                    List<ModelEntry> want = harness.drain().model.states.getLast();
                    disk = disk.killed();
                    harness = WalHarness.reopen(disk, false, harness.model);
                    assertThat(harness.model.states.getLast()).as("seed %d", seed).isEqualTo(want);
                    harness.drain();
                }
            }
            assertThat(harness.drain().model.failure).isNull();
        }
    }

    @Test
    void failedWriteOrFsyncStopsWal() {
        for (String label : List.of("write segment-.*", "submit segment-.*", "submit vote at .*")) {
            MemoryDisk disk = new MemoryDisk();
            WalHarness harness = WalHarness.create(disk, false).drain();
            disk.failing = found -> found.matches(label);
            harness.vote(1, 7).append(1, 1, 1, 10).drain();
            assertThat(harness.model.failure).contains("failed");
            disk.failing = found -> false;
            int operations = disk.operations;
            int persisted = harness.model.persisted;
            harness.vote(2, 7).append(2, 1, 1, 10).drain();
            assertThat(disk.operations).as("nothing is written any more").isEqualTo(operations);
            assertThat(harness.model.persisted).isEqualTo(persisted);
        }
    }

    @Test
    void reportsDurationOfWriteInFlight() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, false).drain();
        List<Long> taken = new ArrayList<>();
        disk.failing =
                label -> {
                    if (label.startsWith("submit")) {
                        harness.now += 5;
                        taken.add(harness.wal.writeInFlightNanos(harness.now));
                    }
                    return false;
                };
        harness.vote(1, 7).drain();
        assertThat(taken).as("both copies of the vote").containsExactly(5L, 10L);
        harness.append(1, 1, 1, 10).drain();
        assertThat(taken).containsExactly(5L, 10L, 5L);
        assertThat(harness.wal.writeInFlightNanos(harness.now + 5)).isZero();
    }

    /** On a host, the lane's thread may hang in the fsync of another group's write. */
    @Test
    void stallCountsFromTheHandOverOrTheLastCompletion() {
        WalHarness harness = WalHarness.create(new MemoryDisk(), false).drain();
        harness.now = 100;
        harness.vote(1, 7);
        assertThat(harness.wal.writeInFlightNanos(130)).isEqualTo(30);
        harness.drain();

        harness.now = 200;
        harness.append(1, 1, 8, 900);
        harness.now = 220;
        harness.append(9, 1, 1, 10);
        assertThat(harness.wal.writeInFlightNanos(240)).isEqualTo(40);
        harness.now = 250;
        harness.wal.agent(Lane.APPEND).doWork(); // One batch of several.
        assertThat(harness.wal.writeInFlightNanos(260)).isEqualTo(10);
        assertThat(harness.drain().wal.writeInFlightNanos(900)).isZero();
    }

    @Test
    void waitForTheNextSegmentIsAStallUnlessTheDiskIsFull() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, false).drain().append(1, 1, 40, 900);
        for (int batch = 0; batch < 40; batch++) {
            harness.wal.agent(Lane.APPEND).doWork();
        }
        assertThat(harness.wal.writeInFlightNanos(harness.now += 5)).isEqualTo(5);

        disk.full = label -> label.startsWith("create");
        harness.wal.agent(Lane.PREPARE).doWork();
        assertThat(harness.wal.writeInFlightNanos(harness.now += 9_000_000_000L)).isZero();

        disk.full = _ -> false;
        disk.stuck = true;
        harness.wal.agent(Lane.PREPARE).doWork();
        harness.wal.agent(Lane.APPEND).doWork();
        assertThat(harness.wal.writeInFlightNanos(harness.now += 7)).isEqualTo(7);
    }

    @Test
    void rewritesPageCacheDataAfterFailedFsync() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, false).drain();
        harness.append(1, 1, 2, 10).drain();
        disk.failing = label -> label.startsWith("submit segment-");
        harness.append(3, 1, 2, 10).drain();
        assertThat(harness.model.failure).contains("failed");
        harness.model.failure = null;
        MemoryDisk next = disk.killed();
        WalHarness again = WalHarness.reopen(next, false, harness.model);
        assertThat(again.model.states.getLast()).hasSize(4);
        MemoryDisk cut = next.afterPowerFailure(unit -> MemoryDisk.SectorState.OLD);
        assertThat(WalRecoveryChecker.check(cut, false, again.model).violation()).isNull();
    }

    @Test
    void corruptLastBatchIsSuspectUntilResent() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, false).drain();
        harness.append(1, 1, 2, 10).drain().append(3, 2, 2, 10).drain();
        disk.close();
        byte[] segment = disk.bytes("segment-0000000000000001");
        segment[16384 + WalRecordHeader.BYTES + 2] ^= 1;
        for (int start = 0; start < 3; start++) {
            RecoveryResult.Recovered found = WalHarness.recover(disk, false);
            assertThat(found.suspectFrom()).isEqualTo(3);
            assertThat(found.log().last()).isEqualTo(4);
            assertThat(found.log().term(3)).isEqualTo(2);
            assertThat(found.log().size(3)).isEqualTo(4 + 10);
            disk.close();
        }
        WalHarness again = WalHarness.reopen(disk, false, harness.model);
        again.append(3, 2, 2, 30).drain();
        disk.close();
        assertThat(WalHarness.recover(disk, false).suspectFrom()).isEqualTo(5);
    }

    @Test
    void laterSuspectEntriesSurviveResendOfEarlierOnes() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, false).drain();
        harness.append(1, 1, 2, 10).drain().append(3, 2, 3, 10).drain();
        disk.close();
        byte[] segment = disk.bytes("segment-0000000000000001");
        segment[16384 + WalRecordHeader.BYTES + 2] ^= 1;

        RecoveryResult.Recovered found = resend(disk, 3, 2);
        assertThat(found.suspectFrom()).isEqualTo(4);
        assertThat(found.log().last()).isEqualTo(5);
        assertThat(found.log().term(5)).isEqualTo(2);
        disk.close();

        found = resend(disk, 4, 2, 2, 3);
        assertThat(found.suspectFrom()).isEqualTo(7);
        assertThat(found.log().term(5)).isEqualTo(2);
        assertThat(found.log().term(6)).isEqualTo(3);
    }

    @Test
    void truncatesSuspectEntriesThatConflictWithLeader() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, false).drain();
        harness.append(1, 1, 2, 10).drain().append(3, 2, 3, 10).drain();
        disk.close();
        byte[] segment = disk.bytes("segment-0000000000000001");
        segment[16384 + WalRecordHeader.BYTES + 2] ^= 1;

        RecoveryResult.Recovered found = resend(disk, 3, 2, 3);
        assertThat(found.suspectFrom()).isEqualTo(5);
        assertThat(found.log().last()).isEqualTo(4);
        assertThat(found.log().term(4)).isEqualTo(3);
    }

    /**
     * Recovers, appends one entry for each of {@code terms} from {@code first} on, and recovers
     * again.
     */
    private static RecoveryResult.Recovered resend(MemoryDisk disk, long first, long... terms) {
        WalHarness harness = WalHarness.reopen(disk, false, new WalModel());
        Payload payload = new Payload(Payload.Kind.COMMAND, Bytes.utf8("again"));
        int[] sizes = new int[terms.length];
        Arrays.fill(sizes, payload.size());
        harness.wal.append(
                1,
                Entries.of(first, terms, Sizes.of(sizes)),
                Collections.nCopies(terms.length, payload),
                true);
        while (harness.wal.agent(Lane.APPEND).doWork()) {
            // Runs until everything is written.
        }
        assertThat(harness.model.failure).isNull();
        disk.close();
        return WalHarness.recover(disk, false);
    }

    @Test
    void recoveryNeverReadsWholeSegmentAtOnce() {
        Limits limits = new Limits(8 << 20, 1 << 20, 3 << 20, 8 << 20, 4 << 20, 4096, 4);
        MemoryDisk disk = new MemoryDisk();
        Payload large = new Payload(Payload.Kind.COMMAND, Bytes.utf8("x".repeat(3 << 20)));
        for (int start = 0; start < 3; start++) {
            disk.accesses.clear();
            RecoveryResult.Recovered found =
                    (RecoveryResult.Recovered)
                            Recovery.open(disk, WalHarness.IDENTITY, false, limits);
            assertThat(disk.accesses)
                    .filteredOn(access -> access.kind().equals("read"))
                    .allMatch(access -> access.to() - access.from() < large.size() + 4096);
            assertThat(found.log().last()).isEqualTo(start);
            found.wal().start(new QuietListener(), () -> 0);
            Sizes size = Sizes.of(large.size());
            found.wal().append(1, Entries.of(start + 1, 1, size), List.of(large), false);
            assertThat(found.wal().agent(Lane.APPEND).doWork()).isTrue();
            disk.close();
        }
    }

    @Test
    void cachesEntriesUntilDurable() {
        WalHarness harness = WalHarness.create(new MemoryDisk(), false).drain();
        harness.append(1, 1, 20, 900);
        assertThat(harness.wal.cached(1, 20)).hasSize(20);
        harness.drain().append(21, 1, 1, 1);
        assertThat(harness.wal.cached(1, 20)).isNull();
        assertThat(harness.wal.cached(19, 21)).hasSize(3);
        assertThat(harness.wal.bytes()).isGreaterThan(20 * 900);
    }

    @Test
    void refusesLockedOrForeignDirectory() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness.create(disk, false).drain();
        assertThat(reason(disk, WalHarness.IDENTITY)).contains("in use");
        disk.close();
        Identity member = Identity.expected(0xc1c1c1c1L, new ServerId(0xb), 5, "");
        assertThat(reason(disk, member)).contains("belongs to member a, not b");
        Identity cluster = Identity.expected(7, new ServerId(0xa), 5, "");
        assertThat(reason(disk, cluster)).contains("belongs to cluster c1c1c1c1, not 7");
        assertThat(WalHarness.recover(disk, false).identity().bootEpoch()).isEqualTo(2);
    }

    private static String reason(Disk disk, Identity expected) {
        return switch (Recovery.open(disk, expected, false, WalHarness.LIMITS)) {
            case RecoveryResult.Refused(String reason) -> reason;
            case RecoveryResult.Recovered recovered -> "recovered " + recovered;
        };
    }

    @Test
    void worksOnRealFiles(@TempDir Path directory) throws IOException {
        WalHarness harness =
                WalHarness.create(FileDisk.open(directory.resolve("a/b")), true).drain();
        harness.vote(1, 3).append(1, 1, 30, 500).drain().append(20, 2, 30, 500).drain();
        List<ModelEntry> want = new ArrayList<>(harness.model.states.getLast());
        assertThat(reason(FileDisk.open(directory.resolve("a/b")), WalHarness.IDENTITY))
                .contains("in use");
        Path other = Files.createSymbolicLink(directory.resolve("other"), directory.resolve("a"));
        assertThat(reason(FileDisk.open(other.resolve("b")), WalHarness.IDENTITY))
                .contains("in use");
        harness.wal.close();
        WalHarness again =
                WalHarness.reopen(FileDisk.open(directory.resolve("a/b")), true, harness.model);
        assertThat(again.model.states.getLast()).isEqualTo(want);
        assertThat(again.recovered.warnings()).isEmpty();
        again.wal.close();
    }
}
