package io.jangada.sim.testkit;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Settings;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The cluster and the faults of one seed. Unlike the families that test Jangada itself, every seed
 * has frequent snapshots and every kind of fault, so that a short run reaches both kinds of
 * restore: at a restart, and over the old state of a member that fell behind.
 */
record Scenario(long seed, Setup setup, List<Fault> faults) {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;
    private static final Settings RAFT = Settings.of(50, 200);
    private static final int BLOCK_BYTES = 4096;

    /** Room for the headers that a member puts before a command. */
    private static final int HEADER_BYTES = 2048;

    /** The faults begin once the cluster has a leader and some state. */
    private static final long QUIET_NANOS = SECOND;

    private enum Episode {
        CRASH,
        POWER_CUT,
        PARTITION,
        LEADER_PARTITION,
        DISK_ERROR,
        LOSSY_NETWORK,
        JOIN,
        REMOVE
    }

    static Scenario of(long seed, int voters, long nanos, int maxCommandBytes) {
        Choice random = KeyedRandom.of(seed, "scenario", 0);
        Setup setup = setup(random, voters, nanos, maxCommandBytes);
        List<Episode> all = List.of(Episode.values());
        long slots = Math.max(all.size(), (nanos - QUIET_NANOS) / SECOND);
        long slotNanos = (nanos - QUIET_NANOS) / slots;
        List<Episode> remaining = new ArrayList<>(all);
        List<Fault> faults = new ArrayList<>();
        boolean joined = false;
        for (int slot = 0; slot < slots; slot++) {
            if (remaining.isEmpty()) {
                // A removed id cannot join again, so further changes would only shrink the cluster.
                remaining.addAll(EnumSet.complementOf(EnumSet.of(Episode.JOIN, Episode.REMOVE)));
            }
            Episode episode = remaining.remove(random.below(remaining.size()));
            if (episode == Episode.JOIN || episode == Episode.REMOVE) {
                // The join comes first, so that even a single voter can be removed.
                episode = joined ? Episode.REMOVE : Episode.JOIN;
                joined = true;
            }
            long at = QUIET_NANOS + slot * slotNanos + random.between(0, slotNanos / 2);
            faults.add(fault(episode, at, random.between(slotNanos / 2, slotNanos), setup, random));
        }
        faults.sort(Comparator.comparingLong(Fault::at));
        return new Scenario(seed, setup, faults);
    }

    private static Setup setup(Choice random, int voters, long nanos, int maxCommandBytes) {
        int payloadBytes = maxCommandBytes + HEADER_BYTES;
        long segmentBytes = (payloadBytes / BLOCK_BYTES + 32L) * BLOCK_BYTES;
        Limits limits =
                new Limits(segmentBytes, 16 << 10, payloadBytes, 4 << 20, 1 << 20, 1 << 20, 64);
        // A longer run has a larger state, and no more snapshots than a short one.
        long entries = random.between(10, 25) * Math.max(1, nanos / (10 * SECOND));
        SnapshotPolicy snapshots =
                new SnapshotPolicy(
                        1 << 30, entries, 3600 * SECOND, 0, 0, 1 << 30, 4 * RAFT.heartbeat());
        long disk = random.spread(50_000, 2 * MS);
        long network = random.spread(100_000, 3 * MS);
        Setup.Pace pace = new Setup.Pace(1_000, MS, disk, 4 * disk, network, 3 * network, true);
        return new Setup(
                voters + 1, voters, RAFT, limits, 5_000, 1024, nanos, false, snapshots, pace);
    }

    private static Fault fault(Episode episode, long at, long length, Setup setup, Choice random) {
        int leader = 0;
        int voter = 1 + random.below(setup.voters());
        int target = random.happens(0.5) ? leader : voter;
        return switch (episode) {
            case CRASH -> new Fault.Crash(at, target, length);
            case POWER_CUT ->
                    new Fault.PowerCut(
                            at,
                            random.happens(0.5) ? everyMember(setup) : List.of(target),
                            length / 4);
            case PARTITION -> isolate(voter, at, length, setup);
            case LEADER_PARTITION -> isolate(leader, at, length, setup);
            case DISK_ERROR ->
                    new Fault.DiskFault(
                            at,
                            target,
                            random.happens(0.5) ? SimDisk.Kind.WRITE : SimDisk.Kind.FORCE,
                            "",
                            SimDisk.Fault.IO_ERROR);
            case LOSSY_NETWORK -> new Fault.Storm(at, length, 0.1, 0.1, 0.1);
            case JOIN -> new Fault.Change(at, leader, Fault.What.JOIN, voter, voter);
            case REMOVE -> new Fault.Change(at, leader, Fault.What.REMOVE, voter, voter);
        };
    }

    private static List<Integer> everyMember(Setup setup) {
        return IntStream.rangeClosed(1, setup.members()).boxed().toList();
    }

    private static Fault isolate(int member, long at, long length, Setup setup) {
        List<Fault.Link> links = new ArrayList<>();
        for (int other : everyMember(setup)) {
            links.add(new Fault.Link(member, other));
            links.add(new Fault.Link(other, member));
        }
        return new Fault.Cut(at, length, links, "isolate");
    }
}
