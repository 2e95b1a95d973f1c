package io.jangada.standby.follow;

import io.jangada.node.internal.runtime.Part;
import io.jangada.standby.follow.StandbyStatus.State;
import io.jangada.standby.source.Source;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;
import io.jangada.standby.state.SourceMark;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyMachine;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The part that follows the source while its member leads a standby, one session at a time. Its
 * turns may wait for the disk. Any thread may call the public methods that are not the part's.
 */
public final class SourceFollower implements Part, AutoCloseable {
    /** A forced promotion skips this many revisions, far more than a lost source can have had. */
    public static final long REVISION_BUMP = 1_000_000_000;

    private static final System.Logger LOG = System.getLogger(SourceFollower.class.getName());
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

    /** How long a planned promotion waits for a session, as after a change of the leader. */
    private static final long SESSION_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

    /** The part of the status that only the leader has. */
    private record Progress(SourceMark mark, @Nullable StandbyException problem, long copiedBytes) {
        static final Progress NONE = new Progress(SourceMark.NONE, null, -1);
    }

    private static final class PromotionRequest {
        final CompletableFuture<Void> result;
        final long deadlineNanos;
        boolean isStarted;

        PromotionRequest(CompletableFuture<Void> result, long deadlineNanos) {
            this.result = result;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final FollowContext context;
    private final StandbyMachine machine;
    private final TaskLoop loop;
    private final StandbyVerifier verifier;
    private final long startMillis;
    private volatile Progress progress = Progress.NONE;

    // The part's thread owns the rest.
    private RetryPlan retries = new RetryPlan();
    private long term;
    private long notBeforeNanos;
    private @Nullable SessionLink link;

    /** Null while {@link #link} serves a stop or a forced promotion. */
    private @Nullable FollowSession session;

    /** Why the standby must stop, until its log says so. */
    private @Nullable StandbyException divergence;

    /** Whether the last failure has caused a copy or ended one, so that the next copy shows it. */
    private boolean isProblemOfCopy;

    private @Nullable PromotionRequest promotion;
    private Phase loggedPhase;

    /**
     * @param wake asks for a turn. The caller also does that after each batch of a standby
     */
    public SourceFollower(FollowContext context, Runnable wake) {
        this.context = context;
        this.machine = context.machine();
        this.loop = new TaskLoop(context.clock(), wake);
        this.verifier = new StandbyVerifier(context, loop);
        this.startMillis = context.wallClock().millis();
        this.notBeforeNanos = context.clock().now();
        this.loggedPhase = Phase.NONE;
    }

    @Override
    public boolean turn() {
        boolean more = loop.runSome();
        StandbyState state = machine.state();
        logPhase(state);
        if (state.phase() == Phase.PROMOTED && promotion != null) {
            promotion.result.complete(null);
            promotion = null;
        }
        long leaderTerm = isWanted() ? context.host().leaderTerm() : 0;
        if (leaderTerm != term) {
            term = leaderTerm;
            endSession(StandbyException.failed("the standby's leader has changed"));
            retries = new RetryPlan();
            progress = Progress.NONE;
        }
        if (term != 0) {
            lead(state);
        }
        return more;
    }

    private boolean isWanted() {
        return machine.isStandby() || (context.source() != null && machine.isUnused());
    }

    private void lead(StandbyState state) {
        recordProgress();
        StandbyException failure = link == null ? null : link.failure();
        if (failure != null) {
            onFailure(failure);
        }
        if (state.phase() == Phase.STOPPED) {
            divergence = null;
            if (session != null) {
                endSession(cannotPromote());
            }
        } else if (link == null && context.clock().now() - notBeforeNanos >= 0) {
            startSession();
        }
        advancePromotion();
    }

    private void startSession() {
        StandbyException reason = divergence;
        if (reason != null) {
            runAlone(own -> own.propose(new StandbyCommand.Stop(reason.reason())));
        } else if (context.source() == null) {
            report(StandbyException.failed("the leader " + FollowContext.NO_SOURCE));
        } else if (context.host().clusterVersion() >= StandbyMachine.CLUSTER_VERSION) {
            link = new SessionLink(context, loop);
            session = new FollowSession(link, retries.approach());
            session.start(this::mark);
        } else {
            progress =
                    new Progress(
                            SourceMark.NONE,
                            StandbyException.failed(
                                    "following needs cluster version 3; start every member with"
                                            + " --follow"),
                            -1);
        }
    }

    /** Claims the standby without the source, for one command. */
    private void runAlone(Function<SessionLink, CompletableFuture<Void>> command) {
        SessionLink own = new SessionLink(context, loop);
        link = own;
        own.supervise(own.claim().thenCompose(_ -> command.apply(own)));
    }

    private void recordProgress() {
        SourceMark mark = session == null ? null : session.pollMark();
        if (session != null && mark != null && link != null && link.failure() == null) {
            if (progress.problem != null && session.isStreaming()) {
                LOG.log(
                        Level.INFO,
                        "the standby follows again at revision " + machine.store().revision());
            }
            progress =
                    new Progress(
                            mark,
                            session.isStreaming() || !isProblemOfCopy ? null : progress.problem,
                            session.copiedBytes());
        }
    }

    private void onFailure(StandbyException failure) {
        boolean wasCopying = session != null && session.copiedBytes() >= 0;
        report(failure);
        endSession(failure);
        Duration pause = retries.onFailure(failure, machine.store().revision(), wasCopying);
        notBeforeNanos = context.clock().now() + pause.toNanos();
        isProblemOfCopy = wasCopying || retries.approach() == FollowSession.Approach.COPY;
        if (failure.kind() == Kind.DIVERGED) {
            divergence = failure;
        }
    }

    private void report(StandbyException problem) {
        StandbyException before = progress.problem;
        if (problem.kind() != Kind.DIVERGED
                && (before == null || !before.reason().equals(problem.reason()))) {
            LOG.log(Level.WARNING, "the standby does not follow for now: " + problem.reason());
        }
        progress = new Progress(progress.mark, problem, -1);
    }

    private void endSession(StandbyException why) {
        if (link != null) {
            link.close();
        }
        link = null;
        session = null;
        if (promotion != null && (promotion.isStarted || term == 0)) {
            failPromotion(why);
        }
    }

    private void logPhase(StandbyState state) {
        if (state.phase() != loggedPhase) {
            loggedPhase = state.phase();
            switch (state.phase()) {
                case NONE -> {}
                case FOLLOWING ->
                        LOG.log(Level.INFO, "this cluster became a standby of " + state.source());
                case STOPPED ->
                        LOG.log(
                                Level.ERROR,
                                "the standby has stopped following, and keeps its data: "
                                        + state.stopReason());
                case PROMOTED ->
                        LOG.log(
                                Level.INFO,
                                "this cluster was a standby of %s up to revision %d, and has been promoted%s"
                                        .formatted(
                                                state.source(),
                                                state.promotion().lastRevision(),
                                                context.source() == null
                                                        ? ""
                                                        : "; remove --follow"));
            }
        }
    }

    /**
     * Makes the standby writable. Call it on the leader. A failure other than {@code REFUSED}
     * leaves the outcome open.
     *
     * @param force whether to do without the source, and to bump the revision
     */
    public CompletableFuture<Void> promote(boolean force) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        loop.execute(() -> {
            StandbyState state = machine.state();
            if (state.phase() == Phase.PROMOTED) {
                result.complete(null);
            } else if (!state.hasCopy()) {
                result.completeExceptionally(
                        StandbyException.refused(
                                isWanted()
                                        ? "the standby has no copy of its source yet"
                                        : "this cluster is not a standby"));
            } else if (term == 0) {
                result.completeExceptionally(
                        StandbyException.failed("this member is not the leader"));
            } else if (promotion != null && !force) {
                result.completeExceptionally(
                        StandbyException.refused("another promotion is in progress"));
            } else {
                startPromotion(result, force);
            }
        });
        return result;
    }

