package io.jangada.standby.follow;

import io.jangada.kv.Fork;
import io.jangada.node.internal.runtime.Agent;
import io.jangada.standby.follow.StandbyStatus.State;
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
 * The agent that follows the source while its member leads a standby, one session at a time. Its
 * turns may wait for the disk. Any thread may call the public methods that are not the agent's.
 */
public final class SourceFollower implements Agent, AutoCloseable {
    public static final String SOURCE_LOST =
            "this standby has lost its source, or is far behind it";

    private static final System.Logger LOG = System.getLogger(SourceFollower.class.getName());
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

    /** The part of the status that only the leader has. */
    private record Progress(
            SourceMark mark,
            @Nullable StandbyException problem,
            long copiedBytes,
            String lackOfRoom) {
        static final Progress NONE = new Progress(SourceMark.NONE, null, -1, "");
    }

    private final FollowContext context;
    private final StandbyMachine machine;
    private final TaskLoop loop;
    private final StandbyVerifier verifier;
    private final Demotion demotion;
    private final OldSourceMonitor oldSource;
    private final SourceLossDetector loss = new SourceLossDetector();
    private final long startMillis;
    private volatile Progress progress = Progress.NONE;
    private volatile String fenceProblem = "";

    // The agent's thread owns the rest.
    private RetryPlan retries = new RetryPlan();
    private long term;
    private String endpoints = "";
    private StandbyState previous = StandbyState.NONE;
    private long notBeforeNanos;
    private @Nullable SessionLink link;

    /** Null while {@link #link} serves a stop or a forced promotion. */
    private @Nullable FollowSession session;

    /** Why the standby must stop, until its log says so. */
    private @Nullable StandbyException divergence;

    /** Whether the last failure has caused a copy or ended one, so that the next copy shows it. */
    private boolean isProblemOfCopy;

    /** Exists while this member leads a cluster that is read-only. */
    private @Nullable Promoter promoter;

