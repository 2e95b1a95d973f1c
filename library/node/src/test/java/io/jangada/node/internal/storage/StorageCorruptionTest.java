package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Fuzz;
import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;
import io.jangada.testing.wal.WalModel.ModelEntry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Flips bytes in every file and truncates every file, and checks that recovery never returns a
 * wrong entry and never stays silent.
 */
final class StorageCorruptionTest {
    private static final int STEP = 7;

    private static final List<String> HARMLESS =
            List.of(
                    "identity repaired",
                    "manifest repaired",
                    "snapshot refused",
                    "snapshot lost",
                    "vote repaired",
                    "segment refused",
                    "segment repaired",
                    "segment cut aside",
                    "segment suspect");

    private static MemoryDisk small(boolean alone, boolean compacted) {
        MemoryDisk disk = compacted ? compactedWal(alone) : plain(alone);
        WalModel promises = new WalModel();
        WalHarness.reopen(disk.copy(), alone, promises);
        expected = promises;
        return disk;
    }

    /** A WAL that was compacted, then reset, then appended to. */
    private static MemoryDisk compactedWal(boolean alone) {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, alone).drain().vote(1, 0xa).drain();
        harness.append(1, 1, 8, 700).drain().compact(6).drain();
        harness.vote(2, 0xb).append(9, 1, 2, 900).drain();
        harness.reset(20, 2).append(21, 2, 1, 60).drain().append(22, 2, 3, 800).drain();
        harness.append(25, 2, 1, 30).drain();
        disk.close();
        return disk;
    }

    private static MemoryDisk plain(boolean alone) {
        MemoryDisk disk = new MemoryDisk();
        WalHarness harness = WalHarness.create(disk, alone);
        harness.drain()
                .vote(1, 0xa)
                .drain()
                .append(1, 1, 3, 10)
                .drain()
                .append(4, 1, 4, 900)
                .drain()
                .vote(2, 0xb)
                .drain();
        harness.append(7, 2, 4, 900)
                .drain()
                .append(11, 2, 2, 900)
                .drain()
                .append(13, 2, 1, 20)
                .drain();
        disk.close();
        return disk;
    }

    private static WalModel expected = new WalModel();

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void flippedByteIsNeverServedAndAlwaysReported(boolean alone, boolean compacted) {
        Map<String, Integer> counts = flips(alone, compacted);
        System.out.println("flips, alone=" + alone + ", compacted=" + compacted + ": " + counts);
        assertThat(counts.keySet()).isSubsetOf(HARMLESS);
        assertThat(counts)
                .containsKeys(alone ? "segment refused" : "segment suspect", "segment repaired");
    }

    private static Map<String, Integer> flips(boolean alone, boolean compacted) {
        Map<String, Integer> counts = new TreeMap<>();
        MemoryDisk disk = small(alone, compacted);
        for (String file : disk.list()) {
            for (int at : DamageOffsets.of(disk.bytes(file), STEP)) {
                MemoryDisk damaged = disk.copy();
                damaged.bytes(file)[at] ^= (byte) (1 << at % 8);
                counts.merge(kind(file) + " " + outcome(damaged, alone, file), 1, Integer::sum);
            }
        }
        return counts;
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void truncatedFileIsNeverServedAndAlwaysReported(boolean alone, boolean compacted) {
        truncateEveryFile(alone, compacted);
    }

    /** Truncates every file to a sample of its possible lengths. */
    private static void truncateEveryFile(boolean alone, boolean compacted) {
        Map<String, Integer> counts = new TreeMap<>();
        MemoryDisk disk = small(alone, compacted);
        for (String file : disk.list()) {
            for (int length : DamageOffsets.of(disk.bytes(file), STEP)) {
                MemoryDisk damaged = disk.copy();
                damaged.truncateOnDisk(file, length);
                counts.merge(kind(file) + " " + outcome(damaged, alone, file), 1, Integer::sum);
            }
        }
        System.out.println("truncations, alone=" + alone + ": " + counts);
        // The unused end of a sealed segment may be missing without any loss.
        String what = alone ? "snapshot refused" : "snapshot lost";
        List<String> more = new ArrayList<>(compacted ? List.of("manifest lost", what) : List.of());
        if (!alone) {
            more.add("segment suspect");
        }
        assertThat(counts.keySet())
                .containsAll(more)
                .filteredOn(outcome -> !more.contains(outcome))
                .containsExactly(
                        "identity refused",
                        "identity repaired",
                        "segment refused",
                        "segment repaired",
                        "vote refused",
                        "vote repaired");
        for (String file : List.of("identity", "vote")) {
            long insideFirstCopy =
                    IntStream.of(DamageOffsets.of(disk.bytes(file), STEP))
                            .filter(length -> length < 4096)
                            .count();
            assertThat(counts).containsEntry(file + " refused", (int) insideFirstCopy);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void missingFileIsRefusedOrAwaitedFromPeer(boolean compacted) {
        MemoryDisk disk = small(false, compacted);
        assertThat(disk.list()).hasSizeGreaterThan(3);
        for (String file : disk.list()) {
            MemoryDisk damaged = disk.copy();
            damaged.remove(file);
            boolean isSnapshot = file.startsWith("snapshot-") || file.startsWith("manifest-");
            assertThat(Recovery.open(damaged, WalHarness.IDENTITY, false, WalHarness.LIMITS))
                    .as(file)
                    .matches(opening ->
                            opening instanceof RecoveryResult.Recovered found
                                    ? isSnapshot && found.isLost()
                                    : !isSnapshot);
        }
    }

    /**
     * With several corruptions at once, a member that still starts has its data or gives a warning.
     */
    @Test
    @Tag("fuzz")
    void fuzzedFilesAreRefusedOrReported() {
        Fuzz fuzz = new Fuzz();
        Map<String, Integer> counts = new TreeMap<>();
        while (fuzz.nextRound()) {
            boolean alone = fuzz.random().nextBoolean();
            MemoryDisk disk = small(alone, fuzz.random().nextBoolean());
            List<String> files = disk.list();
            for (int damages = 1 + fuzz.random().nextInt(3); damages > 0; damages--) {
                String file = files.get(fuzz.random().nextInt(files.size()));
                disk.replace(file, fuzz.mutate(disk.bytes(file), 0));
            }
            counts.merge(outcome(disk, alone), 1, Integer::sum);
        }
        System.out.println("several damages: " + counts);
        assertThat(counts).containsOnlyKeys("lost", "refused", "repaired", "unharmed");
    }

    private static String outcome(MemoryDisk disk, boolean alone) {
        return switch (Recovery.open(disk, WalHarness.IDENTITY, alone, WalHarness.LIMITS)) {
            case RecoveryResult.Refused(String reason) -> {
                assertThat(reason).isNotBlank().doesNotContain("\n");
                yield "refused";
            }
            case RecoveryResult.Recovered recovered when recovered.isLost() -> {
                assertThat(recovered.warnings()).isNotEmpty();
                yield "lost";
            }
            case RecoveryResult.Recovered recovered -> {
                disk.close();
                WalModel found = new WalModel();
                WalHarness.reopen(disk, alone, found);
                List<ModelEntry> log = found.states.getLast();
                if (recovered.warnings().isEmpty()) {
                    assertThat(log).isEqualTo(expected.states.getLast());
                    assertThat(found.hardStates.getLast()).isEqualTo(expected.hardStates.getLast());
                    yield "unharmed";
                }
                for (int i = 0; i < log.size(); i++) {
                    int at = i;
                    ModelEntry slot = log.get(i);
                    assertThat(expected.states)
                            .as("%s at %d after %s", slot, i + 1, recovered.warnings())
                            .anyMatch(state -> at < state.size() && isOf(state.get(at), slot));
                }
                yield "repaired";
            }
        };
    }

    /** A suspect entry keeps only its term. */
    private static boolean isOf(ModelEntry written, ModelEntry found) {
        return found.text() == null ? written.term() == found.term() : written.equals(found);
    }

    private static String kind(String file) {
        return file.replaceFirst("-.*", "");
    }

    /** Classifies the result of recovery; only unacknowledged data may be missing. */
    private static String outcome(MemoryDisk disk, boolean alone, String file) {
        return switch (Recovery.open(disk, WalHarness.IDENTITY, alone, WalHarness.LIMITS)) {
            case RecoveryResult.Refused(String reason) -> {
                assertThat(reason)
                        .matches(r -> r.contains(file) || r.contains("a segment is missing"));
                yield "refused";
            }
            case RecoveryResult.Recovered recovered when recovered.isLost() -> {
                assertThat(recovered.warnings()).anyMatch(line -> line.startsWith(file));
                // After compaction, only the manifest records who the members are.
                yield alone && !file.startsWith("manifest-") ? "WRONG" : "lost";
            }
            case RecoveryResult.Recovered recovered -> {
                disk.close();
                WalModel found = new WalModel();
                WalHarness.reopen(disk, alone, found);
                List<ModelEntry> log = found.states.getLast();
                List<ModelEntry> want = expected.states.getLast();
                boolean whole =
                        log.equals(want)
                                && found.hardStates.getLast().equals(expected.hardStates.getLast());
                String warning = String.join(";", recovered.warnings());
                if (warning.isEmpty()) {
                    yield whole ? "silent" : "WRONG";
                }
                if (whole) {
                    yield "repaired";
                }
                boolean prefix = log.equals(want.subList(0, Math.min(log.size(), want.size())));
                if (alone && prefix && warning.contains("side file")) {
                    assertThat(disk.list()).anyMatch(name -> name.startsWith("aside-"));
                    yield "cut aside";
                }
                yield !alone && recovered.suspectFrom() <= recovered.log().last()
                        ? "suspect"
                        : "WRONG";
            }
        };
    }
}
