package io.jangada.simtools.kubernetes;

import static io.jangada.sim.internal.check.ViolationError.require;

import io.jangada.node.SnapshotPolicy;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.SimNetwork;
import io.jangada.sim.internal.cluster.SimRun;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The pods, client and checks of one seed. A failed check throws. */
final class SimRelease {
    static final int PODS = 5;

    /** The interval of the kubelets and the client, and the latency of the network. */
    static final long TICK_NANOS = 100_000_000;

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

    final SimRun run;
    final SimNetwork network;
    final Choice choice;
    final SimApiServer api;
    final List<SimPod> pods = new ArrayList<>();

    final Set<String> acknowledged = new TreeSet<>();
    final SimBackupService backups;
    final SnapshotPolicy snapshots;

    boolean hasWrongDomain;
    int volumesMovedAside;

    /**
     * Random for each installation. The copies of a backup that first start in the same one share a
     * history.
     */
    long installation;

    SimRelease(SimRun run, Path scratchFile) {
        this.run = run;
        this.network = new SimNetwork(run, PODS, TICK_NANOS, TICK_NANOS, true);
        this.choice = run.choice("release");
        this.api = new SimApiServer(choice);
        this.snapshots = choice.happens(0.5) ? SnapshotPolicy.DEFAULT : FREQUENT_SNAPSHOTS;
        this.backups = new SimBackupService(this, scratchFile);
        for (int ordinal = 0; ordinal < PODS; ordinal++) {
            pods.add(new SimPod(this, ordinal));
        }
    }

    long now() {
        return run.now();
    }

    Instant trueTime() {
        return START.plusNanos(now());
    }

    boolean connects(int from, int to) {
        return !hasWrongDomain && network.isOpen(from, to);
    }

    /** Splits the pods by their bits in {@code sides}. */
    void partition(int sides) {
        trace("partition " + Integer.toBinaryString(sides));
        network.partition((from, to) -> ((sides >> from) & 1) != ((sides >> to) & 1));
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
        long end = now() + TimeUnit.SECONDS.toNanos(seconds);
        while (now() < end) {
            tick();
        }
    }

    /** A backup that blocks calls this from within. */
    void tick() {
        run.runFor(TICK_NANOS);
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
            ready.get(choice.below(ready.size()))
                    .write(SimVolume.WRITE_PREFIX + now() / TICK_NANOS);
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
        run.trace(event);
    }

    void count(String event) {
        run.record(event);
    }
}