    /** The forced promotion that {@link #link} serves; done if there is none. */
    private CompletableFuture<Void> forcing = Scope.done();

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
        this.demotion = new Demotion(context, loop);
        this.oldSource = new OldSourceMonitor(context, loop);
    }

    @Override
    public boolean doWork() {
        boolean more = loop.runSome();
        StandbyState state = machine.state();
        boolean wasLost = loss.isLost();
        loss.update(
                state.fence().isRaised() || (state.isStandby() && state.hasCopy()),
                state.mark(),
                machine.store().revision(),
                context.clock().now());
        PhaseLog.log(previous, state, !context.source().configured().isEmpty());
        if (loss.isLost() != wasLost && state.phase() == Phase.FOLLOWING) {
            LOG.log(
                    wasLost ? Level.INFO : Level.WARNING,
                    wasLost ? "this standby is current again" : SOURCE_LOST);
        }

        long leaderTerm = isWanted() ? context.host().leaderTerm() : 0;
        // The first revision shows a promotion that a fence has followed since the previous turn.
        if (leaderTerm != term
                || !context.endpoints().equals(endpoints)
                || state.promotion().firstRevision() != previous.promotion().firstRevision()
                || (previous.phase() == Phase.STOPPED && state.phase() != Phase.STOPPED)) {
            endLeadership(StandbyException.failed("the standby's leader has changed"));
            term = leaderTerm;
            endpoints = context.endpoints();
            promoter = term == 0 ? null : new Promoter(context, loop, this::cannotPromote);
        }
        previous = state;
        if (promoter != null) {
            lead(state);
            promoter.doWork(session != null && session.isStreaming() ? session : null);
        }
        fenceProblem = promoter == null ? "" : promoter.fenceProblem();
        oldSource.update(machine.state());
        return more;
    }

    private boolean isWanted() {
        return machine.isStandby()
                || (!context.source().configured().isEmpty() && machine.isUnused());
    }

    private void endLeadership(StandbyException why) {
        endSession(why);
        if (promoter != null) {
            promoter.close(why);
            promoter = null;
        }
        retries = new RetryPlan();
        progress = Progress.NONE;
        divergence = null;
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
        } else if (link == null
                && !state.fence().isRaised()
                && context.clock().now() - notBeforeNanos >= 0) {
            startSession();
        }
    }

    private void startSession() {
        StandbyException reason = divergence;
        if (reason != null) {
            runAlone(own -> own.propose(new StandbyCommand.Stop(reason.reason())));
        } else if (endpoints.isEmpty()) {
            report(StandbyException.failed("the leader " + FollowContext.NO_SOURCE));
        } else {
            link = new SessionLink(context, loop);
            session = new FollowSession(link, retries.approach());
            session.start(this::mark);
        }
    }

    /** Claims the standby without the source, for one command. */
    private void runAlone(Function<SessionLink, CompletableFuture<Void>> command) {
        SessionLink own = new SessionLink(context, loop);
        link = own;
        CompletableFuture<Void> claimed =
                machine.state().fence().isRaised() ? Scope.done() : own.claim();
        own.supervise(claimed.thenCompose(_ -> command.apply(own)).thenRun(this::onAloneApplied));
    }

    /** A rejoin may undo the command before the next turn, which then sees no change. */
    private void onAloneApplied() {
        forcing.complete(null);
        divergence = null;
        endSession(StandbyException.failed("the command is applied"));
    }

    private void recordProgress() {
        SourceMark mark = session == null ? null : session.pollMark();
        if (session != null && mark != null && link != null && link.failure() == null) {
            if (session.hasCaughtUp()) {
                retries.onCaughtUp();
            }
            boolean follows = session.isStreaming() && !retries.isOutrun();
            if (progress.problem != null && follows) {
                LOG.log(
                        Level.INFO,
                        "the standby follows again at revision " + machine.store().revision());
            }
            long bytes =
                    machine.state().hasCopy() ? machine.store().bytes() : session.sourceBytes();
            String lackOfRoom = context.describeLackOfRoom(bytes);
            if (progress.lackOfRoom.isEmpty() && !lackOfRoom.isEmpty()) {
                LOG.log(Level.WARNING, lackOfRoom);
            }
            progress =
                    new Progress(
                            mark,
                            follows || !isProblemOfCopy ? null : progress.problem,
                            session.copiedBytes(),
                            lackOfRoom);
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
        progress = new Progress(progress.mark, problem, -1, progress.lackOfRoom);
    }

    private void endSession(StandbyException why) {
        if (link != null) {
            link.close();
        }
        link = null;
        session = null;
        Scope.end(forcing, machine.isStandby() ? why : null);
    }

    /**
     * Makes the standby writable. Call it on the leader. A failure other than {@code REFUSED}
     * leaves the outcome open.
     */
    public CompletableFuture<Void> promote(PromotionMode mode) {
        return loop.call(() -> {
            CompletableFuture<Void> promoted =
                    machine.state().phase() == Phase.PROMOTED && !machine.isStandby()
                            ? Scope.done()
                            : startPromotion(mode);
            return mode == PromotionMode.SWITCHOVER
                    ? promoted.thenCompose(_ -> oldSource.handOver())
                    : promoted;
        });
    }

    /** Undoes a planned promotion that has not happened yet. Call it on the leader. */
    public CompletableFuture<Void> cancelPromotion() {
        return loop.call(() -> {
            StandbyState state = machine.state();
            if (!state.isStandby()) {
                throw state.fence().isRaised()
                        ? refuseAsFenced(state)
                        : state.phase() == Phase.PROMOTED
                                ? Promoter.tooLateToCancel()
                                : StandbyException.refused("this cluster is not a standby");
            }
            return requirePromoter().cancel();
        });
    }

    private Promoter requirePromoter() {
        if (promoter == null) {
            throw StandbyException.failed("this member is not the leader");
        }
        return promoter;
    }

    private static StandbyException refuseAsFenced(StandbyState state) {
        return StandbyException.refused(
                "this cluster is fenced for %s; finish or cancel the promotion there, or make this cluster follow with \"jangada standby rejoin\"; if that cluster is lost, use \"jangada standby promote --force\" here"
                        .formatted(state.fence().successor()));
    }

    private CompletableFuture<Void> startPromotion(PromotionMode mode) {
        StandbyState state = machine.state();
        boolean isForced = mode == PromotionMode.FORCED;
        if (state.fence().isRaised() && !isForced) {
            throw refuseAsFenced(state);
        }
        if (!state.fence().isRaised() && !(isForced ? state.hasData() : state.hasCopy())) {
            throw StandbyException.refused(
                    isWanted()
                            ? "the standby has no copy of its source yet"
                            : "this cluster is not a standby");
        }
        Promoter planned = requirePromoter();
        return isForced ? force() : planned.promote(mode);
    }

    private CompletableFuture<Void> force() {
        if (forcing.isDone()) {
            endSession(cannotPromote());
            forcing = new CompletableFuture<>();
            runAlone(own -> {
                long revision = machine.store().revision();
                // What a fenced cluster knew of a source says nothing of what it lacks now.
                SourceMark mark = machine.state().isStandby() ? mark() : SourceMark.NONE;
                long token = context.random().getAsLong();
                Fork fork = PlannedPromotion.newFork(context, token, Fork.Jump.SHORT);
                return own.propose(new StandbyCommand.TakeOver(revision, true, fork, mark));
            });
        }
        return forcing;
    }

    /** Yields for how long a lease must not expire on this leader. It never fails. */
    public CompletableFuture<Duration> leaseLeftAtOldSource(long id) {
        return oldSource.leaseLeft(id);
    }

    /**
     * Replicates the users that the source has now. Call it on the leader.
     *
     * @param exactly whether to read even passwords that have probably not changed
     */
    public CompletableFuture<Void> syncUsers(boolean exactly) {
        return loop.call(() -> {
            if (session == null || !session.isStreaming()) {
                throw StandbyException.failed("the standby's leader cannot read its users now");
            }
            return session.syncUsers(exactly);
        });
    }

    public Demotion demotion() {
        return demotion;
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

    /** Whether the cluster is read-only, and its store has not been current for some time. */
    public boolean hasLostSource() {
        return machine.isStandby() && (loss.isLost() || machine.state().phase() == Phase.STOPPED);
    }

    public StandbyStatus status() {
        StandbyState state = machine.state();
        if (state.fence().isRaised()) {
            long revision = machine.store().revision();
            return new StandbyStatus(
                    State.FENCED,
                    state.fence().successor(),
                    revision,
                    revision,
                    0,
                    0,
                    "",
                    0,
                    0,
                    false);
        }
        Progress now = progress;
        boolean isPromoted = state.phase() == Phase.PROMOTED;
        SourceMark mark = state.hasCopy() || isPromoted ? mark() : now.mark;
        long revision =
                isPromoted
                        ? state.promotion().lastRevision()
                        : state.hasCopy() ? machine.store().revision() : 0;
        long sinceMillis = mark.syncedMillis() == 0 ? startMillis : mark.syncedMillis();
        return new StandbyStatus(
                summarize(state, now),
                state.phase() == Phase.NONE ? context.source().configured() : state.sourceName(),
                revision,
                Math.max(revision, mark.revision()),
                mark.syncedMillis(),
                isPromoted ? 0 : Math.max(0, context.wallClock().millis() - sinceMillis),
                switch (state.phase()) {
                    case STOPPED -> state.stopReason();
                    case PROMOTED -> context.endpoints().isEmpty() ? "" : oldSource.problem(state);
                    case NONE, FOLLOWING -> describeProblem(now);
                },
                Math.max(0, now.copiedBytes),
                state.promotion().firstRevision(),
                state.promotion().isForced());
    }

    private String describeProblem(Progress now) {
        if (!fenceProblem.isEmpty()) {
            return fenceProblem;
        }
        if (now.problem != null) {
            return now.problem.reason();
        }
        return hasLostSource() ? SOURCE_LOST : now.lackOfRoom;
    }

    private State summarize(StandbyState state, Progress now) {
        return switch (state.phase()) {
            case PROMOTED -> State.PROMOTED;
            case STOPPED -> State.STOPPED;
            case NONE, FOLLOWING -> {
                if (!isWanted()) {
                    yield State.NONE;
                }
                if (state.attempt().isActive()) {
                    yield State.PROMOTING;
                }
                if (now.problem != null
                        && (now.copiedBytes < 0 || now.problem.kind() == Kind.OUTRUN)) {
                    Kind kind = now.problem.kind();
                    yield kind == Kind.OTHER_CLUSTER || kind == Kind.DIVERGED
                            ? State.STOPPED
                            : State.INTERRUPTED;
                }
                if (!state.hasCopy() || now.copiedBytes >= 0 || state.transfer().isCopy()) {
                    yield State.COPYING;
                }
                yield loss.isLost() ? State.INTERRUPTED : State.FOLLOWING;
            }
        };
    }

    @Override
    public long patience(long usual) {
        boolean polls = isWanted() || oldSource.isWanted(machine.state());
        return loop.patience(polls ? Math.min(usual, POLL_NANOS) : usual);
    }

    @Override
    public void close() {
        term = 0;
        StandbyException stopping = StandbyException.failed("this member is stopping");
        endLeadership(stopping);
        oldSource.update(StandbyState.NONE);
        demotion.failAll(stopping);
        verifier.fail(stopping);
    }
}
