package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.wal.Lane;
import io.jangada.node.internal.wal.WalEntryIndex;
import io.jangada.node.internal.wal.WalRecordHeader;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;
import io.jangada.testing.wal.WalModel.ModelEntry;
import io.jangada.testing.wal.WalRecoveryChecker;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Tests compaction and reset of the write-ahead log. Two entries of 900 bytes fill a segment. */
final class WalCompactionTest {
    private static WalHarness begin(MemoryDisk disk) {
        return WalHarness.create(disk, false).drain();
    }

    /** Entries 1 to 8, two per segment after the first. */
    private static WalHarness withEightEntries(MemoryDisk disk) {
        WalHarness harness = begin(disk);
        for (int index = 1; index <= 8; index++) {
            harness.append(index, 1, 1, 900).drain();
        }
        return harness;
    }

    private static List<String> segments(MemoryDisk disk) {
        return new ArrayList<>(
                disk.list().stream()
                        .filter(file -> FileLayout.segmentNumber(file) != null)
                        .toList());
    }

    private static String refusalReason(MemoryDisk disk) {
        return switch (Recovery.open(disk, WalHarness.IDENTITY, false, WalHarness.LIMITS)) {
            case RecoveryResult.Refused(String reason) -> reason;
            case RecoveryResult.Recovered found -> "not refused: " + found.log();
        };
    }

    private static int identityVersion(MemoryDisk disk) {
        return ByteBuffer.wrap(disk.bytes("identity")).getShort(4);
    }

