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

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Watches the source of a promoted standby, and records what it has taken since. After a
 * switchover, it makes that source follow. It never fences: a forced promotion may be a drill.
 */
final class OldSourceMonitor {
    private static final System.Logger LOG = System.getLogger(OldSourceMonitor.class.getName());
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration DURATION = Duration.ofDays(1);

    /** Each try goes to the source's next endpoint. */
    private static final int HAND_OVER_TRIES = 3;

    private final FollowContext context;
    private final PeriodicCall call;
    private @Nullable CompletableFuture<Void> handOver;
    private int failures;

    OldSourceMonitor(FollowContext context, TaskLoop loop) {
        this.context = context;
        this.call = new PeriodicCall(context, loop, INTERVAL, this::check, this::onFailure);
    }

    /** Says what the promoted cluster lacks of its old source; empty if nothing is known. */
    static String describe(StandbyState state) {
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

    boolean isWanted(StandbyState state) {
        return state.phase() == StandbyState.Phase.PROMOTED
                && !state.isReadOnly()
                && state.promotion().oldSource() != OldSource.FOLLOWS
                && (handOver != null
                        || context.wallClock().millis() - state.promotion().timeMillis()
                                < DURATION.toMillis())
                && !context.endpoints().isEmpty();
    }

    void update(StandbyState state) {
        boolean runs = isWanted(state) && context.host().leaderTerm() != 0;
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
                        || context.endpoints().isEmpty())) {
            throw cannotHandOver("it was not fenced, or the leader " + FollowContext.NO_SOURCE);
        }
        if (handOver == null) {
            handOver = new CompletableFuture<>();
            failures = 0;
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
        if (++failures >= HAND_OVER_TRIES) {
            endHandOver(cannotHandOver(failure.reason()));
        }
    }

    private CompletableFuture<Void> check(SessionLink link) {
        StandbyState state = link.state();
        return link.ask(SourceConnection::position)
                .thenCompose(position -> {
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
                                System.Logger.Level.ERROR,
                                describe(link.state())
                                        + "; keep all writers off "
                                        + before.sourceName());
                    }
                });
    }
}
