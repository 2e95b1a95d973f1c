package io.jangada.sim.internal.extension;

import io.jangada.node.internal.member.Member;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.sim.internal.cluster.CoreStep;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;

/**
 * Whenever the member with the highest priority has led for a while, the operator moves the
 * leadership to the same deputy. The deputy must return it as soon as it did the first time (Q7).
 */
public final class PriorityReturns implements Extension {
    private static final double SHARE = 0.3;
    private static final int SETTLED_ELECTION_TIMEOUTS = 5;

    /** Between the shortest backoff, 10 s, and its double. */
    private static final long RETURN_NANOS_MAX = 17_000_000_000L;

    private final SimWorld<?> world;
    private final SimHost<?> preferred;
    private final SimHost<?> deputy;

    /** The deputy's term, and since when it has known a leader in it. */
    private long term;

    private long leaderSinceNanos;

    /** Whether the preferred member has kept the leadership since the deputy's last transfer. */
    private boolean settled;

    public PriorityReturns(SimWorld<?> world) {
        this.world = world;
        this.preferred = world.hosts().get(0);
        this.deputy = world.hosts().get(1);
        world.prefer(preferred.id);
    }

    /** Draws whether a run has this accident. Any other fault would excuse a late return. */
    public static boolean isDrawn(SimWorld<?> world) {
        return world.faults().isEmpty()
                && !world.setup().changes()
                && world.setup().voters() > 1
                && world.choice("priority returns").happens(SHARE);
    }

    @Override
    public void begin() {
        round();
    }

    private void round() {
        long now = world.now();
        if (now >= world.setup().troubled()) {
            return;
        }
        Member<?> second = deputy.member();
        if (!preferred.isUp() || second == null) {
            leaderSinceNanos = now;
        } else {
            review(second.status(), now);
        }
        world.after(world.electionTimeout(), this::round);
    }

    private void review(Status ofDeputy, long now) {
        if (ofDeputy.currentTerm() != term || ofDeputy.leader() == null) {
            term = ofDeputy.currentTerm();
            leaderSinceNanos = now;
        }
        long ledNanos = now - leaderSinceNanos;
        if (preferred.id.equals(ofDeputy.leader())
                && ledNanos >= SETTLED_ELECTION_TIMEOUTS * world.electionTimeout()) {
            settled = true;
            world.count("leadership taken from the preferred member");
            preferred.transferLeadership(deputy);
        } else if (settled && deputy.isLeader() && ledNanos > RETURN_NANOS_MAX) {
            world.report(
                    "Q7",
                    "%s still backs off from %s, which had kept the leadership"
                            .formatted(deputy.id, preferred.id));
        }
    }

    @Override
    public void onStep(SimHost<?> host, CoreStep step) {
        if (host.equals(deputy) && step.input() instanceof Input.Transfer) {
            settled = false;
        }
    }
}
