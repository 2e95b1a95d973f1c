package io.jangada.sim.internal.cluster;

import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.storage.RecoveryResult;

import java.util.TreeMap;

/**
 * I27: a member that reports that it has caught up, and so may serve its local state, has applied
 * everything that was committed before it started. That includes every acknowledged write.
 */
final class StartupCheck implements Extension {
    private final SimWorld<?> world;

    /**
     * By host number: the commit index at the start, until the gate opens. The applied index only
     * grows.
     */
    private final TreeMap<Integer, Long> closed = new TreeMap<>();

    StartupCheck(SimWorld<?> world) {
        this.world = world;
    }

    @Override
    public void onRecovered(SimHost<?> host, RecoveryResult.Recovered recovered) {
        closed.put(host.number, world.oracle().committed());
    }

    @Override
    public void onAgentRun(SimHost<?> host) {
        Member<?> member = host.member();
        Long committed = member != null && member.hasCaughtUp() ? closed.remove(host.number) : null;
        if (committed == null) {
            return;
        }
        world.count("start-up gate opened");
        long applied = host.monitor().appliedIndex();
        if (applied < committed) {
            world.report(
                    "I27",
                    "%s serves its state at entry %d, but entry %d was committed before it started"
                            .formatted(host.id, applied, committed));
        }
    }
}
