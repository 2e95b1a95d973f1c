package io.jangada.sim.internal.cluster;

import io.jangada.node.Member;
import io.jangada.node.NodeMetrics;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.HealingGoal;
import io.jangada.sim.world.MinimumActivity;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The last phase of a run, which checks liveness (L1). All faults stop and a majority is restarted;
 * each other host is restarted too or stays down for good. Within a time limit there must be one
 * leader, every client must have its response, and all healthy members must have converged.
 */
final class HealingPhase<R> {
    /** The time limit of each condition, in maximum election timeouts. */
    private static final int ELECTION_TIMEOUTS_MAX = 20;

    /** Added to the time limit for the clients' timeouts and pauses. */
    private static final long CLIENT_ALLOWANCE_NANOS = 20_000_000_000L;

    private final SimWorld<R> world;
    private final Choice choice;
    private final List<HealingGoal> goals = new ArrayList<>();

    HealingPhase(SimWorld<R> world, Choice choice) {
        this.world = world;
        this.choice = choice;
    }

    void addGoal(HealingGoal goal) {
        goals.add(goal);
    }

    void run() {
        if (world.oracle().violation() != null) {
            return;
        }
        world.trace("! all faults stop");
        world.network().heal();
        List<SimHost<R>> healthy = chooseHealthyHosts();
        if (!world.setup().changes() && healthy.size() <= world.hosts().size() / 2) {
            world.coverage().count(MinimumActivity.NO_MAJORITY);
            return;
        }
        long now = world.eventQueue().now();
        for (SimHost<R> host : world.hosts()) {
            host.diskFaults.heal();
            host.clock.setRate(now, 1);
            if (healthy.contains(host)) {
                host.interruptStartAfter = -1;
                host.corruptOnNextStart = false;
                host.start();
            } else {
                host.powerCut();
                host.startRefusal = "permanently down";
            }
        }
        long enough = world.workload().acknowledged() + 3;
        if (await("writes are acknowledged", () -> world.workload().acknowledged() >= enough)
                && awaitCatchUpUnderWrites(healthy)
                && runToMinimumActivity()) {
            world.workload().stop();
            boolean converged =
                    await("every client has its response", world.workload()::isIdle)
                            && goals.stream().allMatch(goal -> awaitGoal(goal, healthy))
                            && await(
                                    "all members have converged under one leader",
                                    () ->
                                            hasOneLeader(healthy)
                                                    && world.oracle()
                                                            .haveConverged(members(healthy)));
            if (converged && awaitRepairs(healthy) && checkReadsAfterFailover(healthy)) {
                world.coverage().count("healed");
            }
        }
    }

    /**
     * Waits until each member with a durable state machine follows the log again while the clients
     * still write. A member that needs one snapshot after another never does.
     */
    private boolean awaitCatchUpUnderWrites(List<SimHost<R>> healthy) {
        long committed = world.oracle().committed();
        return await(
                "every member applies new commands from the log",
                () ->
                        healthy.stream()
                                .filter(this::mustParticipate)
                                .map(host -> host.durable)
                                .allMatch(host ->
                                        host == null || host.check().lastCommand() > committed));
    }

    private boolean awaitGoal(HealingGoal awaited, List<SimHost<R>> healthy) {
        boolean reached =
                awaitNothingMissing(awaited.invariant(), () -> awaited.missing(members(healthy)));
        if (reached) {
            awaited.onReached();
        }
        return reached;
    }

    /** Waits until each member has scrubbed its whole log once more, and knows of no damage. */
    private boolean awaitRepairs(List<SimHost<R>> healthy) {
        if (world.find(LogDamageInjector.class).isEmpty()) {
            return true;
        }
        for (SimHost<R> host : healthy) {
            Member<R> member = host.member();
            if (member == null || !mustParticipate(host)) {
                continue;
            }
            NodeMetrics metrics = member.metrics();
            long passes = metrics.scrubPasses() + 2; // A pass may be in progress.
            if (!await(
                    host.id + " has repaired every damaged entry",
                    () ->
                            !member.equals(host.member())
                                    || (metrics.scrubPasses() >= passes
                                            && metrics.damagedEntries() == 0))) {
                return false;
            }
            world.coverage().count(LogDamageInjector.REPAIRED, metrics.entriesRepaired());
        }
        return true;
    }

