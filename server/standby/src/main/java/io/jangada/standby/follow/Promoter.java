package io.jangada.standby.follow;

import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.Attempt;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Takes a planned promotion to one of its two ends, the fork or the lifted fence, whichever leader
 * has begun it. One object serves one term of a standby's leader, on the follower's thread.
 */
final class Promoter {
    private static final System.Logger LOG = System.getLogger(Promoter.class.getName());

    /** How long a request waits for a session, as after a change of the leader. */
    private static final Duration SESSION_WAIT = Duration.ofSeconds(5);

    /** How long one leader keeps the source fenced without promoting. */
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(10);

    private final FollowContext context;
    private final SessionLink log;
    private final FenceLifter lifter;
    private final Supplier<StandbyException> explainNoSession;

    // The callers that wait share these, which are done while there are none.
    private CompletableFuture<Void> promotion = Scope.done();
    private CompletableFuture<Void> cancellation = Scope.done();

    /** The request that has no attempt yet; null if there is none. */
    private @Nullable PromotionMode unprepared;

    /** The session that prepares the request, or finishes the attempt. */
    private @Nullable FollowSession workingSession;

    private long deadlineNanos;
    private long fenceId;
    private boolean isProposing;

    /** Whether an attempt in the log has to be given up, even one that is not applied yet. */
    private boolean mustGiveUp;

    private String giveUpReason = "";

    Promoter(FollowContext context, TaskLoop loop, Supplier<StandbyException> explainNoSession) {
        this.context = context;
        this.log = new SessionLink(context, loop);
        this.lifter = new FenceLifter(context, loop);
        this.explainNoSession = explainNoSession;
    }

    /**
     * A request joins the one in progress. It fails as {@code REFUSED} only if it has no effect.
     */
    CompletableFuture<Void> promote(PromotionMode mode) {
        if (mustGiveUp || !cancellation.isDone()) {
            throw StandbyException.refused("another promotion is being undone; try again");
        }
        if (promotion.isDone() && !log.state().attempt().isActive()) {
            unprepared = mode;
            workingSession = null;
            deadlineNanos = context.clock().now() + SESSION_WAIT.toNanos();
        }
        promotion = promotion.isDone() ? new CompletableFuture<>() : promotion;
        return promotion;
    }

    /** Completes when no promotion is in progress, and the source is not fenced by this standby. */
    CompletableFuture<Void> cancel() {
        unprepared = null;
        giveUp("the promotion was cancelled");
        cancellation = cancellation.isDone() ? new CompletableFuture<>() : cancellation;
        return cancellation;
    }

    /** Says why a fence that was given up may still stand; empty if none does. */
    String fenceProblem() {
        return lifter.isPending() ? "" : lifter.problem();
    }

    private void giveUp(String reason) {
        mustGiveUp = true;
        giveUpReason = reason;
    }

    /**
     * @param session null unless one streams revisions
     */
    void doWork(@Nullable FollowSession session) {
        StandbyState state = log.state();
        Attempt attempt = state.attempt();
        // A source that continues this cluster's promotion has left that fence behind.
        boolean isFenceGone =
                state.hasCopy()
                        && log.store().histories().hasToken(attempt.fenceId())
                        && !attempt.isActive();
        lifter.update(state.isStandby() && !isFenceGone ? state : null);
        if (isProposing || !state.isStandby()) {
            return;
        }

        if (mustGiveUp) {
            proposeGivingUp(attempt);
        } else if (attempt.isActive()) {
            unprepared = null;
            finish(attempt, session);
        } else if (unprepared != null) {
            prepare(unprepared, session);
        } else if (!lifter.isPending()) {
            String problem = lifter.problem();
            String fence = problem.isEmpty() ? "the source is not fenced by this standby" : problem;
            refuse(giveUpReason + "; " + fence);
            var fenced = StandbyException.refused("no promotion is in progress, but " + problem);
            Scope.end(cancellation, problem.isEmpty() ? null : fenced);
        }
    }

