package io.jangada.standby.follow;

import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceConnection.Position;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.SourceControl.Description;
import io.jangada.standby.source.SourceControl.Role;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Promotion;
import io.jangada.standby.state.Promotion.OldSource;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches the source of a promoted standby. It records what that source has taken since, and finds
 * the leases that clients still renew there. After a switchover, it makes the source follow. It
 * raises a planned promotion's fence on etcd again, but no other: a forced one may be a drill.
 */
final class OldSourceMonitor {
    private static final System.Logger LOG = System.getLogger(OldSourceMonitor.class.getName());
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** For how long a source is watched that no flag names, so that no operator can remove it. */
    private static final Duration DURATION = Duration.ofDays(1);

    /** For how long no lease expires while the old source, or one of its members, is silent. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LEASE_RETRY = Duration.ofMillis(250);
    private static final int REPLACED_CLUSTER_VERSION = 5;

    /** Each try goes to the source's next endpoint. */
    private static final int HAND_OVER_TRIES = 3;

    private final FollowContext context;
    private final TaskLoop loop;
    private final PeriodicCall call;
    private volatile String fenceProblem = "";
    private @Nullable CompletableFuture<Void> handOver;
    private int failures;

    /** When the old source counts as stopped, unless it responds before. */
    private long silentAtNanos;

    private boolean isRunning;

    /** The link of the latest round, if that has found a source which renews leases. */
    private @Nullable SessionLink renewing;

    OldSourceMonitor(FollowContext context, TaskLoop loop) {
        this.context = context;
        this.loop = loop;
        this.call = new PeriodicCall(context, loop, INTERVAL, this::check, this::onFailure);
    }

    /** Says what the promoted cluster lacks of its old source; empty if nothing is known. */
    private static String describe(StandbyState state) {
        Promotion promotion = state.promotion();
        long last = promotion.lastRevision();
        if (promotion.oldSource() != OldSource.FOLLOWS && state.mark().revision() > last) {
            return "the old source has changes that this cluster lacks, in its revisions %d to %d"
                    .formatted(last + 1, state.mark().revision());
        }
        return promotion.oldSource() == OldSource.HAS_OTHER_USERS
                ? "the old source has changes of users or roles that this cluster lacks"
                : "";
    }