    private void startPromotion(CompletableFuture<Void> result, boolean force) {
        if (force) {
            failPromotion(StandbyException.failed("a forced promotion has begun"));
            endSession(cannotPromote());
            runAlone(this::proposeForcedPromotion);
        }
        promotion = new PromotionRequest(result, context.clock().now() + SESSION_WAIT_NANOS);
        promotion.isStarted = force;
    }

    private CompletableFuture<Void> proposeForcedPromotion(SessionLink own) {
        long revision = machine.store().revision();
        long bumped = Math.max(revision, mark().revision()) + REVISION_BUMP;
        return own.propose(
                new StandbyCommand.Promote(new StandbyState.Promotion(revision, bumped), mark()));
    }

    private void advancePromotion() {
        PromotionRequest request = promotion;
        if (request == null || request.isStarted) {
            return;
        }
        if (session != null && session.isStreaming()) {
            request.isStarted = true;
            CompletableFuture<?> _ =
                    session.promote()
                            .whenComplete((_, thrown) -> {
                                if (thrown != null && request.equals(promotion)) {
                                    failPromotion(StandbyException.of(thrown));
                                }
                            });
        } else if (status().state() == State.STOPPED
                || context.clock().now() - request.deadlineNanos >= 0) {
            failPromotion(cannotPromote());
        }
    }

