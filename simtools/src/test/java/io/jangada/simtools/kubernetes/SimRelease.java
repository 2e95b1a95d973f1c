package io.jangada.simtools.kubernetes;

import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.chance.KeyedRandom;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pods, network, client and checks of one seed, on one thread and virtual time. A failed check
 * throws, with the trace.
 */
final class SimRelease {
    static final int PODS = 5;

    /** The latency of the network is one tick. */
    private static final int TICKS_PER_SECOND = 10;

    private static final int SETTLE_SECONDS_MAX = 180;

    final Choice choice;
    final SimApiServer api;
    final List<SimPod> pods = new ArrayList<>();
    final List<Runnable> inFlight = new ArrayList<>();
    final Set<String> acknowledged = new TreeSet<>();
    final List<String> events = new ArrayList<>();

    /** One bit for each pod, which says on which side of the partition it is. */
    int partition;

    boolean hasWrongDomain;
    int volumesMovedAside;

    /**
     * Random for each installation. The copies of a backup that first start in the same one share a
     * history.
     */
    long installation;

    private final long seed;
    private long ticks;

    SimRelease(long seed) {
        this.seed = seed;
        this.choice = KeyedRandom.of(seed, "release", 0);
        this.api = new SimApiServer(choice);
        for (int ordinal = 0; ordinal < PODS; ordinal++) {
            pods.add(new SimPod(this, ordinal));
        }
    }

    long now() {
        return ticks * (1_000_000_000 / TICKS_PER_SECOND);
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
        for (long left = seconds * TICKS_PER_SECOND; left > 0; left--) {
            ticks++;
            inFlight.forEach(Runnable::run);
            inFlight.clear();
            pods.forEach(SimPod::tick);
            List<SimPodMember> ready = members();
            ready.removeIf(member -> !member.isReady());
            for (SimPodMember member : ready) {
                require(
                        member.volume.history == ready.getFirst().volume.history,
                        "two histories are ready behind the Service");
            }
            if (!ready.isEmpty() && choice.happens(0.03)) {
                ready.get(choice.below(ready.size())).write("w" + ticks);
            }
        }
    }

    /**
     * Requires that exactly the wanted pods become ready voters, with every write that is
     * acknowledged by now.
     */
    void settle() {
        Set<String> expected = Set.copyOf(acknowledged);
        int seconds = 0;
        do {
            require(seconds++ < SETTLE_SECONDS_MAX, "the pods are not all ready with all writes");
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
                                        && member.writes.containsAll(expected));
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
        require(lost.isEmpty(), "a pod deleted the last copy of " + lost);
    }

    void trace(String event) {
        events.add(now() / 1_000_000 + " ms: " + event);
    }

    void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(
                    "seed %d: %s%n%s".formatted(seed, violation, String.join("\n", events)));
        }
    }
}