    /** Any thread may call this. */
    String problem(StandbyState state) {
        return Stream.of(describe(state), fenceProblem)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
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
                && (handOver != null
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
        call.setRunning(runs);
        if (!runs) {
            endHandOver(
                    state.promotion().oldSource() == OldSource.FOLLOWS
                            ? null
                            : StandbyException.failed("the leader has changed"));
        }
    }

    /** Completes when the old source follows this cluster. Call {@link #update} afterwards. */
    CompletableFuture<Void> handOver() {
        StandbyState state = context.machine().state();
        if (state.promotion().oldSource() != OldSource.FOLLOWS
                && (!state.attempt().isActive()
                        || state.promotion().isForced()
                        || state.promotion().oldSource() == OldSource.REPLACED
                        || context.endpoints().isEmpty())) {
            throw cannotHandOver("it was not fenced, or the leader " + FollowContext.NO_SOURCE);
        }
        if (handOver == null) {
            handOver = new CompletableFuture<>();
            failures = 0;
            renewing = null;
            call.setRunning(false);
        }
        return handOver;
    }

    private static StandbyException cannotHandOver(String reason) {
        return StandbyException.refused(
                "this cluster is promoted, but the old source does not follow it: "
                        + reason
                        + "; run \"jangada standby rejoin\" there");
    }

    private void endHandOver(@Nullable StandbyException failure) {
        CompletableFuture<Void> ended = handOver;
        handOver = null;
        if (ended != null && failure == null) {
            ended.complete(null);
        } else if (ended != null) {
            ended.completeExceptionally(failure);
        }
    }

    private void onFailure(StandbyException failure) {
        renewing = null;
        if (context.clock().now() - silentAtNanos >= 0) {
            fenceProblem = "";
        }
        if (++failures >= HAND_OVER_TRIES) {
            endHandOver(cannotHandOver(failure.reason()));
        }
    }

    private CompletableFuture<Void> check(SessionLink link) {
        StandbyState state = link.state();
        CompletableFuture<Position> asked = link.ask(SourceConnection::position);
        if (link.equals(renewing)) {
            // A member that hangs must give way to the next before the source counts as silent.
            loop.schedule(
                    READ_TIMEOUT.toNanos(),
                    () ->
                            asked.completeExceptionally(
                                    StandbyException.failed("it has fallen silent")));
        }
        return asked.thenCompose(position -> {
            if (position.clusterId() != state.mark().clusterId()) {
                throw StandbyException.failed("its endpoints lead to another cluster");
            }
            return link.askControl(SourceControl::describe)
                    .thenCompose(source -> judge(link, state, position, source));
        });
    }

    private CompletableFuture<Void> judge(
            SessionLink link, StandbyState state, Position position, Description source) {
        long firstRevision = state.promotion().firstRevision();
        if (source.histories().all().stream()
                .anyMatch(history -> history.firstRevision() == firstRevision)) {
            if (source.role() != Role.STANDBY) {
                throw StandbyException.failed(
                        "its endpoints lead to this cluster, or to a successor");
            }
            return report(link, state, 0, OldSource.FOLLOWS);
        }
        boolean swaps =
                state.attempt().isSwitchover()
                        && state.attempt().isActive()
                        && !state.promotion().isForced();
        if (handOver != null || (swaps && source.role() == Role.FENCED)) {
            return link.askControl(old ->
                            old.follow(context.host().clientUrls(), state.attempt().fenceId()))
                    .thenCompose(_ -> report(link, state, 0, OldSource.FOLLOWS));
        }
        // A fenced Jangada renews no lease.
        renewing = source.role() == Role.FENCED ? null : link;
        silentAtNanos = context.clock().now() + (renewing == null ? 0 : SILENCE_MAX.toNanos());
        boolean wasFenced = state.attempt().isActive() && !state.promotion().isForced();
        if (!wasFenced || source.role() != Role.ETCD) {
            return reportChanges(link, state, position);
        }
        return new SourceMonitor(link, state.mark())
                .hasSameLog(position)
                .thenCompose(hasSameLog ->
                        hasSameLog && position.revision() >= state.mark().revision()
                                ? keepFenced(link, state, position)
                                        .thenCompose(_ -> reportChanges(link, state, position))
                                : reportReplaced(link, state));
    }

    /** Only a snapshot of this cluster is likely to have brought etcd to its first revision. */
    private CompletableFuture<?> keepFenced(
            SessionLink link, StandbyState state, Position position) {
        long id = state.attempt().fenceId();
        return link.askControl(SourceControl::fences)
                .thenCompose(fences -> {
                    if (fences.contains(id)
                            || position.revision() >= state.promotion().firstRevision()) {
                        fenceProblem = "";
                        return Scope.done();
                    }
                    return PlannedPromotion.fence(link, id)
                            .thenRun(() ->
                                    LOG.log(
                                            Level.WARNING,
                                            "the old source's fence was lifted, and is raised"
                                                    + " again"))
                            .exceptionallyCompose(thrown -> {
                                StandbyException failure = StandbyException.of(thrown);
                                fenceProblem =
                                        "the old source's fence was lifted, so stop that source; it"
                                                + " cannot be raised again: "
                                                + failure.reason().split(";", 2)[0];
                                return failure.kind() == StandbyException.Kind.REFUSED
                                        ? link.askControl(old -> old.liftFence(id))
                                        : CompletableFuture.failedFuture(failure);
                            });
                });
    }

    /** A new log grows, and would in time pass for the old one. */
    private CompletableFuture<Void> reportReplaced(SessionLink link, StandbyState state) {
        fenceProblem = "";
        return context.host().clusterVersion() >= REPLACED_CLUSTER_VERSION
                ? report(link, state, 0, OldSource.REPLACED)
                        .thenRun(() ->
                                LOG.log(
                                        Level.INFO,
                                        "another etcd has replaced the old source, and is left"
                                                + " alone"))
                : Scope.done();
    }

    private CompletableFuture<Void> reportChanges(
            SessionLink link, StandbyState state, Position position) {
        return link.ask(old -> old.authVersion(context.machine().auth().enabled()))
                .thenCompose(users ->
                        report(
                                link,
                                state,
                                position.revision(),
                                users.text().equals(state.auth().version())
                                        ? state.promotion().oldSource()
                                        : OldSource.HAS_OTHER_USERS));
    }

    private CompletableFuture<Void> report(
            SessionLink link, StandbyState before, long revision, OldSource news) {
        if (revision <= before.mark().revision() && news == before.promotion().oldSource()) {
            return Scope.done();
        }
        return link.propose(
                        new StandbyCommand.ReportOldSource(
                                before.promotion().firstRevision(), revision, news))
                .thenRun(() -> {
                    if (describe(before).isEmpty() && !describe(link.state()).isEmpty()) {
                        LOG.log(
                                Level.ERROR,
                                describe(link.state())
                                        + "; keep all writers off "
                                        + before.sourceName());
                    }
                });
    }
}
