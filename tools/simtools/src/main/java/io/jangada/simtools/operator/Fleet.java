package io.jangada.simtools.operator;

import static java.util.Objects.requireNonNull;

import io.jangada.node.SnapshotPolicy;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.cluster.SeparateClusters;
import io.jangada.sim.internal.cluster.SimRun;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.seed.Family;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** All clusters of one run, their common time, and the site that the clients are sent to. */
final class Fleet {
    static final long SECOND_NANOS = 1_000_000_000;

    final Setup setup;
    final RevisionMemory memory = new RevisionMemory(this);

    /** Whether some clusters fork at cluster version 4, as release 0.8.0 does. */
    final boolean hasHeldClusters;

    private final SimRun run;
    private final SeparateClusters clusters = new SeparateClusters();
    private final List<Deployment> deployments = new ArrayList<>();
    private @Nullable Violation violation;

    /** The cluster that the operator has last put in service. */
    Deployment current;

    Fleet(SimRun run) {
        this.run = run;
        hasHeldClusters = choice("held clusters", 0).happens(0.3);
        Setup drawn = SceneGenerator.scene(Family.CALM, run.seed(), SECOND_NANOS).setup();
        int members = choice("members", 0).happens(0.15) ? 5 : 3;
        setup =
                new Setup(
                        members,
                        members,
                        drawn.core(),
                        drawn.limits(),
                        drawn.applyLagMax(),
                        drawn.proposalsMax(),
                        drawn.troubled(),
                        drawn.narrow(),
                        withoutRateLimit(drawn.snapshots()),
                        drawn.pace());
        current = deploy(new Site(this), Deployment.FOUNDED_CLUSTER_ID, false);
    }

    /** A survivor whose store is ahead of its cut log serves only once it has a checkpoint. */
    private static SnapshotPolicy withoutRateLimit(SnapshotPolicy drawn) {
        return new SnapshotPolicy(
                drawn.bytes(),
                drawn.entries(),
                drawn.time(),
                drawn.keepBytes(),
                drawn.keepEntries(),
                1 << 30,
                drawn.fetchTimeout());
    }

    /** Returns a new cluster, none of whose members has started. */
    Deployment deploy(Site site, long clusterId, boolean hasSoleMember) {
        int number = deployments.size();
        Deployment next = new Deployment(this, site, number, clusterId, hasSoleMember);
        if (run.traceSink != null) {
            next.world.traceSink =
                    line -> requireNonNull(run.traceSink).accept("cluster " + number + line);
        }
        deployments.add(next);
        clusters.add(next.world, clusterId, hasSoleMember);
        return next;
    }

    List<Deployment> deployments() {
        return deployments;
    }

    Choice choice(String stream, long number) {
        return KeyedRandom.of(run.seed(), stream, number);
    }

    long nowNanos() {
        return current.world.now();
    }

    long electionTimeoutNanos() {
        return current.world.electionTimeout();
    }

    void after(long nanos, Runnable action) {
        current.world.after(nanos, action);
    }

    /** Lets the time pass, and throws the first violation. */
    void run(long nanos) {
        long end = nowNanos() + nanos;
        do {
            clusters.run(Math.min(end - nowNanos(), current.world.heartbeat()));
            deployments.stream().map(each -> each.site).distinct().forEach(Site::exchangeHellos);
            for (Deployment each : deployments) {
                Violation found = each.world.oracle().violation();
                if (found != null) {
                    require(false, found.invariant(), () -> each + ": " + found.sentence());
                }
            }
            if (violation != null) {
                ViolationError.require(false, violation.invariant(), violation.sentence());
            }
        } while (nowNanos() < end);
    }

    /** Only records a violation, because a member would catch what its own turn throws. */
    void require(boolean condition, String rule, Supplier<String> otherwise) {
        if (!condition && violation == null) {
            violation = new Violation(rule, otherwise.get());
            trace("violates " + rule + ": " + violation.sentence());
        }
    }

    void count(String what) {
        run.count(what);
    }

    void trace(String line) {
        current.world.trace("!", line);
    }
}
