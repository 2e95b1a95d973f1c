package io.jangada.simtools.load;

import io.jangada.client.internal.retry.Decision;
import io.jangada.client.internal.retry.Failure;
import io.jangada.client.internal.retry.Retry;
import io.jangada.client.internal.retry.SessionPool;
import io.jangada.client.internal.retry.SessionWrite;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.node.ClusterVersion;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;
import io.jangada.node.session.SessionLimits;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.SessionCase;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.SessionCalls.Request;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One client of {@link SessionLoad}. It has several writes in flight, and follows the Java client's
 * {@link SessionWrite} policy with a random member for each attempt. Its network loses most
 * responses and delays some requests by seconds.
 */
final class SessionClient {
    private static final long MS = 1_000_000;
    private static final long WRITE_TIMEOUT_NANOS = 7_000 * MS;
    private static final long REQUEST_DELAY_MAX_NANOS = 5_000 * MS;

    /** The leader proposes an expiry up to about this long after the timeout. */
    private static final long EXPIRY_DELAY_NANOS = 220 * MS;

    private static final int WRITERS = 3;
    private static final int SESSIONS_MAX = 2;
    private static final int SMALL_WINDOW = 8;

    // The probability for each attempt.
    private static final double LOST_RESPONSE = 0.7;
    private static final double BROKEN_CONNECTION = 0.1;
    private static final double DELAYED_REQUEST = 0.02;
    private static final double PAUSE = 0.03;

    // The probability for each write.
    private static final double REUSED_NUMBER = 0.01;
    private static final double RESTART = 0.005;

    private final SessionLoad.Context context;
    private final Cluster<Result> cluster;
    private final SessionCalls calls;
    private final Choice choice;
    private final long thinkNanos;
    private final boolean pauses;
    private final Duration idleTimeout;
    private final int window;
    private SessionPool<SessionId> pool;
    private long pausedUntil;
    private int inFlight;

    /** Clients with odd numbers have a short idle timeout, and pause for about that long. */
    SessionClient(SessionLoad.Context context, int number, long thinkNanos) {
        this.context = context;
        this.cluster = context.cluster();
        this.calls = context.calls();
        this.choice = cluster.choice("session client", number);
        this.thinkNanos = thinkNanos;
        this.pauses = number % 2 == 1;
        this.idleTimeout =
                Duration.ofMillis(pauses ? choice.between(100, 600) : choice.spread(2_000, 30_000));
        this.window = choice.happens(0.3) ? SMALL_WINDOW : SessionLimits.WINDOW;
        this.pool = new SessionPool<>(cluster.members(), SESSIONS_MAX);
    }

