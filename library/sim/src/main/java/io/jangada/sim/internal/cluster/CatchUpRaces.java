package io.jangada.sim.internal.cluster;

import io.jangada.node.Frame;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.Fault;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Makes members catch up at moments that random faults hardly ever hit. The members must retain no
 * log behind a snapshot. A change of the addresses serves as an entry that every workload accepts.
 */
public final class CatchUpRaces<R> implements Extension {
    /** A race, and the catching up after it, usually end within this time. */
    private static final int RACE_HEARTBEATS = 8;

    private static final int RESTART_ELECTION_TIMEOUTS_MAX = 40;

    private final SimWorld<R> world;
    private final Choice choice;
    private long busyUntil;
    private int races;
    private @Nullable SimHost<R> muted;

    public CatchUpRaces(SimWorld<R> world) {
        this.world = world;
        this.choice = world.choice("catch-up races");
    }

    @Override
    public void begin() {
        world.repeatDuringFaults(
                choice, 4 * RACE_HEARTBEATS * world.heartbeat(), this::startNextRace);
    }

    @Override
    public boolean onSend(SimHost<?> from, SimHost<?> to, Frame frame) {
        return !from.equals(muted);
    }

    private void startNextRace() {
        SimHost<R> leader = claimLeader();
        if (leader == null) {
            return;
        }
        List<SimHost<R>> followers = world.peers(leader);
        SimHost<R> follower = followers.get(choice.below(followers.size()));
        switch (races++ % 4) {
            case 0 -> snapshotDuringChange(leader, follower);
            case 1 -> snapshotInsideLog(leader, follower);
            case 2 -> abandonChange(leader);
            default -> restartWithLaggingFollower(leader, follower);
        }
    }

    /**
     * Tries to make a follower restore a snapshot within a few heartbeats, unless another race is
     * running.
     */
    public void provokeRestore(ServerId follower) {
        SimHost<R> host = world.host(follower);
        SimHost<R> leader = host.isLeader() ? null : claimLeader();
        if (leader != null) {
            snapshotDuringChange(leader, host);
        }
    }

    /**
     * Reserves the time for a race and returns the leader, or returns null if no race can start.
     */
    private @Nullable SimHost<R> claimLeader() {
        List<SimHost<R>> leaders = world.leadingHosts();
        if (world.now() < busyUntil
                || !hasTimeForRace()
                || leaders.size() != 1
                || world.setup().voters() < 3) {
            return null;
        }
        busyUntil = raceEnd();
        return leaders.getFirst();
    }

    private boolean hasTimeForRace() {
        return raceEnd() < world.setup().troubled();
    }

    private long raceEnd() {
        return world.now() + RACE_HEARTBEATS * world.heartbeat();
    }

    /**
     * The leader takes a snapshot just before a configuration entry. The follower is away so
     * briefly that it restores the snapshot before any of its timeouts expires.
     */
    private void snapshotDuringChange(SimHost<R> leader, SimHost<R> follower) {
        isolate(follower, 2 * world.heartbeat());
        changeAddresses(leader);
        afterHeartbeats(
                1,
                () -> {
                    saveSnapshot(leader);
                    changeAddresses(leader);
                });
    }

    /**
     * The follower stores entries on both sides of the leader's snapshot. Its acknowledgements are
     * lost, and it forgets that the entries are committed.
     */
    private void snapshotInsideLog(SimHost<R> leader, SimHost<R> follower) {
        muted = follower; // A partition would close the connection that carries the entries.
        changeAddresses(leader);
        afterHeartbeats(
                1,
                () -> {
                    saveSnapshot(leader);
                    changeAddresses(leader);
                });
        afterHeartbeats(
                2,
                () -> {
                    muted = null;
                    crashWithoutCommitHint(follower);
                    world.network().reset(leader, follower);
                });
        afterHeartbeats(3, follower::start);
    }

    /** Only the leader stores a configuration, which the next leader's entries then replace. */
    private void abandonChange(SimHost<R> leader) {
        long nanos = 3 * world.electionTimeout();
        busyUntil += nanos;
        isolate(leader, nanos);
        changeAddresses(leader);
    }

    /** The follower falls behind every log, and the others store entries beyond their snapshots. */
    private void restartWithLaggingFollower(SimHost<R> leader, SimHost<R> follower) {
        if (!world.faults().isEmpty() || !(world.workload() instanceof StoreWorkload)) {
            return; // Another fault, or a workload's own accident, could cost the majority.
        }
        busyUntil = Long.MAX_VALUE;
        follower.crash();
        long missedIndex = world.oracle().committed() + 1;
        compactPast(missedIndex, leader, follower);
    }

    /** A checkpoint waits for the engine's flush, which can take seconds. */
    private void compactPast(long index, SimHost<R> leader, SimHost<R> follower) {
        if (!hasTimeForRace()) {
            return;
        }
        changeAddresses(leader);
        List<SimHost<R>> retaining =
                world.peers(follower).stream().filter(host -> retains(host, index)).toList();
        if (retaining.isEmpty()) {
            afterHeartbeats(RACE_HEARTBEATS, () -> restartBareMajority(follower));
        } else {
            retaining.forEach(this::saveSnapshot);
            afterHeartbeats(2, () -> compactPast(index, leader, follower));
        }
    }

    private boolean retains(SimHost<R> host, long index) {
        Member<R> member = host.member();
        return member == null || member.status().firstLogIndex() <= index;
    }

    /** The next leader can commit nothing until it has sent the follower a snapshot. */
    private void restartBareMajority(SimHost<R> follower) {
        world.hosts().forEach(this::crashWithoutCommitHint);
        follower.start();
        world.peers(follower).subList(0, world.hosts().size() / 2).forEach(SimHost::start);
        awaitCommitAfter(
                world.oracle().committed(),
                world.now() + RESTART_ELECTION_TIMEOUTS_MAX * world.electionTimeout());
    }

    private void awaitCommitAfter(long index, long deadline) {
        if (world.oracle().committed() > index || !world.isFaultPhase()) {
            world.hosts().forEach(SimHost::start);
            busyUntil = raceEnd();
        } else if (world.now() >= deadline) {
            world.report(
                    "L1",
                    "a restarted majority with a lagging follower commits nothing after entry "
                            + index);
        } else {
            afterHeartbeats(1, () -> awaitCommitAfter(index, deadline));
        }
    }

    /** The hint is never fsynced, so no member may depend on it. */
    private void crashWithoutCommitHint(SimHost<R> host) {
        host.crash();
        if (host.disk.has(DiskFaultModel.COMMIT_HINT)) {
            host.disk.remove(DiskFaultModel.COMMIT_HINT);
        }
    }

    private void saveSnapshot(SimHost<R> host) {
        Member<R> member = host.member();
        if (member != null) {
            var _ = member.saveSnapshot();
        }
    }

    private void changeAddresses(SimHost<R> leader) {
        world.faultInjector.apply(
                new Fault.Change(world.now(), leader.number + 1, Fault.What.MOVE, 1, 1));
    }

    private void isolate(SimHost<R> host, long nanos) {
        for (SimHost<R> peer : world.peers(host)) {
            world.faultInjector.cut(host, peer, nanos);
            world.faultInjector.cut(peer, host, nanos);
        }
    }

    private void afterHeartbeats(int count, Runnable action) {
        world.after(count * world.heartbeat(), action);
    }
}