    /** Also without an active attempt, since an earlier leader's may precede this in the log. */
    private void proposeGivingUp(Attempt attempt) {
        propose(
                new StandbyCommand.GiveUpAttempt(attempt.fenceId()),
                () -> {
                    mustGiveUp = log.state().attempt().isActive();
                    if (attempt.isActive() && !mustGiveUp) {
                        LOG.log(
                                Level.WARNING,
                                "the standby has given up its promotion: " + giveUpReason);
                    }
                });
    }

    /**
     * After a failure the command may still take effect, so the requests are left without a
     * verdict.
     */
    private void propose(StandbyCommand command, Runnable onApplied) {
        isProposing = true;
        CompletableFuture<?> _ =
                log.tryPropose(command)
                        .whenComplete((_, thrown) -> {
                            isProposing = false;
                            if (thrown == null) {
                                onApplied.run();
                            } else {
                                Scope.end(promotion, StandbyException.of(thrown));
                                Scope.end(cancellation, StandbyException.of(thrown));
                            }
                        });
    }

    private void prepare(PromotionMode mode, @Nullable FollowSession session) {
        if (session == null && isOver()) {
            refuse(explainNoSession.get().reason());
        } else if (session != null && !session.equals(workingSession)) {
            workingSession = session;
            CompletableFuture<Void> request = promotion;
            var prepared = session.promotion().prepare(mode == PromotionMode.SWITCHOVER);
            var _ = prepared.thenAccept(refusal -> onPrepared(request, mode, refusal));
        }
    }

    private boolean isOver() {
        return log.state().phase() == Phase.STOPPED || context.clock().now() - deadlineNanos >= 0;
    }

    private void refuse(String reason) {
        unprepared = null;
        promotion.completeExceptionally(StandbyException.refused(reason));
    }

    private void onPrepared(CompletableFuture<Void> request, PromotionMode mode, String refusal) {
        if (unprepared == null || request.isDone()) {
            return;
        }
        if (!refusal.isEmpty()) {
            refuse(refusal);
            return;
        }
        Attempt previous = log.state().attempt();
        Attempt next =
                previous.next(context.random().getAsLong(), mode == PromotionMode.SWITCHOVER);
        unprepared = null;
        giveUpReason = "another promotion came first";
        propose(new StandbyCommand.BeginAttempt(previous.fenceId(), next), () -> {});
    }

    private void finish(Attempt attempt, @Nullable FollowSession session) {
        if (attempt.fenceId() != fenceId) {
            fenceId = attempt.fenceId();
            deadlineNanos = context.clock().now() + FENCE_TIMEOUT.toNanos();
            workingSession = null;
            LOG.log(Level.INFO, "the standby fences its source for a promotion");
        }

        if (isOver()) {
            giveUp(
                    session == null
                            ? explainNoSession.get().reason()
                            : "the standby has not drained the fenced source within "
                                    + FENCE_TIMEOUT.toSeconds()
                                    + " s");
        } else if (session != null && !session.equals(workingSession)) {
            workingSession = session;
            var finished = session.promotion().finish(fenceId);
            var _ =
                    finished.thenAccept(refusal -> {
                        if (!refusal.isEmpty() && log.state().attempt().equals(attempt)) {
                            giveUp(refusal);
                        }
                    });
        }
    }

    static StandbyException tooLateToCancel() {
        return StandbyException.refused(
                "the cluster is promoted; to go back to Jangada, let it rejoin and switch over; "
                        + Rejoin.BACK_TO_ETCD);
    }

    /**
     * @param why what the requests fail with, unless the standby has been promoted
     */
    void close(StandbyException why) {
        boolean isPromoted = log.state().phase() == Phase.PROMOTED && !log.state().isReadOnly();
        log.close();
        lifter.update(null);
        Scope.end(promotion, isPromoted ? null : why);
        Scope.end(cancellation, isPromoted ? tooLateToCancel() : why);
    }
}
