package io.jangada.simtools.kubernetes;

import static io.jangada.simtools.backup.BackupViolation.require;

import io.jangada.node.SnapshotPolicy;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.simtools.backup.BackupRun;
import io.jangada.simtools.storage.RowTally;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pods, network, client and checks of one seed, on one thread and virtual time. A failed check
 * throws.
 */
final class SimRelease {
    static final int PODS = 5;

    /** The latency of the network is one tick. */
    private static final int TICKS_PER_SECOND = 10;

    private static final int SETTLE_SECONDS_MAX = 180;
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final SnapshotPolicy FREQUENT_SNAPSHOTS =
            new SnapshotPolicy(
                    1 << 20,
                    25,
                    SnapshotPolicy.DEFAULT.time(),
                    1 << 20,
                    5,
                    1 << 20,
                    SnapshotPolicy.DEFAULT.fetchTimeout());

    final Choice choice;
    final SimApiServer api;
    final List<SimPod> pods = new ArrayList<>();
    final List<Runnable> inFlight = new ArrayList<>();
    final Set<String> acknowledged = new TreeSet<>();
    final SimBackupService backups;
    final SnapshotPolicy snapshots;

    /** One bit for each pod, which says on which side of the partition it is. */
    int partition;

    boolean hasWrongDomain;
    int volumesMovedAside;

    /**
     * Random for each installation. The copies of a backup that first start in the same one share a
     * history.
     */
    long installation;

    private final RowTally tally;
    private long ticks;

    SimRelease(BackupRun run) {
        this.tally = run.tally();
        this.choice = KeyedRandom.of(run.seed(), "release", 0);
        this.api = new SimApiServer(choice);
        this.snapshots = choice.happens(0.5) ? SnapshotPolicy.DEFAULT : FREQUENT_SNAPSHOTS;
        this.backups = new SimBackupService(this, run);
        for (int ordinal = 0; ordinal < PODS; ordinal++) {
            pods.add(new SimPod(this, ordinal));
        }
    }

    long now() {
        return ticks * (1_000_000_000 / TICKS_PER_SECOND);
    }

    Instant trueTime() {
        return START.plusNanos(now());
    }

    boolean connects(int from, int to) {
        return !hasWrongDomain && ((partition >> from) & 1) == ((partition >> to) & 1);
    }

    List<SimPod> wantedPods() {
        return pods.subList(0, api.replicas);
    }

    List<SimPodMember> members() {
        List<SimPodMember> running = new ArrayList<>();
        for (SimPod pod : pods) {
            if (pod.member != null) {
                running.add(pod.member);
            }
        }
        return running;
    }

    long historyThatLists(ServerId id) {
        return members().stream()
                .filter(member -> member.members().all().contains(id))
                .findFirst()
                .orElseThrow()
                .volume
                .history;
    }

    void runSeconds(long seconds) {
        long end = ticks + seconds * TICKS_PER_SECOND;
        while (ticks < end) {
            tick();
        }
    }

    /** A backup that blocks calls this from within. */
    void tick() {
        ticks++;
        inFlight.forEach(Runnable::run);
        inFlight.clear();
        pods.forEach(SimPod::tick);
        List<SimPodMember> ready = members();
        ready.removeIf(member -> !member.isReady());
        for (SimPodMember member : ready) {
            require(
                    member.volume.history == ready.getFirst().volume.history,
                    "RL2",
                    "two histories are ready behind the Service");
        }
        if (!ready.isEmpty() && choice.happens(0.03)) {
            ready.get(choice.below(ready.size())).write(SimVolume.WRITE_PREFIX + ticks);
        }
        if (!ready.isEmpty() && choice.happens(0.03)) {
            ready.get(choice.below(ready.size())).proposeRandom();
        }
        members().forEach(member -> member.backup.tick());
    }

    /**
     * Requires that exactly the wanted pods become ready voters, with every write that is
     * acknowledged by now.
     */
    void settle() {
        Set<String> expected = Set.copyOf(acknowledged);
        int seconds = 0;
        do {
            require(
                    seconds++ < SETTLE_SECONDS_MAX,
                    "RL3",
                    "the pods are not all ready with all writes");
            runSeconds(1);
        } while (!isSettled(expected));
    }

    private boolean isSettled(Set<String> expected) {
        return members().size() == api.replicas
                && wantedPods().stream().allMatch(SimPod::isReady)
                && members().stream()
                        .allMatch(member ->
                                member.describeCluster() != null
                                        && member.members().voters().size() == api.replicas
                                        && member.members().learners().isEmpty()
                                        && SimVolume.writesIn(member.database.store())
                                                .containsAll(expected));
    }

    void onReplaced(int ordinal, SimVolume old, boolean isDeleted) {
        trace("pod " + ordinal + (isDeleted ? " deletes its data" : " moves its data aside"));
        if (!isDeleted) {
            volumesMovedAside++;
            return;
        }
        Set<String> lost = new TreeSet<>(old.writes);
        for (SimPod pod : pods) {
            if (pod.volume != null) {
                lost.removeAll(pod.volume.writes);
            }
        }
        require(lost.isEmpty(), "RL1", "a pod deleted the last copy of " + lost);
    }

    void trace(String event) {
        backups.oracle.trace(event);
    }

    void count(String event) {
        trace(event);
        tally.count(event);
    }
}
