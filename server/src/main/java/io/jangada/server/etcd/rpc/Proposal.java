package io.jangada.server.etcd.rpc;

import io.jangada.database.DatabaseResultCodec;
import io.jangada.frontend.admission.ProposalQueue;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.StateMemory;
import io.jangada.frontend.memory.StateMemory.Growth;
import io.jangada.frontend.memory.StateMemory.Use;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.internal.timing.Phase;
import io.jangada.raft.Bytes;
import io.jangada.raft.Status;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.RejectedRequest;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.StateCosts;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Proposes one log entry for a call, and hands the outcome to the call's event loop: a result to
 * {@code onSuccess}, and anything else to the client as an error.
 */
final class Proposal {
    interface AppliedCallback {
        void onApplied(long index, Result.Answer result);
    }

    private static final Outcome<Result> BUSY = new Outcome.Refused<>(Reason.BUSY);
    private static final SessionOutcome<Result> BUSY_IN_SESSION =
            new SessionOutcome.Failed<>(Reason.BUSY);

    private final Replica replica;
    private final ProposalQueue queue;
    private final StateMemory state;
    private final CallContext call;
    private final Consumer<Throwable> onError;
    private final UnaryOperator<Result.Answer> admit;
    private final AppliedCallback onSuccess;

    // The state at the start, which explains a failure.
    private final long startNanos = System.nanoTime();
    private final Status before;
    private final boolean limitHeld;

    /** Why this attempt has asked its session to record {@link Refusal#NO_SPACE}. */
    private io.grpc.@Nullable Status shortage;

    /**
     * @param admit sees a result first, on the apply thread, and may replace it
     */
    Proposal(
            RequestExecutor executor,
            CallContext call,
            Consumer<Throwable> onError,
            UnaryOperator<Result.Answer> admit,
            AppliedCallback onSuccess) {
        this.admit = admit;
        this.replica = executor.replica();
        this.queue = executor.proposals;
        this.state = executor.stateMemory();
        this.call = call;
        this.onError = onError;
        this.onSuccess = onSuccess;
        this.before = replica.status();
        this.limitHeld = replica.isRequestLimitHeld();
    }

    CallContext call() {
        return call;
    }

    /** Ends the call without effect. A follower with a full disk redirects etcd's clients. */
    void fail(EtcdError error) {
        boolean tryElsewhere =
                error == EtcdError.NO_SPACE
                        && call.clientKind().isBalancedByGrpc()
                        && replica.readiness().isFullFollower();
        onError.accept((tryElsewhere ? EtcdError.BEHIND : error).exception());
    }

    void fail(io.grpc.Status status) {
        onError.accept(status.asRuntimeException());
    }

    /** Proposes {@code entry}, in the call's session if it has one. */
    void submit(Caller caller, Bytes entry, StateDemand demand) {
        SessionRequest session = SessionRequest.attachedTo(call);
        if (session == null) {
            submitWithoutSession(entry, demand);
            return;
        }
        Growth growth = state.tryGrow(demand.use(), demand.bytes());
        if (growth != null) {
            submitInSession(session, caller, entry, growth);
        } else if (demand.use() == Use.RESPONSES
                && state.mayFitSoon(demand.use(), demand.bytes())) {
            // Most responses take far less than is reserved for them.
            onError.accept(SessionErrors.busy(state.describeShortage(Use.RESPONSES)));
        } else {
            refuse(caller, shortageOf(demand));
        }
    }

    private void submitInSession(
            SessionRequest session, Caller caller, Bytes entry, Growth growth) {
        Growth record = state.tryGrow(Use.SESSIONS, StateCosts.ofRequest(session.id()));
        if (record == null) {
            growth.close();
            onError.accept(SessionErrors.busy(state.describeShortage(Use.SESSIONS)));
            return;
        }
        Runnable unpin = pinRequest(entry);
        Bytes identity = session.identity(caller);
        call.enter(Phase.QUEUE);
        queue.submit(
                call.memory(),
                call.eventLoop(),
                report ->
                        call.submitToNode(() ->
                                replica.proposeInSession(session.id(), entry, identity, report)),
                BUSY_IN_SESSION,
                outcome -> {
                    growth.close();
                    record.close();
                    unpin.run();
                    SessionOutcome<Result> admitted = admit(outcome);
                    call.execute(() -> complete(session, admitted));
                });
    }

