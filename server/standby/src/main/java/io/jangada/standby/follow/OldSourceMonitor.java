package io.jangada.standby.follow;

import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceConnection.Position;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.SourceControl.Description;
import io.jangada.standby.source.SourceControl.Role;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Promotion.OldSource;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Watches the source of a promoted standby, with an {@link OldSourceCheck} each second. It finds
 * the leases that clients still renew there. After a switchover, it makes the source follow.
 */
final class OldSourceMonitor extends PeriodicCall {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** For how long a source is watched that no flag names, so that no operator can remove it. */
    private static final Duration DURATION = Duration.ofDays(1);

    /** For how long no lease expires while the old source, or one of its members, is silent. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LEASE_RETRY = Duration.ofMillis(250);

    /** Each try goes to the source's next endpoint. */
    private static final int HAND_OVER_TRIES = 3;

    private volatile String fenceProblem = "";
    private CompletableFuture<Void> handOver = Scope.done();
    private int failures;

    /** When the old source counts as stopped, unless it responds before. */
    private long silentAtNanos;

    private boolean isRunning;

    /** The link of the latest round, if that has found a source which renews leases. */
    private @Nullable SessionLink renewing;

    OldSourceMonitor(FollowContext context, TaskLoop loop) {
        super(context, loop, INTERVAL);
    }

    /** Any thread may call this. */
    String problem(StandbyState state) {
        String loss = OldSourceCheck.describeLoss(state);
        String fence = fenceProblem;
        return loss.isEmpty() || fence.isEmpty() ? loss + fence : loss + "; " + fence;
    }

    private boolean hasOldSource(StandbyState state) {
        return state.phase() == StandbyState.Phase.PROMOTED
                && !state.isReadOnly()
                && state.promotion().oldSource() != OldSource.FOLLOWS
                && state.promotion().oldSource() != OldSource.REPLACED
                && !context.endpoints().isEmpty();
    }

    boolean isWanted(StandbyState state) {
        long ageMillis = context.wallClock().millis() - state.promotion().timeMillis();
        return hasOldSource(state)
                && (!handOver.isDone()
                        || state.route().assigned().isEmpty()
                        || ageMillis < DURATION.toMillis());
    }

    /** See {@link SourceFollower#leaseLeftAtOldSource}. Any thread may call this. */
    CompletableFuture<Duration> leaseLeft(long id) {
        return hasOldSource(context.machine().state())
                ? loop.call(() -> askLease(id)).exceptionally(_ -> LEASE_RETRY)
                : CompletableFuture.completedFuture(Duration.ZERO);
    }

    private CompletableFuture<Duration> askLease(long id) {
        update(context.machine().state());
        long patienceNanos = isRunning ? silentAtNanos - context.clock().now() : 0;
        if (patienceNanos <= 0 || renewing == null) {
            return CompletableFuture.completedFuture(
                    patienceNanos <= 0 ? Duration.ZERO : LEASE_RETRY);
        }
        // 0 seconds are up to one. A member that has just lost its leadership reports centuries.
        CompletableFuture<Duration> left =
                renewing.askControl(source -> source.leaseSecondsLeft(id))
                        .thenApply(seconds ->
                                seconds < 0
                                        ? Duration.ZERO
                                        : LEASE_RETRY.plusSeconds(
                                                Math.min(seconds, SILENCE_MAX.toSeconds())));
        loop.schedule(patienceNanos, () -> left.complete(LEASE_RETRY));
        return left;
    }

    void update(StandbyState state) {
        boolean runs = isWanted(state) && context.host().leaderTerm() != 0;
        if (runs != isRunning) {
            isRunning = runs;
            renewing = null;
            fenceProblem = "";
            silentAtNanos = context.clock().now() + SILENCE_MAX.toNanos();
        }
        setRunning(runs);
        if (!runs) {
            boolean follows = state.promotion().oldSource() == OldSource.FOLLOWS;
            Scope.end(handOver, follows ? null : StandbyException.failed("the leader has changed"));
        }
    }

    /** Completes when the old source follows this cluster. Call {@link #update} afterwards. */
    CompletableFuture<Void> handOver() {
        StandbyState state = context.machine().state();
        OldSource old = state.promotion().oldSource();
        if (old != OldSource.FOLLOWS
                && (!wasFenced(state)
                        || old == OldSource.REPLACED
                        || context.endpoints().isEmpty())) {
            throw cannotHandOver("it was not fenced, or the leader " + FollowContext.NO_SOURCE);
        }
        if (handOver.isDone()) {
            handOver = new CompletableFuture<>();
            failures = 0;
            renewing = null;
            setRunning(false);
        }
        return handOver;
    }

    private static StandbyException cannotHandOver(String reason) {
        return StandbyException.refused(
                "this cluster is promoted, but the old source does not follow it: "
                        + reason
                        + "; run \"jangada standby rejoin\" there");
    }

    private static boolean wasFenced(StandbyState state) {
        return state.attempt().isActive() && !state.promotion().isForced();
    }

    @Override
    void onFailure(StandbyException failure) {
        renewing = null;
        if (context.clock().now() - silentAtNanos >= 0) {
            fenceProblem = "";
        }
        if (++failures >= HAND_OVER_TRIES) {
            handOver.completeExceptionally(cannotHandOver(failure.reason()));
        }
    }

    @Override
    CompletableFuture<Void> runRound(SessionLink link) {
        StandbyState state = link.state();
        CompletableFuture<Position> asked = link.ask(SourceConnection::position);
        if (link.equals(renewing)) {
            // A member that hangs must give way to the next before the source counts as silent.
            StandbyException silence = StandbyException.failed("it has fallen silent");
            loop.schedule(READ_TIMEOUT.toNanos(), () -> asked.completeExceptionally(silence));
        }
        return asked.thenCompose(position -> {
            if (position.clusterId() != state.mark().clusterId()) {
                throw StandbyException.failed("its endpoints lead to another cluster");
            }
            var check = new OldSourceCheck(link, state, position, text -> fenceProblem = text);
            return link.askControl(SourceControl::describe).thenCompose(old -> judge(check, old));
        });
    }

    private CompletableFuture<Void> judge(OldSourceCheck check, Description source) {
        StandbyState state = check.state();
        long first = state.promotion().firstRevision();
        if (source.histories().all().stream().anyMatch(each -> each.firstRevision() == first)) {
            if (source.role() != Role.STANDBY) {
                throw StandbyException.failed(
                        "its endpoints lead to this cluster, or to a successor");
            }
            return check.report(0, OldSource.FOLLOWS);
        }
        boolean isFenced = source.role() == Role.FENCED;
        if (!handOver.isDone()
                || (isFenced && wasFenced(state) && state.attempt().isSwitchover())) {
            return check.makeFollow();
        }
        // A fenced Jangada renews no lease.
        renewing = isFenced ? null : check.link();
        silentAtNanos = context.clock().now() + (isFenced ? 0 : SILENCE_MAX.toNanos());
        // A forced promotion leaves its source alone, because it may be a drill.
        return wasFenced(state) && source.role() == Role.ETCD
                ? check.guardEtcd()
                : check.reportChanges();
    }
}
