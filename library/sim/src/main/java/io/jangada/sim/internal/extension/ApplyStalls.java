package io.jangada.sim.internal.extension;

import io.jangada.node.Frame;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.Message;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.CoreStep;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Stalls apply threads, one accident after another, and meanwhile invites the decisions that {@link
 * ProgressCheck} judges. If the scene has no faults of its own, it also checks what must and must
 * not happen by the end of a stall (Q4, Q5). All times are in election timeouts.
 */
public final class ApplyStalls<R> implements Extension {
    private enum Accident {
        LEADER_STALLS,
        TRANSFER_TO_STALLED,
        FAILOVER_BESIDE_STALLED,
        ALL_STALL,
        FAILOVER_WHILE_ALL_STALL
    }

    private static final int STALL = 10;

    private final SimWorld<R> world;
    private final Choice choice;
    private final long timeoutNanos;
    private int turn;
    private boolean transferred;
    private boolean campaigned;

    public ApplyStalls(SimWorld<R> world) {
        this.world = world;
        this.choice = world.choice("apply stalls");
        this.timeoutNanos = world.electionTimeout();
        this.turn = choice.below(Accident.values().length);
    }

    @Override
    public void begin() {
        // A spare host's first restore hangs, while the scene adds and promotes it.
        for (SimHost<R> host :
                world.hosts().subList(world.setup().voters(), world.hosts().size())) {
            host.stallApplyUntil(choice.between(0, world.setup().troubled() + 1));
        }
        after(4, this::next);
    }

    private void after(int timeouts, Runnable work) {
        world.after(timeouts * timeoutNanos, work);
    }

    private void next() {
        if (world.now() + (STALL + 1) * timeoutNanos >= world.setup().troubled()) {
            return;
        }
        world.hosts().stream().filter(SimHost::isLeader).findFirst().ifPresent(this::inject);
        after(STALL + 6 + choice.below(10), this::next);
    }

    private void inject(SimHost<R> leader) {
        Accident accident = Accident.values()[turn++ % Accident.values().length];
        List<SimHost<R>> others = world.peers(leader);
        world.trace("!", accident);
        world.count("apply stalls");
        transferred = false;
        if (others.isEmpty()) {
            stall(leader, STALL);
            return;
        }
        SimHost<R> victim = others.get(choice.below(others.size()));
        switch (accident) {
            case LEADER_STALLS -> {
                stall(leader, STALL);
                after(2, () -> expectHandOver(leader));
            }
            case TRANSFER_TO_STALLED -> {
                stall(victim, STALL);
                after(6, () -> leader.transferLeadership(victim));
            }
            case FAILOVER_BESIDE_STALLED -> {
                stall(victim, STALL);
                after(2, () -> leader.crashAndRestart(false, 2 * timeoutNanos));
            }
            case ALL_STALL -> {
                others.forEach(host -> stall(host, STALL - 1));
                stall(leader, STALL);
                after(2, this::expectNoHandOver);
            }
            case FAILOVER_WHILE_ALL_STALL -> {
                others.forEach(host -> stall(host, STALL));
                after(2, () -> expectCampaignWithout(leader));
            }
        }
    }

    private void stall(SimHost<R> host, int timeouts) {
        host.stallApplyUntil(world.now() + timeouts * timeoutNanos);
        world.find(ProgressCheck.class).ifPresent(check -> check.onStalled(host));
    }

    private void expectHandOver(SimHost<R> leader) {
        if (hasBacklog(leader)) {
            long leaders = world.leaders();
            requireAfter(
                    STALL - 2,
                    () -> transferred || !leader.isLeader() || world.leaders() != leaders,
                    "Q4",
                    leader.id + " kept the leadership while only its own state machine was stuck");
        }
    }

    private void expectNoHandOver() {
        if (world.hosts().stream().allMatch(ApplyStalls::hasBacklog)) {
            transferred = false;
            requireAfter(
                    STALL - 2,
                    () -> !transferred,
                    "Q4",
                    "the leader handed over although all members were equally slow");
        }
    }

    private void expectCampaignWithout(SimHost<R> leader) {
        if (leader.isLeader()) {
            campaigned = false;
            leader.crashAndRestart(false, (STALL - 2) * timeoutNanos);
            requireAfter(
                    STALL - 3,
                    () -> campaigned,
                    "Q5",
                    "no member campaigned while all were behind in applying");
        }
    }

    private static boolean hasBacklog(SimHost<?> host) {
        Member<?> member = host.member();
        if (member == null) {
            return false;
        }
        Status status = member.status();
        return status.lastApplied() < Math.min(status.commitIndex(), status.durableIndex());
    }

    private void requireAfter(int timeouts, BooleanSupplier holds, String rule, String violation) {
        boolean undisturbed = world.faults().isEmpty() && !world.setup().changes();
        after(
                timeouts,
                () -> {
                    if (undisturbed && !holds.getAsBoolean()) {
                        world.report(rule, violation);
                    }
                });
    }

    @Override
    public void onStep(SimHost<?> host, CoreStep step) {
        transferred |= step.input() instanceof Input.Transfer;
    }

    @Override
    public void onSendAttempt(SimHost<?> from, Frame frame) {
        campaigned |= frame.message() instanceof Message.PreVote;
    }
}