    @Test
    void deletesWholeSegmentsAndKeepsRestOfLog() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk);
        List<String> before = segments(disk);
        long bytes = harness.wal.bytes();
        harness.compact(5).drain();
        assertThat(segments(disk)).hasSizeLessThan(before.size());
        assertThat(harness.wal.bytes()).isLessThan(bytes - 2 * 900);
        disk.close();
        WalHarness again = WalHarness.reopen(disk, false, new WalModel());
        RecoveryResult.Recovered found = again.recovered;
        assertThat(found.warnings()).isEmpty();
        assertThat(found.log().first()).isBetween(2L, 6L);
        assertThat(found.log().last()).isEqualTo(8);
        assertThat(found.prevTerm()).isEqualTo(1);
        int forgotten = (int) found.log().first() - 1;
        assertThat(again.model.states.getLast().subList(forgotten, 8))
                .isEqualTo(harness.model.states.getLast().subList(forgotten, 8));
        again.drain().append(9, 2, 1, 10).drain().compact(9).drain();
        assertThat(again.model.failure).isNull();
    }

    @Test
    @DisplayName("R5: compaction keeps every entry after the index, even the only one in a segment")
    void keepsEveryEntryAfterCompactionIndex() {
        for (int upTo = 0; upTo <= 8; upTo++) {
            MemoryDisk disk = new MemoryDisk();
            withEightEntries(disk).compact(upTo).drain();
            disk.close();
            RecoveryResult.Recovered found = WalHarness.recover(disk, false);
            assertThat(found.log().first()).as("up to %d", upTo).isLessThanOrEqualTo(upTo + 1);
            assertThat(found.log().last()).isEqualTo(8);
        }
    }

    @Test
    @DisplayName(
            "R10: compaction fsyncs both identity copies, deletes the files, then fsyncs the"
                    + " directory")
    void fsyncsIdentityBeforeDeletingSegments() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk);
        List<String> before = segments(disk);
        harness.compact(8);
        disk.labels.clear();
        harness.drain();
        List<String> gone = new ArrayList<>(before);
        gone.removeAll(segments(disk));
        assertThat(gone).hasSizeGreaterThan(1);
        List<String> want =
                new ArrayList<>(
                        List.of(
                                "write identity",
                                "force identity",
                                "write identity",
                                "force identity"));
        gone.forEach(file -> want.add("delete " + file));
        want.add("directory");
        assertThat(disk.labels).isEqualTo(want);
    }

    @Test
    void recoveryDeletesSegmentsLeftByCrash() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk);
        harness.compact(8);
        assertThat(harness.wal.agent(Lane.PREPARE).doWork()).isTrue();
        List<String> kept = segments(disk);
        MemoryDisk killed = disk.copy();
        harness.drain();
        kept.removeAll(segments(disk));
        assertThat(kept).hasSizeGreaterThan(1);
        RecoveryResult.Recovered found = WalHarness.recover(killed, false);
        assertThat(found.warnings()).isEmpty();
        assertThat(found.log().first()).isGreaterThan(2);
        assertThat(killed.list()).doesNotContainAnyElementsOf(kept);
    }

    @Test
    void deletesAtMostOneFilePerStep() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk);
        harness.compact(8);
        disk.labels.clear();
        while (harness.wal.agent(Lane.PREPARE).doWork()) {
            assertThat(disk.labels)
                    .filteredOn(label -> label.startsWith("delete"))
                    .hasSizeLessThanOrEqualTo(1);
            disk.labels.clear();
        }
    }

    @Test
    @DisplayName("R13: a segment is kept if a later truncation reaches back into it")
    void laterTruncationKeepsEarlierSegments() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk);
        harness.append(1, 1, 4, 900).drain().append(5, 1, 1, 900).drain();
        harness.append(3, 2, 1, 10).drain();
        harness.compact(3).drain();
        disk.close();
        WalHarness again = WalHarness.reopen(disk, false, new WalModel());
        assertThat(again.recovered.log().last()).isEqualTo(3);
        assertThat(again.recovered.log().term(3)).isEqualTo(2);
        again.drain().append(4, 2, 6, 900).drain().compact(9).drain();
        disk.close();
        assertThat(WalHarness.recover(disk, false).log().first())
                .as("later boundaries allow compaction")
                .isPositive();
    }

    @Test
    @DisplayName("R13: compaction takes a queued truncation into account")
    void waitsForQueuedTruncation() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk).append(1, 1, 4, 900).drain().append(5, 1, 1, 900).drain();
        harness.append(6, 1, 1, 900).drain().append(3, 2, 6, 10).compact(7);
        List<String> before = segments(disk);
        while (harness.wal.agent(Lane.PREPARE).doWork()) {
            assertThat(segments(disk)).containsAll(before);
        }
        harness.drain();
        disk.close();
        assertThat(WalHarness.recover(disk, false).log().last()).isEqualTo(8);
    }

    @Test
    @DisplayName("R5: a segment is kept if a later record replaces a suspect entry in it")
    void replacedSuspectEntryKeepsEarlierSegments() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk).append(1, 1, 1, 900).drain().append(2, 1, 1, 900).drain();
        harness.append(3, 1, 1, 900).drain().append(4, 1, 3, 900).drain();
        disk.close();
        disk.bytes(segments(disk).get(1))[12288 + WalRecordHeader.BYTES + 2] ^= 1;
        WalHarness again = WalHarness.reopen(disk, false, harness.model).drain();
        assertThat(again.recovered.suspectFrom()).isEqualTo(4);
        for (int index = 4; index <= 6; index++) {
            List<ModelEntry> state = new ArrayList<>(again.model.states.getLast());
            again.append(index, 1, 1, 900).drain();
            // The entry was replaced in place, so the later ones are still there.
            again.model.states.getLast().addAll(state.subList(index, 6));
        }
        List<String> before = segments(disk);
        assertThat(before).hasSizeGreaterThan(2);
        again.compact(6).drain();
        assertThat(segments(disk))
                .as("all segments from the one that recovery wrote")
                .containsAll(before.subList(1, before.size()));
        disk.close();
        assertThat(WalHarness.recover(disk, false).log().last()).isEqualTo(6);
    }

    @Test
    @DisplayName("R7: a rolled-back vote is detected even after its MARK record was compacted")
    void refusesVoteOlderThanCompactedMark() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk);
        byte[] old = disk.bytes("vote").clone();
        harness.vote(4, 9).drain();
        for (int index = 1; index <= 8; index++) {
            harness.append(index, 4, 1, 900).drain();
        }
        harness.compact(8).drain();
        disk.close();
        System.arraycopy(old, 0, disk.bytes("vote"), 0, old.length);
        assertThat(refusalReason(disk))
                .contains("vote: the file is older than the write-ahead log");
    }

    @Test
    @DisplayName(
            "R22: an identity from before a compaction is refused, and a lost segment is noticed")
    void refusesIdentityFromBeforeCompaction() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk);
        byte[] old = disk.bytes("identity").clone();
        harness.compact(3).drain();
        disk.close();
        MemoryDisk missing = disk.copy();
        missing.remove(segments(disk).getFirst());
        RecoveryResult.Recovered found = WalHarness.recover(missing, false);
        assertThat(found.log().last()).isEqualTo(8);
        assertThat(found.suspectFrom()).isEqualTo(4);
        System.arraycopy(old, 0, disk.bytes("identity"), 0, old.length);
        assertThat(refusalReason(disk))
                .contains("corrupt or missing, although it had been fsynced");
    }

    @Test
    void fetchOfCompactedEntriesIsEmpty() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk);
        harness.compact(8).drain();
        int[] fetchedCount = {-1};
        harness.wal.fetch(1, 4, 9000, (_, payloads) -> fetchedCount[0] = payloads.size());
        harness.drain();
        assertThat(fetchedCount[0]).isZero();
        assertThat(harness.model.failure).isNull();
    }

    @Test
    void fetchOvertakenByCompactionIsEmpty() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk).drain();
        int[] fetchedCount = {-1};
        harness.wal.fetch(1, 2, 9000, (_, payloads) -> fetchedCount[0] = payloads.size());
        disk.beforeRead = () -> harness.compact(8).drain();
        harness.drain();
        assertThat(harness.model.failure).isNull();
        assertThat(fetchedCount[0]).isZero();
    }

    @Test
    void entryIndexDropsCompactedSegments() {
        WalEntryIndex places = new WalEntryIndex();
        places.add(1, WalRecordType.COMMAND, 1, 1, 8192, 9000);
        places.add(2, WalRecordType.COMMAND, 2, 2, 8192, 9000);
        assertThat(places.isCompacted(1)).isFalse();
        places.dropSegmentsBefore(2);
        assertThat(places.isCompacted(1)).isTrue();
        assertThat(places.isCompacted(2)).isFalse();
        assertThat(places.runs(1, 9)).isEmpty();
        assertThat(places.runs(2, 9)).hasSize(1);
    }

    @Test
    void entryIndexReleasesMemory() {
        WalEntryIndex places = new WalEntryIndex();
        for (int index = 1; index <= 1000; index++) {
            places.add(index / 10, WalRecordType.COMMAND, index, index, 8192, 8000);
        }
        places.dropSegmentsBefore(99);
        assertThat(places.runCount()).isEqualTo(11);
        assertThat(places.capacity()).isLessThan(100);
    }

    @Test
    void resetEmptiesLogAndContinuesAfterIndex() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk).vote(3, 9).drain();
        harness.append(9, 2, 1, 10).reset(20, 3).append(21, 3, 2, 700).drain();
        assertThat(harness.wal.cached(9, 9)).isNull();
        int[] fetchedCount = {-1};
        harness.wal.fetch(5, 8, 9000, (_, payloads) -> fetchedCount[0] = payloads.size());
        harness.drain();
        assertThat(fetchedCount[0]).as("entries before the reset are not fetched").isZero();
        assertThat(harness.wal.cached(21, 22)).hasSize(2);
        for (int start = 0; start < 3; start++) {
            disk.close();
            RecoveryResult.Recovered found = WalHarness.recover(disk, false);
            assertThat(found.log().first()).isEqualTo(21);
            assertThat(found.prevTerm()).isEqualTo(3);
            assertThat(found.log().last()).isEqualTo(22);
            assertThat(found.suspectFrom()).isEqualTo(23);
        }
    }

    @Test
    void segmentsBeforeResetCanBeCompacted() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk).reset(3, 2).append(4, 2, 1, 10).drain();
        harness.append(4, 3, 1, 10).drain();
        int before = segments(disk).size();
        harness.compact(3).drain();
        assertThat(segments(disk)).hasSizeLessThan(before - 1);
        harness.append(5, 3, 4, 900).drain().append(5, 4, 4, 900).drain();
        disk.close();
        RecoveryResult.Recovered found = WalHarness.recover(disk, false);
        assertThat(found.log().first()).isEqualTo(4);
        assertThat(found.log().last()).isEqualTo(8);
    }

    @Test
    void recoveryRaisesTermToThatOfReset() {
        MemoryDisk disk = new MemoryDisk();
        begin(disk).reset(7, 5).drain();
        disk.close();
        RecoveryResult.Recovered found = WalHarness.recover(disk, false);
        assertThat(found.hardState().currentTerm()).isEqualTo(5);
        assertThat(found.log().isEmpty()).isTrue();
        assertThat(found.log().first()).isEqualTo(8);
    }

    @Test
    void resetClearsSuspectEntries() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk).append(1, 1, 2, 10).drain().append(3, 2, 2, 10).drain();
        disk.close();
        disk.bytes("segment-0000000000000001")[16384 + WalRecordHeader.BYTES + 2] ^= 1;
        WalHarness again = WalHarness.reopen(disk, false, harness.model);
        assertThat(again.recovered.suspectFrom()).isEqualTo(3);
        again.reset(3, 2).append(4, 2, 1, 10).drain();
        disk.close();
        assertThat(WalHarness.recover(disk, false).suspectFrom()).isEqualTo(5);
    }

    @Test
    @DisplayName(
            "The identity file moves to format 2 before the first RESET or compaction, not earlier")
    void upgradesIdentityFormatBeforeReset() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = withEightEntries(disk);
        assertThat(identityVersion(disk)).isEqualTo(1);
        disk.labels.clear();
        harness.reset(9, 2).drain();
        assertThat(identityVersion(disk)).isEqualTo(2);
        assertThat(disk.labels.stream().takeWhile(label -> !label.startsWith("write segment")))
                .filteredOn(label -> label.equals("force identity"))
                .hasSize(2);

        MemoryDisk other = new MemoryDisk();
        withEightEntries(other).compact(8).drain();
        assertThat(identityVersion(other)).isEqualTo(2);
    }

    @Test
    void rejectsChangesToCompactedEntries() {
        WalHarness harness = withEightEntries(new MemoryDisk()).compact(6);
        assertThatThrownBy(() -> harness.append(6, 2, 1, 10))
                .hasMessageContaining("compacted up to 6");
        assertThatThrownBy(() -> harness.wal.compact(9)).hasMessageContaining("the log ends at 8");
        assertThatThrownBy(() -> harness.wal.reset(9, 6, 2))
                .hasMessageContaining("an index above 6");
    }

    @Test
    @DisplayName("R8: a compaction that fails at any step fails the journal and loses nothing")
    void failedCompactionLosesNothing() {
        int failed = 0;
        for (int nth = 1; ; nth++) {
            MemoryDisk disk = new MemoryDisk();
            WalHarness harness = withEightEntries(disk);
            int[] left = {nth};
            disk.failing = _ -> --left[0] == 0;
            harness.compact(6).drain();
            if (harness.model.failure == null) {
                break;
            }
            failed++;
            disk.failing = _ -> false;
            assertThat(WalRecoveryChecker.check(disk.killed(), false, harness.model).violation())
                    .isNull();
        }
        assertThat(failed).isGreaterThan(5);
    }

    @Test
    void matchesModelUnderRandomCompactionAndReset() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            MemoryDisk disk = new MemoryDisk();
            WalHarness harness = begin(disk);
            long term = 1;
            for (int step = 0; step < 60; step++) {
                int size = harness.model.states.getLast().size();
                int floor = (int) Math.max(harness.model.compacted, compactedCount(harness));
                boolean cuts = size > floor && random.nextInt(4) == 0;
                int first = cuts ? floor + 1 + random.nextInt(size - floor) : size + 1;
                term = cuts ? term + 1 : term;
                harness.append(first, term, 1 + random.nextInt(6), random.nextInt(800));
                int last = harness.model.states.getLast().size();
                switch (random.nextInt(10)) {
                    case 0 -> {
                        int index = floor + 1 + random.nextInt(last - floor + 5);
                        harness.reset(index, ++term);
                    }
                    case 1 -> harness.compact(floor + random.nextInt(last - floor + 1));
                    case 2, 3 -> harness.drain();
                    case 4 -> {
                        harness.drain();
                        assertThat(
                                        WalRecoveryChecker.check(disk.copy(), false, harness.model)
                                                .violation())
                                .as("seed %d", seed)
                                .isNull();
                        WalModel former = harness.model;
                        disk = disk.killed();
                        harness = WalHarness.reopen(disk, false, new WalModel());
                        assertThat(harness.model.states.getLast())
                                .hasSameSizeAs(former.states.getLast());
                    }
                    default -> {}
                }
            }
            assertThat(harness.drain().model.failure).isNull();
        }
    }

    private static long compactedCount(WalHarness harness) {
        return harness.model.states.getLast().stream().filter(ModelEntry::isCompacted).count();
    }

    /** Compacts all entries away while the first batch of a new segment is being written. */
    private static MemoryDisk compactedUpToBlankSegment() {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = begin(disk);
        harness.append(1, 1, 1, 900).drain().append(2, 1, 1, 900).drain();
        disk.stuck = true;
        harness.append(3, 1, 1, 900);
        assertThat(harness.wal.agent(Lane.APPEND).doWork()).isTrue();
        harness.compact(2);
        while (harness.wal.agent(Lane.PREPARE).doWork()) {}
        return disk.afterPowerFailure(MemoryDisk.CrashOutcome.of(unit -> false));
    }

    @Test
    void recoversLogThatWasCompactedUpToBlankSegment() {
        MemoryDisk disk = compactedUpToBlankSegment();

        RecoveryResult.Recovered found = WalHarness.recover(disk, false);

        assertThat(found.warnings()).isEmpty();
        assertThat(found.log().first()).isEqualTo(3);
        assertThat(found.log().last()).isEqualTo(2);
        assertThat(found.prevTerm()).isEqualTo(1);
    }

    /** Two interrupted recoveries can take the names of both blank segments away. */
    @Test
    void keepsAppendsAfterInterruptedRecoveriesOfLogWithoutRecords() {
        MemoryDisk start = compactedUpToBlankSegment();
        MemoryDisk counted = start.copy();
        WalHarness.recover(counted, false);
        int withoutSegments = 0;
        for (int first = 1; first <= counted.operations; first++) {
            for (int second = 1; second <= counted.operations; second++) {
                MemoryDisk disk = interruptRecovery(interruptRecovery(start.copy(), first), second);
                withoutSegments += segments(disk).isEmpty() ? 1 : 0;
                WalHarness.reopen(disk, false, new WalModel()).drain().append(3, 1, 1, 10).drain();
                disk.close();
                assertThat(WalHarness.recover(disk, false).log().last()).isEqualTo(3);
            }
        }
        assertThat(withoutSegments).isPositive();
    }

    private static MemoryDisk interruptRecovery(MemoryDisk disk, int operations) {
        disk.powerFailsAfter = disk.operations + operations;
        try {
            WalHarness.recover(disk, false);
        } catch (MemoryDisk.PowerFailure expected) {
            // The caller continues with what has reached the disk.
        }
        return disk.afterPowerFailure(MemoryDisk.CrashOutcome.of(unit -> true));
    }

    @Test
    void refusesLogWithoutRecordsWhoseFirstSegmentIsMissing() {
        MemoryDisk disk = compactedUpToBlankSegment();
        assertThat(segments(disk)).hasSizeGreaterThan(1);
        String first = segments(disk).getFirst();
        disk.remove(first);

        assertThat(refusalReason(disk)).isEqualTo(first + " is missing");
    }
}
