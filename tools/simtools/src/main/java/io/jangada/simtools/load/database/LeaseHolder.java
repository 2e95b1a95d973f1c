package io.jangada.simtools.load.database;

import io.jangada.database.internal.timer.LeaseExpirer;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.DatabaseCase;

/**
 * A client that keeps one lease alive, often at the last moment, and takes another when it is gone.
 * Sometimes it revokes the lease instead, and grants its ID again.
 */
final class LeaseHolder {
    private static final long SECOND = 1_000_000_000L;

    /** A lease is checkpointed after eleven seconds without a renewal. */
    private static final long CHECKPOINTED_TTL = 14;

    private final DatabaseLoad load;
    private final ClusterTimers timers;
    private final Cluster<Result> cluster;
    private final Choice choice;
    private final long ttl;
    private int member;

    /** 0 while the client has no lease. */
    private long lease;

    /** Whether the lease was granted at a cluster version whose expiries name their grant. */
    private boolean mayGrantAgain;

    /** Identifies the latest call of {@link #actAfter}, which replaces all earlier ones. */
    private long plans;

    LeaseHolder(DatabaseLoad load, ClusterTimers timers, Cluster<Result> cluster, int number) {
        this.load = load;
        this.timers = timers;
        this.cluster = cluster;
        this.choice = cluster.choice("lease holder", number);
        this.ttl = number == 0 ? CHECKPOINTED_TTL : choice.between(2, 6);
    }

    /** Sends one request. Without a useful response, the next one soon goes to another member. */
    void act() {
        if (load.isStopped()) {
            return;
        }
        if (lease == 0) {
            mayGrantAgain = timers.isAtLatestClusterVersion();
            grant(timers.newLeaseId(), member, timers.now());
        } else if (mayGrantAgain && ttl != CHECKPOINTED_TTL && choice.happens(0.3)) {
            grantAgain(lease, member);
        } else {
            renew(lease, member, timers.now());
        }
    }

    private void actAfter(long nanos, int nextMember) {
        long plan = ++plans;
        cluster.after(
                nanos,
                () -> {
                    if (plan == plans) {
                        member = nextMember;
                        act();
                    }
                });
    }

    private void grantAgain(long id, int target) {
        lease = 0;
        ModelProposal revoke = new ModelProposal.OfStore(Caller.MEMBER, new LeaseRevoke(id, 0));
        actAfter(2 * SECOND, choice.below(cluster.members()));
        long plan = plans;
        cluster.propose(
                target,
                load.log.register(revoke, ResultLimit.USUAL).encode(),
                answer -> {
                    if (answer instanceof Answer.Got<Outcome.Applied<Result>>
                            && plan == plans
                            && !load.isStopped()) {
                        grant(id, target, timers.now());
                    }
                });
    }

    private void grant(long id, int target, long sentAt) {
        ModelProposal grant = new ModelProposal.OfStore(Caller.MEMBER, new LeaseGrant(id, ttl));
        actAfter(2 * SECOND, choice.below(cluster.members()));
        cluster.propose(
                target,
                load.log.register(grant, ResultLimit.USUAL).encode(),
                answer -> {
                    if (answer instanceof Answer.Got<Outcome.Applied<Result>> got
                            && got.value().result() instanceof Result.Done) {
                        hold(id, target, sentAt, ttl);
                    }
                });
    }

    private void renew(long id, int target, long sentAt) {
        actAfter(SECOND / 3, (target + 1) % cluster.members());
        cluster.<Long>call(
                target,
                asked -> timers.of(asked.status().self()).renew(id),
                answer -> {
                    long seconds =
                            answer instanceof Answer.Got<Long> got
                                    ? got.value()
                                    : LeaseExpirer.RETRY;
                    if (seconds > 0) {
                        load.reporter.count(DatabaseCase.LEASE_RENEWED);
                        hold(id, target, sentAt, seconds);
                    } else if (seconds == LeaseExpirer.GONE && id == lease) {
                        lease = 0;
                    }
                });
    }

    private void hold(long id, int target, long sentAt, long seconds) {
        timers.promise(id, sentAt, seconds);
        lease = id;
        actAfter(choice.between((ttl - 2) * SECOND, ttl * SECOND + SECOND / 2), target);
    }
}