    private StandbyException cannotPromote() {
        StandbyStatus status = status();
        return StandbyException.refused(
                status.state() == State.COPYING
                        ? "the standby is still copying its source; try again when it follows"
                        : "the standby cannot confirm that it has everything%s; if the source is lost, use --force"
                                .formatted(
                                        status.problem().isEmpty() ? "" : ": " + status.problem()));
    }

    private void failPromotion(StandbyException why) {
        if (promotion != null) {
            promotion.result.completeExceptionally(why);
            promotion = null;
        }
    }

    /** Compares this member's store with the source, at the store's revision. */
    public CompletableFuture<Verification> verify() {
        return verifier.verify();
    }

    /** The newer of what the log and this member know of the source. */
    private SourceMark mark() {
        StandbyState state = machine.state();
        SourceMark own = progress.mark;
        boolean isNewer =
                own.clusterId() == state.mark().clusterId()
                        && own.revision() >= state.mark().revision()
                        && own.logSurplus() >= state.mark().logSurplus()
                        && own.syncedMillis() >= state.mark().syncedMillis();
        return isNewer && state.isStandby() ? own : state.mark();
    }

    public StandbyStatus status() {
        StandbyState state = machine.state();
        Progress now = progress;
        SourceMark mark = state.hasCopy() ? mark() : now.mark;
        Source source = context.source();
        boolean isPromoted = state.phase() == Phase.PROMOTED;
        long revision =
                isPromoted
                        ? state.promotion().lastRevision()
                        : state.hasCopy() ? machine.store().revision() : 0;
        long sinceMillis = mark.syncedMillis() == 0 ? startMillis : mark.syncedMillis();
        State summary = summarize(state, now);
        return new StandbyStatus(
                summary,
                state.phase() == Phase.NONE && source != null ? source.name() : state.source(),
                revision,
                Math.max(revision, mark.revision()),
                mark.syncedMillis(),
                isPromoted ? 0 : Math.max(0, context.wallClock().millis() - sinceMillis),
                state.phase() == Phase.STOPPED
                        ? state.stopReason()
                        : isPromoted || now.problem == null ? "" : now.problem.reason(),
                Math.max(0, now.copiedBytes),
                state.promotion().bumpedRevision());
    }

    private State summarize(StandbyState state, Progress now) {
        return switch (state.phase()) {
            case PROMOTED -> State.PROMOTED;
            case STOPPED -> State.STOPPED;
            case NONE, FOLLOWING -> {
                if (!isWanted()) {
                    yield State.NONE;
                }
                if (now.problem != null && now.copiedBytes < 0) {
                    Kind kind = now.problem.kind();
                    yield kind == Kind.OTHER_CLUSTER || kind == Kind.DIVERGED
                            ? State.STOPPED
                            : State.INTERRUPTED;
                }
                yield state.hasCopy() && now.copiedBytes < 0 && !state.transfer().isCopy()
                        ? State.FOLLOWING
                        : State.COPYING;
            }
        };
    }

    @Override
    public long patience(long usual) {
        return loop.patience(isWanted() ? Math.min(usual, POLL_NANOS) : usual);
    }

    @Override
    public void close() {
        term = 0;
        endSession(StandbyException.failed("this member is stopping"));
        verifier.close();
    }
}
