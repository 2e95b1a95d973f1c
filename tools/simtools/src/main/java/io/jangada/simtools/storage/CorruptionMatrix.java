package io.jangada.simtools.storage;

import io.jangada.node.ClusterVersion;
import io.jangada.node.boot.LogPosition;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.disk.StoredRecord;
import io.jangada.simtools.storage.Tally.Part;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Three members have four committed entries each, and every subset of these twelve copies is
 * corrupted (Protocol-Aware Recovery, FAST '18). The cluster then starts and must serve all four
 * entries if each has an intact copy, and otherwise be unavailable and name a lost entry.
 */
final class CorruptionMatrix {
    private static final int ENTRIES = 4;
    private static final int COMBINATIONS = 1 << (ThreeMemberCluster.SIZE * ENTRIES);

    private final int step;

    /** Runs every {@code step}th combination. */
    CorruptionMatrix(int step) {
        this.step = step;
    }

    /** The ways in which a copy of an entry is corrupted. */
    enum CorruptionKind {
        FLIPPED,
        ZEROED,
        UNREADABLE;

        void apply(SimDisk disk, String file, int at) {
            int sector = at - at % SimDisk.UNIT;
            switch (this) {
                case FLIPPED -> disk.flip(file, at, 0);
                case ZEROED -> disk.zero(file, sector, SimDisk.UNIT);
                case UNREADABLE -> disk.unreadable(file, at);
            }
        }
    }

    List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        for (CorruptionKind kind : CorruptionKind.values()) {
            for (int combination = 0; combination < COMBINATIONS; combination += step) {
                int chosen = combination;
                parts.add(tally -> checkCase(kind, chosen, tally));
            }
        }
        return parts;
    }

    private static void checkCase(CorruptionKind kind, int combination, Tally tally) {
        Choice choice = KeyedRandom.of(combination, "matrix", kind.name().length());
        ThreeMemberCluster cluster =
                ThreeMemberCluster.start(
                        choice, ThreeMemberCluster.SMALL_SEGMENTS, ClusterVersion.LATEST);
        cluster.write(ENTRIES);
        cluster.stopAll();
        Set<LogPosition> lost = new LinkedHashSet<>();
        for (int entry = 0; entry < ENTRIES; entry++) {
            long index = cluster.committed() - entry;
            int copies = 0;
            for (int member = 0; member < ThreeMemberCluster.SIZE; member++) {
                if ((combination >>> (member * ENTRIES + entry) & 1) == 1) {
                    corruptEntry(kind, cluster.hosts().get(member).disk, index);
                    copies++;
                }
            }
            if (copies == ThreeMemberCluster.SIZE) {
                lost.add(cluster.committedEntry(index));
            }
        }
        tally.count("combinations, " + kind);
        tally.count((lost.isEmpty() ? "recoverable, " : "beyond recovery, ") + kind);
        try {
            cluster.startAll();
            if (lost.isEmpty()) {
                cluster.requireRecovered();
            } else {
                cluster.requireStopsNaming(lost);
            }
            tally.count((lost.isEmpty() ? "correct, " : "safely unavailable, ") + kind);
        } catch (ViolationError failure) {
            tally.count("wrong");
            tally.recordViolation(
                    "%s (%s, %03x)".formatted(failure.violation(), kind, combination));
        }
    }

    private static void corruptEntry(CorruptionKind kind, SimDisk disk, long index) {
        List<StoredRecord> copies =
                StoredRecord.readAll(disk).stream()
                        .filter(record -> record.isEntry() && record.index() == index)
                        .toList();
        if (copies.size() != 1) {
            throw new IllegalStateException(
                    "expected one copy of entry " + index + " on the disk, found " + copies);
        }
        StoredRecord record = copies.getFirst();
        kind.apply(disk, record.file(), record.offset() + record.bytes() / 2);
    }
}
