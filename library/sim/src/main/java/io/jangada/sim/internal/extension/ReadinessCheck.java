package io.jangada.sim.internal.extension;

import io.jangada.node.internal.member.Member;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.world.HealingGoal;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;

/**
 * Checks what members say about their readiness (Y1 and Y2). After some starts it also asks for the
 * local state, as an operator does who wants a backup without a quorum (Y3).
 */
public final class ReadinessCheck implements Extension, HealingGoal {
    private static final double ASKS_FOR_LOCAL_STATE = 0.3;

    /** One process of a host. */
    private static final class Life {
        final long committedAtStart;
        boolean wantsLocalState;
        boolean wasReady;

        Life(long committedAtStart, boolean wantsLocalState) {
            this.committedAtStart = committedAtStart;
            this.wantsLocalState = wantsLocalState;
        }
    }

    private final SimWorld<?> world;
    private final Choice choice;
    private final TreeMap<Integer, Life> lives = new TreeMap<>();

    public ReadinessCheck(SimWorld<?> world) {
        this.world = world;
        this.choice = world.choice("local state");
    }

    @Override
    public void begin() {
        world.addHealingGoal(this);
    }

    @Override
    public void onStarted(SimHost<?> host, Member<?> member) {
        lives.put(
                host.number,
                new Life(world.oracle().committed(), choice.happens(ASKS_FOR_LOCAL_STATE)));
    }

    @Override
    public void onAgentRun(SimHost<?> host) {
        Life life = lives.get(host.number);
        Member<?> member = host.member();
        if (life == null || member == null || life.wasReady) {
            return; // The applied index only grows.
        }
        long applied = host.monitor().appliedIndex();
        if (member.readiness().isReady()) {
            life.wasReady = true;
            if (applied < life.committedAtStart) {
                world.report(
                        "Y1",
                        "%s is ready at entry %d, but entry %d was committed before it started"
                                .formatted(host.id, applied, life.committedAtStart));
            }
        } else if (life.wantsLocalState
                && !member.hasCaughtUp()
                && member.loadLocalState().isReady()) {
            life.wantsLocalState = false;
            world.count("local state loaded without a quorum");
            long restored = world.oracle().restoredCommitIndex(host.id);
            if (applied < Math.max(1, restored)) {
                world.report(
                        "Y3",
                        "%s offers an empty or half-loaded state at entry %d of %d"
                                .formatted(host.id, applied, restored));
            }
        }
    }

    @Override
    public String invariant() {
        return "Y2";
    }

    @Override
    public @Nullable String missing(List<ServerId> participants) {
        for (SimHost<?> host : world.hosts()) {
            Member<?> member = host.member();
            if (member != null
                    && participants.contains(host.id)
                    && lives.containsKey(host.number)
                    && !member.readiness().isReady()) {
                return host.id + " is ready, which says " + member.readiness();
            }
        }
        return null;
    }

    @Override
    public void onReached() {
        world.count("all members ready");
    }
}
