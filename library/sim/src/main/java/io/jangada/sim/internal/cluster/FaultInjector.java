package io.jangada.sim.internal.cluster;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.Members;
import io.jangada.sim.internal.world.Fault;

import java.util.ArrayList;
import java.util.List;

/** Injects the scheduled faults into a running simulation, and counts which take effect. */
final class FaultInjector<R> {
    /** The time within which a cluster should have a leader after all hosts regain power. */
    private static final long LEADER_DEADLINE_NANOS = 5_000_000_000L;

    /** How many times, and at which interval, a power cut polls for a disk with pending writes. */
    private static final int POLLS_MAX = 200;

    private static final long POLL_NANOS = 500_000;

    private final SimWorld<R> world;

    /** The latest end of any fault so far. */
    private long busyUntil;

    /** The faults that wait for the next leader. */
    private final List<Fault.Elected> waiting = new ArrayList<>();

    FaultInjector(SimWorld<R> world) {
        this.world = world;
    }

    /** Called when a member becomes the leader. */
    void onLeaderElected() {
        for (Fault.Elected each : waiting) {
            world.after(each.later(), () -> inject(each.then()));
        }
        waiting.clear();
    }

    /**
     * Returns the host with this number. Number 0 is the current leader, or the first host if there
     * is none.
     */
    private SimHost<R> host(int member) {
        for (SimHost<R> host : world.hosts()) {
            if (member == 0 ? host.isLeader() : host.number == member - 1) {
                return host;
            }
        }
        return world.hosts().getFirst();
    }

    void inject(Fault fault) {
        world.trace("!", fault);
        world.count("injected " + fault.getClass().getSimpleName());
        if (fault.at() < busyUntil) {
            world.count("overlapped " + fault.getClass().getSimpleName());
        }
        busyUntil = Math.max(busyUntil, fault.until());
        if (world.hosted != null) {
            world.hosted.spread(fault, host(0).number + 1);
        }
        if (apply(fault)) {
            world.count("took effect " + fault.getClass().getSimpleName());
        }
    }

    /**
     * Applies a fault and returns whether it took effect. A disk fault takes effect only when the
     * disk is used, and is counted then.
     */
    boolean apply(Fault fault) {
        long now = world.now();
        return switch (fault) {
            case Fault.Crash(var at, int member, long down) -> {
                boolean up = host(member).isUp();
                world.after(down, host(member)::start);
                host(member).crash();
                yield up;
            }
            case Fault.PowerCut cut -> powerCut(cut);
            case Fault.CutOffStart(var at, int member, int operations) -> {
                host(member).interruptStartAfter = operations;
                host(member).crashAndRestart(true, world.heartbeat());
                yield true;
            }
            case Fault.CrashInside crash -> {
                host(crash.member()).crashPoints.arm(crash);
                if (crash.activity() == Fault.Activity.RECOVERY) {
                    host(crash.member()).crashAndRestart(crash.power(), crash.down());
                }
                yield true;
            }
            case Fault.Interrupt interrupt -> {
                new SnapshotTransferFault(world, host(interrupt.member()), interrupt).begin();
                yield true;
            }
            case Fault.Pause(var at, int member, long length) -> {
                host(member).pauseUntil(now + length);
                yield host(member).isUp();
            }
            case Fault.Drift(var at, int member, double rate) -> {
                host(member).clock.setRate(now, rate);
                yield true;
            }
            case Fault.Leap(var at, int member, long by) -> {
                host(member).clock.jump(now, by);
                yield host(member).isUp();
            }
            case Fault.Cut cut -> {
                cut.links().forEach(link -> cut(host(link.from()), host(link.to()), cut.length()));
                yield !cut.links().isEmpty();
            }
            case Fault.Clog(var at, long length, int one, int other) -> {
                world.network().clog(one - 1, other - 1, now + length);
                yield host(one).isUp() && host(other).isUp();
            }
            case Fault.Reset(var at, int one, int other) -> {
                world.network().reset(host(one), host(other));
                yield host(one).isUp() && host(other).isUp();
            }
            case Fault.Storm storm -> {
                world.network().storm(storm);
                yield true;
            }
            case Fault.SlowDisk(var at, long length, int member, double times) -> {
                host(member).diskFaults.slowDown(times, now + length);
                yield false;
            }
            case Fault.DiskFault diskFault -> {
                host(diskFault.member()).corrupted |= DiskFaultModel.isSilent(diskFault);
                host(diskFault.member()).diskFaults.add(diskFault);
                yield false;
            }
            case Fault.NthFault nth -> {
                host(nth.member()).diskFaults.add(nth);
                yield false;
            }
            case Fault.FullDisk(var at, long length, int member) -> {
                host(member).diskFaults.setFullUntil(now + length);
                yield false;
            }
            case Fault.FullCopyOnWriteDisk(var at, long length, int member, double share) -> {
                host(member).diskFaults.refuseChanges(share, now + length);
                yield false;
            }
            case Fault.Rot(var at, int member) -> {
                host(member).corruptOnNextStart = true;
                host(member).crashAndRestart(false, world.electionTimeout());
                yield true;
            }
            case Fault.Transfer(var at, int member) -> {
                world.leadingHosts().forEach(leader -> leader.transferLeadership(host(member)));
                yield !world.leadingHosts().isEmpty();
            }
            case Fault.Change change -> change(change);
            case Fault.Read(var at, int member) -> {
                host(member).readByLease();
                yield host(member).isUp();
            }
            case Fault.Elected elected -> waiting.add(elected);
        };
    }

