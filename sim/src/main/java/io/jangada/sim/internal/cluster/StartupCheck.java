package io.jangada.sim.internal.cluster;

import io.jangada.node.Member;
import io.jangada.sim.check.InvariantOracle;
import io.jangada.sim.world.Coverage;

import java.util.TreeMap;

/**
 * I27: a member that reports that it has caught up, and so may serve its local state, has applied
 * everything that was committed before it started. That includes every acknowledged write.
 */
final class StartupCheck {
    private record Start(MonitoredStateMachine<?> machine, long committed) {}

    private final InvariantOracle oracle;
    private final Coverage coverage;

    /** By host number: the starts whose gate has not opened. The applied index only grows. */
    private final TreeMap<Integer, Start> closed = new TreeMap<>();

    StartupCheck(InvariantOracle oracle, Coverage coverage) {
        this.oracle = oracle;
        this.coverage = coverage;
    }

    void started(SimHost<?> host, MonitoredStateMachine<?> machine) {
        closed.put(host.number, new Start(machine, oracle.committed()));
    }

    /** Called after each run of any agent of the host's member. */
    void check(SimHost<?> host) {
        Member<?> member = host.member();
        Start start = member != null && member.hasCaughtUp() ? closed.remove(host.number) : null;
        if (start == null) {
            return;
        }
        coverage.count("start-up gate opened");
        long applied = start.machine().appliedIndex();
        if (applied < start.committed()) {
            oracle.report(
                    "I27",
                    "%s serves its state at entry %d, but entry %d was committed before it started"
                            .formatted(host.id, applied, start.committed()));
        }
    }
}