    void start() {
        for (int i = 0; i < WRITERS; i++) {
            scheduleWrite();
        }
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    private void scheduleWrite() {
        after(
                choice.between(0, 2 * thinkNanos),
                () -> {
                    if (!context.load().isStopped()) {
                        inFlight++;
                        new RetriedWrite().attempt();
                    }
                });
    }

    /** Runs {@code work} after the delay, or at the end of a pause if that is later. */
    private void after(long nanos, Runnable work) {
        cluster.after(nanos, () -> whenAwake(work));
    }

    private void whenAwake(Runnable work) {
        if (cluster.now() < pausedUntil) {
            after(pausedUntil - cluster.now(), work);
        } else {
            work.run();
        }
    }

    /** Most pauses end while the leader is about to expire the session. */
    private void pause() {
        long timeoutNanos = idleTimeout.toNanos();
        pausedUntil =
                cluster.now()
                        + (choice.happens(0.7)
                                ? timeoutNanos + choice.between(0, EXPIRY_DELAY_NANOS)
                                : choice.between(timeoutNanos / 2, 3 * timeoutNanos));
    }

    /** Closes the sessions under the writes in flight, and continues as a new client. */
    private void restart() {
        pool.close().forEach(session -> calls.close(randomMember(), session));
        pool = new SessionPool<>(cluster.members(), SESSIONS_MAX);
    }

    private int randomMember() {
        return choice.below(cluster.members());
    }

    /** One write with all its retries. */
    private final class RetriedWrite {
        private final SessionPool<SessionId> sessions = pool;
        private final SessionWrite<SessionId> policy = sessions.newWrite(Retry.STANDARD);
        private final WriteLedger.Write write = context.ledger().begin(context.commands().next());
        private final long deadline = cluster.now() + WRITE_TIMEOUT_NANOS;
        private @Nullable Request request;
        private int attempts;
        private int timeouts;

        /** Incremented when a step begins or ends, so that late responses are ignored. */
        private int generation;

        void attempt() {
            attempts++;
            step(policy.route(randomMember(), cluster.now()));
        }

        private void step(int member) {
            generation++;
            SessionWrite.Step step = policy.next(member, cluster.now());
            long timeoutNanos = policy.attemptNanos(timeouts, cluster.now(), deadline);
            boolean sends =
                    step == SessionWrite.Step.SEND_IN_SESSION
                            || step == SessionWrite.Step.SEND_WITHOUT_SESSION;
            failAfter(timeoutNanos, sends ? Failure.SLOW : Failure.NOT_SENT);
            switch (step) {
                case CHECK_ENDPOINT -> checkEndpoint(member);
                case OPEN_SESSION -> open(member);
                case SEND_IN_SESSION -> sendInSession(member);
                case SEND_WITHOUT_SESSION ->
                        calls.sendWithoutSession(
                                member, write, ifCurrent(answer -> onAnswer(member, answer)));
                case SKIP_ENDPOINT -> onFailure(Failure.NOT_SENT);
            }
        }

        /** Returns a callback that has no effect once the current step has ended. */
        private <T> Consumer<T> ifCurrent(Consumer<T> callback) {
            int step = generation;
            return value ->
                    whenAwake(() -> {
                        if (step == generation) {
                            callback.accept(value);
                        }
                    });
        }

        private void failAfter(long nanos, Failure how) {
            Consumer<Failure> fail = ifCurrent(this::onFailure);
            cluster.after(nanos, () -> fail.accept(how));
        }

        private void checkEndpoint(int member) {
            cluster.<Integer>call(
                    member,
                    target -> CompletableFuture.completedFuture(target.versionSupport().highest()),
                    ifCurrent(answer -> {
                        if (answer instanceof Answer.Got(Integer highest)) {
                            sessions.endpointChecked(
                                    member, highest > ClusterVersion.INITIAL, cluster.now());
                            step(member);
                        } else {
                            onFailure(Failure.NOT_SENT);
                        }
                    }));
        }

        private void open(int member) {
            calls.open(member, idleTimeout, ifCurrent(answer -> onOpened(member, answer)));
        }

        private void onOpened(int member, Answer<OpenSessionOutcome> answer) {
            if (answer instanceof Answer.Got(OpenSessionOutcome.Opened(var id))) {
                sessions.opened(id, window, idleTimeout.toNanos(), cluster.now());
                step(member);
            } else if (answer instanceof Answer.Got(OpenSessionOutcome.Rejected refused)) {
                sessions.openRefused(cluster.now());
                step(member);
            } else {
                onFailure(Failure.NOT_SENT);
            }
        }

        private void sendInSession(int member) {
            if (request == null) {
                request = new Request(policy.session(), policy.sequence(), write);
            }
            Request sent = request;
            long firstIncomplete = policy.firstIncomplete();
            Consumer<Answer<SessionOutcome<Result>>> done =
                    ifCurrent(answer -> onAnswer(member, unlessLost(answer)));
            if (pauses && choice.happens(PAUSE)) {
                pause();
            }
            long delayNanos = Math.max(0, pausedUntil - cluster.now());
            if (choice.happens(DELAYED_REQUEST)) {
                delayNanos += choice.spread(MS, REQUEST_DELAY_MAX_NANOS);
                failAfter(choice.spread(MS, delayNanos + MS), Failure.UNAVAILABLE);
            } else if (choice.happens(BROKEN_CONNECTION)) {
                failAfter(choice.spread(MS / 10, 5 * MS), Failure.UNAVAILABLE);
            }
            cluster.after(delayNanos, () -> calls.send(member, sent, firstIncomplete, done));
        }

        private <T> Answer<T> unlessLost(Answer<T> answer) {
            boolean succeeded =
                    answer instanceof Answer.Got(var outcome)
                            && (outcome instanceof SessionOutcome.Applied
                                    || outcome instanceof SessionOutcome.ResponseUnavailable);
            return succeeded && choice.happens(LOST_RESPONSE)
                    ? new Answer.Failed<>(Answer.Failure.UNAVAILABLE)
                    : answer;
        }

        private void onAnswer(int member, Answer<SessionOutcome<Result>> answer) {
            switch (answer) {
                case Answer.Got(SessionOutcome.Applied<Result> applied) -> {
                    if (applied.result() instanceof Refusal) {
                        policy.onRecordedRejection();
                        onFailure(Failure.REFUSED);
                    } else {
                        onApplied();
                    }
                }
                case Answer.Got(SessionOutcome.ResponseUnavailable<Result> applied) -> onApplied();
                case Answer.Got(SessionOutcome.Rejected<Result> rejected) ->
                        onRejected(member, rejected.error());
                case Answer.Got(SessionOutcome.Failed<Result> failed) ->
                        onFailure(classify(failed.reason()));
                case Answer.Failed(var how) -> {
                    if (how == Answer.Failure.NOT_SENT) {
                        sessions.endpointDisconnected(member);
                    }
                    onFailure(KeyValueClient.failureOf(how));
                }
            }
        }

        private Failure classify(Reason reason) {
            return switch (reason) {
                case TOO_LARGE, NO_SPACE -> Failure.REFUSED;
                case BUSY -> policy.classifyBusy();
                case BEHIND, NO_LEADER -> Failure.NOT_SENT;
                case TIMED_OUT, STOPPED -> Failure.UNAVAILABLE;
            };
        }

        private void onRejected(int member, SessionError error) {
            if (error == SessionError.EXPIRED && policy.onSessionExpired()) {
                calls.count(SessionCase.MOVED_TO_NEW_SESSION);
                releaseRequest();
                step(member);
            } else {
                onFailure(Failure.REFUSED);
            }
        }

        private void onFailure(Failure how) {
            generation++;
            timeouts += how == Failure.SLOW ? 1 : 0;
            switch (policy.decide(how, attempts, cluster.now(), deadline, choice.unit())) {
                case Decision.Again(long delayNanos) -> after(delayNanos, this::attempt);
                case Decision.GiveUp(var outcome) -> {
                    if (outcome == Decision.Outcome.FAILED) {
                        write.onReportedNotApplied();
                        calls.count(SessionCase.NOT_APPLIED);
                    } else {
                        calls.count(SessionCase.OUTCOME_UNKNOWN);
                    }
                    end();
                }
            }
        }

        private void onApplied() {
            context.load().countAcknowledged();
            if (request != null && choice.happens(REUSED_NUMBER)) {
                reuseNumber(request);
            }
            end();
        }

        /**
         * Sends another command with the number of an applied request, as a faulty client would.
         */
        private void reuseNumber(Request applied) {
            WriteLedger.Write other = context.ledger().begin(context.commands().put());
            other.onReportedNotApplied();
            Request reused = new Request(applied.session, applied.sequence, other);
            reused.reusesNumber = true;
            reused.complete = true;
            calls.send(randomMember(), reused, policy.firstIncomplete(), answer -> {});
        }

        private void releaseRequest() {
            if (request != null) {
                request.complete = true;
                request = null;
            }
        }

        private void end() {
            generation++;
            policy.complete();
            releaseRequest();
            inFlight--;
            if (choice.happens(RESTART)) {
                restart();
            }
            scheduleWrite();
        }
    }
}