    /**
     * Keeps the clients working until the run has reached its minimum activity. Returns false on a
     * violation.
     */
    private boolean runToMinimumActivity() {
        if (world.setup().troubled() < MinimumActivity.LENGTH_NANOS) {
            return true;
        }
        long end = world.eventQueue().now() + MinimumActivity.EXTENSION_MAX_NANOS;
        while (world.eventQueue().now() < end
                && !MinimumActivity.isReached(
                        world.eventQueue().events(), world.workload().acknowledged())) {
            if (!world.runUntil(world.eventQueue().now() + world.setup().core().heartbeat())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Crashes the leader once more, and checks that every member then serves a read without any new
     * write.
     */
    private boolean checkReadsAfterFailover(List<SimHost<R>> healthy) {
        for (SimHost<R> host : healthy) {
            if (host.isLeader()) {
                host.crash();
                world.eventQueue().after(world.setup().core().heartbeat(), host::start);
                break;
            }
        }
        TreeSet<Integer> served = new TreeSet<>();
        TreeSet<Integer> inFlight = new TreeSet<>();
        return await(
                "every member serves a read without a new write",
                () -> {
                    for (SimHost<R> host : healthy) {
                        Member<R> member = host.member();
                        if (member != null
                                && !served.contains(host.number)
                                && inFlight.add(host.number)) {
                            var unused =
                                    member.read(ReadMode.READ_INDEX)
                                            .thenAccept(outcome -> {
                                                inFlight.remove(host.number);
                                                if (outcome instanceof ReadOutcome.Ready) {
                                                    served.add(host.number);
                                                }
                                            });
                        }
                        if (member == null) {
                            inFlight.remove(host.number);
                        }
                    }
                    return healthy.stream()
                            .allMatch(
                                    host -> !mustParticipate(host) || served.contains(host.number));
                });
    }

    private List<SimHost<R>> chooseHealthyHosts() {
        List<SimHost<R>> starting = new ArrayList<>();
        for (SimHost<R> host : world.hosts()) {
            if (host.startRefusal == null) {
                starting.add(host);
            }
        }
        int majority = world.hosts().size() / 2 + 1;
        while (!world.setup().changes()
                && !world.needsAllHosts()
                && starting.size() > majority
                && choice.happens(0.5)) {
            starting.remove(choice.below(starting.size()));
        }
        return starting;
    }

    /**
     * A member whose last batch is corrupt and may have been acknowledged cannot vote until a
     * leader repairs it.
     */
    private boolean canVote(SimHost<R> host) {
        return !world.oracle().isSuspect(host.id);
    }

    private boolean isMajorityUp(Predicate<SimHost<R>> condition) {
        return world.hosts().stream().filter(SimHost::isUp).filter(condition).count()
                > world.hosts().size() / 2;
    }

    /** Returns the healthy hosts that are members according to the leader's log. */
    private List<ServerId> members(List<SimHost<R>> healthy) {
        return healthy.stream().filter(this::mustParticipate).map(host -> host.id).toList();
    }

    /**
     * Returns whether the host must take part. It need not if it has only now found earlier
     * corruption and refuses to start, or if a change that waited for the next leader has only now
     * removed it.
     */
    private boolean mustParticipate(SimHost<R> host) {
        return host.startRefusal == null && isMember(host);
    }

    private boolean isMember(SimHost<R> host) {
        return world.hosts().stream()
                .filter(SimHost::isLeader)
                .allMatch(leader -> world.oracle().members(leader.id).all().contains(host.id));
    }

    private boolean hasOneLeader(List<SimHost<R>> healthy) {
        return healthy.stream().filter(SimHost::isLeader).count() == 1;
    }

    /**
     * Runs until {@code condition} holds. Returns false on a violation or a timeout; a timeout is a
     * violation too, unless it is excused.
     */
    private boolean await(String what, BooleanSupplier condition) {
        return awaitNothingMissing("L1", () -> condition.getAsBoolean() ? null : what);
    }

    private boolean awaitNothingMissing(String invariant, Supplier<@Nullable String> missing) {
        long step = world.setup().core().heartbeat();
        long longest = 2 * world.setup().core().electionTimeoutMin();
        long end =
                world.eventQueue().now() + ELECTION_TIMEOUTS_MAX * longest + CLIENT_ALLOWANCE_NANOS;
        for (String what = missing.get(); what != null; what = missing.get()) {
            if (world.eventQueue().now() >= end) {
                reportTimeout(invariant, what);
                return false;
            }
            if (!world.runUntil(world.eventQueue().now() + step)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether corruption explains why no majority can vote. To recovery, garbage that a
     * power cut leaves in the last batch is corruption too.
     */
    private boolean isExcused() {
        return !isMajorityUp(this::canVote)
                && (world.hosts().stream().anyMatch(host -> host.corrupted)
                        || isMajorityUp(host -> canVote(host) || host.mayFindGarbage()));
    }

    private void reportTimeout(String invariant, String what) {
        if (!isExcused()) {
            world.oracle()
                    .report(
                            invariant,
                            "after all faults stopped, the run timed out waiting until " + what);
        } else {
            world.coverage().count(MinimumActivity.EXCUSED);
        }
    }
}