    void submitWithoutSession(Bytes entry, StateDemand demand) {
        Growth growth = state.tryGrow(demand.use(), demand.bytes());
        if (growth == null) {
            fail(shortageOf(demand));
            return;
        }
        Runnable unpin = pinRequest(entry);
        call.enter(Phase.QUEUE);
        queue.submit(
                call.memory(),
                call.eventLoop(),
                report -> call.submitToNode(() -> replica.proposeEncoded(entry, report)),
                BUSY,
                outcome -> {
                    growth.close();
                    unpin.run();
                    Outcome<Result> admitted = admit(outcome);
                    call.execute(() -> complete(admitted));
                });
    }

    /** A proposal stays pending when its client cancels the call. */
    private Runnable pinRequest(Bytes entry) {
        return entry.size() <= CallMemory.INCLUDED_BYTES ? () -> {} : call.memory().pinRequest();
    }

    /**
     * Ends a write that this member has no memory for, unless it is the retry of an applied one.
     */
    void refuse(Caller caller, io.grpc.Status error) {
        if (SessionRequest.attachedTo(call) == null) {
            fail(error);
        } else {
            shortage = error;
            submit(caller, RejectedRequest.encode(Refusal.NO_SPACE), StateDemand.NONE);
        }
    }

    private io.grpc.Status shortageOf(StateDemand demand) {
        return io.grpc.Status.RESOURCE_EXHAUSTED.withDescription(
                "etcdserver: " + state.describeShortage(demand.use()));
    }

    private Outcome<Result> admit(Outcome<Result> outcome) {
        return outcome instanceof Outcome.Applied<Result>(long index, Result.Answer result)
                ? new Outcome.Applied<>(index, admit.apply(result))
                : outcome;
    }

    private SessionOutcome<Result> admit(SessionOutcome<Result> outcome) {
        return outcome
                        instanceof
                        SessionOutcome.Applied<Result>(
                                long index,
                                Result.Answer result,
                                boolean repeated)
                ? new SessionOutcome.Applied<>(index, admit.apply(result), repeated)
                : outcome;
    }

    private void complete(Outcome<Result> outcome) {
        switch (outcome) {
            case Outcome.Applied<Result>(long _, Refusal reason) -> fail(EtcdError.of(reason));
            case Outcome.Applied<Result>(long index, Result.Answer result) ->
                    onSuccess.onApplied(index, result);
            case Outcome.Refused<Result>(Reason reason) -> fail(errorFor(reason));
        }
    }

    private void complete(SessionRequest session, SessionOutcome<Result> outcome) {
        switch (outcome) {
            case SessionOutcome.Applied<Result>(long index, Result result, boolean _) ->
                    complete(session, index, result);
            case SessionOutcome.ResponseUnavailable<Result> lost when lost.summary().isEmpty() ->
                    onError.accept(SessionErrors.outcomeLost());
            case SessionOutcome.ResponseUnavailable<Result>(long index, Bytes summary) ->
                    complete(session, index, DatabaseResultCodec.INSTANCE.decode(summary));
            case SessionOutcome.Rejected<Result>(var error) ->
                    onError.accept(SessionErrors.of(error));
            case SessionOutcome.Failed<Result>(Reason reason) -> fail(errorFor(reason));
        }
    }

    private void complete(SessionRequest session, long index, Result result) {
        switch (result) {
            case Refusal refusal ->
                    onError.accept(
                            refusal == Refusal.NO_SPACE && shortage != null
                                    ? shortage.asRuntimeException(SessionRequest.recordedTrailers())
                                    : SessionErrors.recorded(refusal));
            case Result.Answer answer when DatabaseResultCodec.isWithoutResponse(answer) -> {
                call.reportResult(answer);
                onError.accept(session.responseUnavailable(answer));
            }
            case Result.Answer answer -> onSuccess.onApplied(index, answer);
        }
    }

    private EtcdError errorFor(Reason reason) {
        if (reason == Reason.TOO_LARGE && limitHeld) {
            return EtcdError.TOO_LARGE_FOR_CLUSTER_VERSION;
        }
        return reason == Reason.TIMED_OUT
                ? replica.timeoutClassifier().classify(startNanos, before, replica.status())
                : EtcdError.of(reason);
    }
}