    private boolean powerCut(Fault.PowerCut cut) {
        List<SimHost<R>> hosts = cut.members().stream().map(this::host).toList();
        boolean anyUp = hosts.stream().anyMatch(SimHost::isUp);
        powerCut(hosts, cut.down(), POLLS_MAX);
        return anyUp;
    }

    /** Cuts the power as soon as one of the disks has pending writes, or after the last poll. */
    private void powerCut(List<SimHost<R>> hosts, long down, int pollsLeft) {
        if (pollsLeft > 0 && hosts.stream().noneMatch(SimHost::hasPendingWrites)) {
            world.after(POLL_NANOS, () -> powerCut(hosts, down, pollsLeft - 1));
            return;
        }
        hosts.forEach(host -> host.crashAndRestart(true, down));
        if (hosts.size() == world.hosts().size()) {
            world.after(down + LEADER_DEADLINE_NANOS, this::countLeaderAfterPowerCut);
        }
    }

    void cut(SimHost<R> from, SimHost<R> to, long nanos) {
        world.network().cut(from.number, to.number, world.now() + nanos);
        world.extensions.forEach(each -> each.onCut(from, to));
    }

    private void countLeaderAfterPowerCut() {
        boolean hasLeader = world.hosts().stream().anyMatch(SimHost::isLeader);
        world.count(
                hasLeader ? "led 5 s after all lost power" : "not led 5 s after all lost power");
    }

    private boolean change(Fault.Change change) {
        Member<R> target = host(change.asked()).member();
        if (target == null) {
            return false;
        }
        Members now = target.members();
        Members next = MembershipChangePlanner.change(now, change, world.hosts().size());
        if (next == null || !world.extensions.stream().allMatch(each -> each.admitChange(next))) {
            return false;
        }
        world.count("change " + change.what());
        var _ =
                target.changeMembers(now, next)
                        .thenAccept(outcome -> {
                            world.trace("!", change.what(), "ends", outcome);
                            world.count("change ends " + name(outcome));
                        });
        return true;
    }

    private static String name(ChangeOutcome outcome) {
        return switch (outcome) {
            case ChangeOutcome.Changed() -> "done";
            case ChangeOutcome.Refused(var why) -> "refused " + why;
            case ChangeOutcome.Unknown(var why) -> "unknown " + why;
        };
    }
}
