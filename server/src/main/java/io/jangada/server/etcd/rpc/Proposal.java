package io.jangada.server.etcd.rpc;

import io.grpc.stub.StreamObserver;
import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.Status;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Proposes one log entry for a call, and hands the outcome to the call's event loop: a result to
 * {@code onSuccess}, and anything else to the client as an error.
 */
final class Proposal {
    interface AppliedCallback {
        void onApplied(long index, Result.Answer result);
    }

    private final Replica replica;
    private final CallContext call;
    private final StreamObserver<?> out;
    private final UnaryOperator<Result.Answer> admit;
    private final AppliedCallback onSuccess;

    // The state at the start, which explains a failure.
    private final long startNanos = System.nanoTime();
    private final Status before;
    private final boolean limitHeld;

    Proposal(Replica replica, CallContext call, StreamObserver<?> out, AppliedCallback onSuccess) {
        this(replica, call, out, UnaryOperator.identity(), onSuccess);
    }

    /**
     * @param admit sees a result first, on the apply thread, and may replace it
     */
    Proposal(
            Replica replica,
            CallContext call,
            StreamObserver<?> out,
            UnaryOperator<Result.Answer> admit,
            AppliedCallback onSuccess) {
        this.admit = admit;
        this.replica = replica;
        this.call = call;
        this.out = out;
        this.onSuccess = onSuccess;
        this.before = replica.status();
        this.limitHeld = replica.isRequestLimitHeld();
    }

    CallContext call() {
        return call;
    }

    /** Ends the call without effect. The clients that can move on from a full disk are told to. */
    void fail(EtcdError error) {
        boolean tryElsewhere =
                error == EtcdError.NO_SPACE
                        && call.clientKind() != ClientKind.OTHER
                        && replica.readiness().isFullFollower();
        out.onError((tryElsewhere ? EtcdError.BEHIND : error).exception());
    }

    void fail(io.grpc.Status status) {
        out.onError(status.asRuntimeException());
    }

    /** Proposes {@code entry}, in the call's session if it has one. */
    void submit(Caller caller, Bytes entry) {
        SessionRequest session = call.session();
        if (session == null) {
            submitWithoutSession(entry);
            return;
        }
        CompletableFuture<?> _ =
                replica.proposeInSession(session.id(), entry, session.identity(caller))
                        .thenAccept(outcome -> {
                            SessionOutcome<Result> admitted = admit(outcome);
                            call.eventLoop().execute(() -> complete(session, admitted));
                        });
    }

    void submitWithoutSession(Bytes entry) {
        replica.proposeEncoded(
                entry,
                outcome -> {
                    Outcome<Result> admitted = admit(outcome);
                    call.eventLoop().execute(() -> complete(admitted));
                });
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
                    out.onError(SessionErrors.outcomeLost());
            case SessionOutcome.ResponseUnavailable<Result>(long index, Bytes summary) ->
                    complete(session, index, DatabaseResultCodec.INSTANCE.decode(summary));
            case SessionOutcome.Rejected<Result>(var error) -> out.onError(SessionErrors.of(error));
            case SessionOutcome.Failed<Result>(Reason reason) -> fail(errorFor(reason));
        }
    }

    private void complete(SessionRequest session, long index, Result result) {
        switch (result) {
            case Refusal refusal -> out.onError(SessionErrors.recorded(refusal));
            case Result.Answer answer when DatabaseResultCodec.isWithoutResponse(answer) ->
                    out.onError(session.responseUnavailable(answer));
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
