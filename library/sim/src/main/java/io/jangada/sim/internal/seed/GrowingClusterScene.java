package io.jangada.sim.internal.seed;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.storage.Limits;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.seed.Family;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The scripted scene of every seventh seed of {@link Family#MEMBERS}, in which a cluster grows from
 * one member to four. The founder loses its snapshots, and at first reaches only a member that is
 * far behind. Later one member is removed while it is down, and starts twice.
 */
final class GrowingClusterScene {
    private static final int MEMBERS = 4;
    private static final int FOUNDER = 1;
    private static final long SECOND = 1_000_000_000;

    private GrowingClusterScene() {}

    /** Shorter runs have no time for the cluster to grow. */
    static boolean isSceneOf(Family family, long seed, long length) {
        return family == Family.MEMBERS && Math.floorMod(seed, 7L) == 5 && length >= 60 * SECOND;
    }

    /** Keeps the clients, the protocol's settings and the pace of {@code drawn}. */
    static Scene of(Scene drawn) {
        Choice choice = KeyedRandom.of(drawn.seed(), "grown cluster", 0);
        long election = drawn.setup().core().electionTimeoutMin();
        List<Fault> faults = new ArrayList<>();
        for (int joiner = 1; joiner < MEMBERS; joiner++) {
            faults.add(new Fault.Change(4L * joiner * SECOND, 0, Fault.What.JOIN, 0, 1));
        }
        faults.add(new Fault.Crash(14 * SECOND, FOUNDER, SECOND));

        int behind = 2 + choice.below(MEMBERS - 1);
        long corruptAt = choice.between(36 * SECOND, 38 * SECOND);
        long crashAt = 17 * SECOND;
        faults.add(new Fault.Crash(crashAt, behind, corruptAt + election - crashAt));
        faults.add(new Fault.Rot(corruptAt, FOUNDER));
        faults.add(new Fault.Cut(corruptAt, 3 * election, partitionLinks(behind), "founder apart"));

        int removed = 1 + choice.below(MEMBERS);
        faults.add(new Fault.Crash(47 * SECOND, removed, 7 * SECOND));
        faults.add(new Fault.Change(52 * SECOND, 0, Fault.What.REMOVE, removed - 1, 1));
        faults.add(new Fault.Crash(57 * SECOND, removed, SECOND));
        faults.sort(Comparator.comparingLong(Fault::at));
        return new Scene(drawn.seed(), setup(drawn.setup()), drawn.load(), faults);
    }

    /** The links between the founder and {@code behind} on one side and the others. */
    private static List<Fault.Link> partitionLinks(int behind) {
        List<Fault.Link> links = new ArrayList<>();
        for (int other = 2; other <= MEMBERS; other++) {
            if (other != behind) {
                for (int one : List.of(FOUNDER, behind)) {
                    links.add(new Fault.Link(one, other));
                    links.add(new Fault.Link(other, one));
                }
            }
        }
        return links;
    }

    /** Small segments and frequent snapshots, so that no configuration stays in the log. */
    private static Setup setup(Setup drawn) {
        return new Setup(
                MEMBERS,
                1,
                drawn.core(),
                new Limits(64 << 10, 4096, 16 << 10, 1 << 20, 64 << 10, 16 << 10, 64),
                drawn.applyLagMax(),
                drawn.proposalsMax(),
                drawn.troubled(),
                false,
                new SnapshotPolicy(
                        1 << 20, 20, 60 * SECOND, 0, 0, 64L << 20, 4 * drawn.core().heartbeat()),
                drawn.pace());
    }
}
