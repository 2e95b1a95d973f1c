package io.jangada.simtools.load;

import io.jangada.kv.Result;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.Outcome;
import io.jangada.node.SessionOutcome;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionError;
import io.jangada.node.session.SessionId;
import io.jangada.sim.internal.run.SessionLifetimeCheck;
import io.jangada.sim.internal.world.SessionCase;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Answer.Failure;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.WriteLedger.Write;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Sends single attempts to members. It passes every response to the checks of I15 before the client
 * gets it, so the responses that a client loses or no longer waits for are checked too.
 */
final class SessionCalls {
    /** One sequence number of a session, and the write that uses it. */
    static final class Request {
        final SessionId session;
        final long sequence;
        final Write write;

        /** Whether the client has given up the sequence number. */
        boolean complete;

        /** Whether the number was used for another command before. */
        boolean reusesNumber;

        private int attempts;
        private int firstMember;
        private long firstTerm;

        Request(SessionId session, long sequence, Write write) {
            this.session = session;
            this.sequence = sequence;
            this.write = write;
        }
    }

    private final Cluster<Result> cluster;
    private final SessionLifetimeCheck lifetimes;
    private final int entryBytesMax;
    private long highestTerm;

    SessionCalls(Cluster<Result> cluster, SessionLifetimeCheck lifetimes, int entryBytesMax) {
        this.cluster = cluster;
        this.lifetimes = lifetimes;
        this.entryBytesMax = entryBytesMax;
    }

    void open(int member, Duration timeout, Consumer<Answer<OpenSessionOutcome>> done) {
        SessionLifetimeCheck.Moment sent = lifetimes.now();
        cluster.call(
                member,
                target -> target.openSession(timeout),
                answer -> {
                    if (answer instanceof Answer.Got(OpenSessionOutcome.Opened(var id))) {
                        lifetimes.onOpened(id, timeout, sent);
                    }
                    done.accept(answer);
                });
    }

    void close(int member, SessionId id) {
        lifetimes.onCloseSent(id);
        cluster.call(member, target -> target.closeSession(id), answer -> {});
    }

    void sendWithoutSession(
            int member, Write write, Consumer<Answer<SessionOutcome<Result>>> done) {
        write.onAttemptSent();
        cluster.call(
                member,
                target -> target.propose(write.command).thenApply(SessionCalls::asSessionOutcome),
                answer -> {
                    check(write, answer);
                    done.accept(answer);
                });
    }

    private static SessionOutcome<Result> asSessionOutcome(Outcome<Result> outcome) {
        return switch (outcome) {
            case Outcome.Applied<Result>(long index, Result result) ->
                    new SessionOutcome.Applied<>(index, result, false);
            case Outcome.Refused<Result>(var why) -> new SessionOutcome.Failed<>(why);
        };
    }

    void send(
            int member,
            Request request,
            long firstIncomplete,
            Consumer<Answer<SessionOutcome<Result>>> done) {
        RequestId id = new RequestId(request.session, request.sequence, firstIncomplete);
        SessionLifetimeCheck.Moment sent = lifetimes.now();
        boolean retry = request.attempts++ > 0;
        if (!retry) {
            request.firstMember = member;
            request.firstTerm = highestTerm;
        }
        request.write.onAttemptSent();
        cluster.call(
                member,
                target ->
                        target.propose(id, request.write.command)
                                .thenApply(outcome -> {
                                    highestTerm =
                                            Math.max(highestTerm, target.status().currentTerm());
                                    return outcome;
                                }),
                answer -> {
                    check(request.write, answer);
                    if (answer instanceof Answer.Got(var outcome) && isFromTable(outcome)) {
                        checkSession(request, outcome, sent);
                        if (retry) {
                            countRetry(member, request, outcome);
                        }
                    }
                    done.accept(answer);
                });
    }

    /** Returns whether the attempt went through the log and reached the session table. */
    private static boolean isFromTable(SessionOutcome<Result> outcome) {
        return outcome instanceof SessionOutcome.Rejected<Result>(var error)
                ? error != SessionError.UNSUPPORTED
                : !(outcome instanceof SessionOutcome.Failed);
    }

    private void check(Write write, Answer<SessionOutcome<Result>> answer) {
        switch (answer) {
            case Answer.Got(SessionOutcome.Applied<Result> applied) ->
                    write.onResponse(applied.index(), applied.result(), applied.repeated());
            case Answer.Got(SessionOutcome.ResponseUnavailable<Result> applied)
                    when applied.summary().isEmpty() && lifetimes.isResultLost(applied.index()) ->
                    write.onResultLost(applied.index());
            case Answer.Got(SessionOutcome.ResponseUnavailable<Result> applied) ->
                    count(
                            write.onSummary(applied.index(), applied.summary())
                                    ? SessionCase.RESPONSE_DISPLACED
                                    : SessionCase.RESPONSE_TOO_LARGE);
            case Answer.Got(SessionOutcome.Rejected<Result> rejected) ->
                    write.onAttemptWithoutEffect();
            case Answer.Got(SessionOutcome.Failed<Result> failed) -> {
                if (!failed.reason().mayHaveBeenApplied()) {
                    write.onAttemptWithoutEffect();
                }
            }
            case Answer.Failed(var how) -> {
                if (how == Failure.NOT_SENT) {
                    write.onAttemptWithoutEffect();
                }
            }
        }
    }

    private void checkSession(
            Request request, SessionOutcome<Result> outcome, SessionLifetimeCheck.Moment sent) {
        SessionError error =
                outcome instanceof SessionOutcome.Rejected<Result>(var why) ? why : null;
        if (error == SessionError.EXPIRED) {
            lifetimes.onRefused(request.session);
            count(SessionCase.ENDED_SESSION_REFUSED);
            return;
        }
        lifetimes.onUsed(request.session, sent);
        if (error == SessionError.STALE_SEQUENCE && request.complete) {
            count(SessionCase.COMPLETED_REQUEST_REFUSED);
        } else if (error == SessionError.COMMAND_MISMATCH && request.reusesNumber) {
            count(SessionCase.OTHER_COMMAND_REFUSED);
        } else if (error != null) {
            request.write.report("was wrongly refused with " + error);
        }
    }

    private void countRetry(int member, Request request, SessionOutcome<Result> outcome) {
        count(SessionCase.RETRY_ANSWERED);
        if (outcome instanceof SessionOutcome.Applied<Result> applied) {
            count(applied.repeated() ? SessionCase.RETRY_FROM_CACHE : SessionCase.RETRY_APPLIED);
        }
        if (member != request.firstMember) {
            count(SessionCase.RETRY_AT_OTHER_MEMBER);
        }
        if (request.firstTerm > 0 && highestTerm > request.firstTerm) {
            count(SessionCase.RETRY_IN_LATER_TERM);
        }
        if (request.write.command.size() > entryBytesMax) {
            count(SessionCase.RETRY_OF_FRAGMENTS);
        }
    }

    void count(SessionCase reached) {
        cluster.count(reached.label());
    }
}
