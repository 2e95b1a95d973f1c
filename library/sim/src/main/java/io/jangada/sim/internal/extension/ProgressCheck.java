package io.jangada.sim.internal.extension;

import io.jangada.node.Frame;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.sim.internal.cluster.CoreStep;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Checks that votes and leadership go only to members that apply (Q1 to Q3), and that the only
 * voter does not wait for its election timer (Q6). Times are those of each member's own ticks.
 */
public final class ProgressCheck implements Extension {
    /** The oldest sample then precedes any wait of one election timeout, even across a pause. */
    private static final int COMMIT_SAMPLES = 4;

    /** What is known of one host. */
    private static final class Observed {

        /** The highest of all its processes, because a report may outlive its sender. */
        long appliedIndex;

        /** Its commit index, at intervals of an election timeout, oldest first. */
        final ArrayDeque<Long> commits = new ArrayDeque<>();

        Members members = Members.NONE;
        long tickNanos;
        long sampledAtNanos;
        long leaderKnownAtNanos;
        int stalledTicks;
        boolean behind;
        boolean campaigned;
    }

    private final SimWorld<?> world;
    private final long timeoutNanos;
    private final List<Observed> observed;

    public ProgressCheck(SimWorld<?> world) {
        this.world = world;
        this.timeoutNanos = world.electionTimeout();
        this.observed = world.hosts().stream().map(host -> new Observed()).toList();
    }

    @Override
    public void onStarted(SimHost<?> host, Member<?> member) {
        Observed seen = observed.get(host.number);

        seen.commits.clear();
        seen.members = member.members();
        seen.stalledTicks = 0;
        seen.campaigned = false;
    }

    @Override
    public void onStep(SimHost<?> host, CoreStep step) {
        Observed seen = observed.get(host.number);

        Input input = step.input();
        Status status = step.raft().status();
        observe(host, seen, status, input);
        if (status.role() == Standing.LEADER) {
            checkLeader(host, seen, step.raft().members(), input);
        }
        seen.members = step.raft().members();
        if (seen.behind
                && input instanceof Input.Receive received
                && received.message() instanceof Message.TimeoutNow) {
            world.report("Q3", host.id + " obeyed a TimeoutNow while it could not apply");
        }
        if (!seen.campaigned && status.role() != Standing.FOLLOWER) {
            seen.campaigned = true;
            if (observed.size() == 1 && input instanceof Input.Tick && !host.corrupted) {
                world.report("Q6", "the only voter waited for its election timeout");
            }
        }
    }

    private void observe(SimHost<?> host, Observed seen, Status status, Input input) {
        seen.appliedIndex = Math.max(seen.appliedIndex, status.lastApplied());
        if (input instanceof Input.Tick(long coreTime)) {
            // The rules keep real time while a hosted core's clock is slowed or stopped.
            long now = world.isHosted() ? host.clock.read(world.now()) : coreTime;
            seen.tickNanos = now;
            seen.stalledTicks = host.isApplyStalled() ? seen.stalledTicks + 1 : 0;
            if (seen.commits.isEmpty() || now - seen.sampledAtNanos >= timeoutNanos) {
                seen.sampledAtNanos = now;
                seen.commits.add(status.commitIndex());
            }
            if (seen.commits.size() > COMMIT_SAMPLES) {
                seen.commits.remove();
            }
        }
        if (status.leader() != null) {
            seen.leaderKnownAtNanos = seen.tickNanos;
        }
        // By the second tick of a stall, the core knows of the last batch that was applied.
        seen.behind =
                seen.stalledTicks >= 2
                        && host.isApplyStalled()
                        && status.lastApplied()
                                < Math.min(status.commitIndex(), status.durableIndex());
    }

    /** Called when a stall begins, since a paused member has no tick between two stalls. */
    void onStalled(SimHost<?> host) {
        observed.get(host.number).stalledTicks = 0;
    }

    private void checkLeader(SimHost<?> host, Observed seen, Members members, Input input) {
        if (input instanceof Input.Transfer transfer) {
            requireApplied("Q2", host, "began a transfer to", transfer.to());
        }
        for (ServerId learner : seen.members.learners()) {
            if (members.isVoter(learner) && !seen.members.isVoter(learner)) {
                requireApplied("Q1", host, "promoted", learner);
            }
        }
    }

    private void requireApplied(String rule, SimHost<?> leader, String action, ServerId id) {
        ArrayDeque<Long> commits = observed.get(leader.number).commits;
        Observed target = observed.get((int) id.value() - 1);
        if (commits.size() == COMMIT_SAMPLES && target.appliedIndex < commits.getFirst()) {
            world.report(
                    rule,
                    "%s %s %s, which had applied index %d when %d was long committed"
                            .formatted(
                                    leader.id,
                                    action,
                                    id,
                                    target.appliedIndex,
                                    commits.getFirst()));
        }
    }

    @Override
    public void onSendAttempt(SimHost<?> from, Frame frame) {
        Observed seen = observed.get(from.number);
        if (frame.message() instanceof Message.PreVote
                && seen.behind
                && seen.tickNanos - seen.leaderKnownAtNanos < 2 * timeoutNanos) {
            world.report(
                    "Q3",
                    from.id
                            + " could not apply, and campaigned before the others had their"
                            + " turn");
        }
    }
}
