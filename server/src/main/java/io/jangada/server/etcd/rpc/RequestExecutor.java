package io.jangada.server.etcd.rpc;

import com.google.protobuf.MessageLite;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.kv.Command;
import io.jangada.kv.Limits;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Rules;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Guard;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.RejectedRequest;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.log.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Executes requests for the services: validates and authorizes them, proposes or reads, and sends
 * the response. A call starts on its connection's event loop, which must never block. Its result
 * arrives on the apply thread and is handed back to the event loop in one task; gRPC would switch
 * threads separately for the headers, the message and the trailers.
 */
public final class RequestExecutor {
    private final Replica replica;
    private final Limits limits;
    private final Guard guard;
    private final ResponseMemoryLimit responseMemory = ResponseMemoryLimit.ofHeap();

    /**
     * @param limits the limits that a request is checked against before it is proposed
     * @param guard checks the caller's permissions before a request is proposed
     */
    public RequestExecutor(Replica replica, Limits limits, Guard guard) {
        this.replica = replica;
        this.limits = limits;
        this.guard = guard;
    }

    public Replica replica() {
        return replica;
    }

    public Limits limits() {
        return limits;
    }

    /** Returns whether this member is a learner, which serves only local reads. */
    public boolean isLearner() {
        return replica.memberView().isLearner(replica.self());
    }

    /**
     * Returns a response header. {@code revision} is 0 for a response that is not about the store.
     */
    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(replica.clusterId())
                .setMemberId(replica.self().value())
                .setRevision(revision)
                .setRaftTerm(replica.status().currentTerm())
                .build();
    }

    /** Proposes {@code command} and responds with the result of applying it on this member. */
    public <T extends MessageLite> void propose(
            Command command, StreamObserver<T> out, Function<Result.Answer, T> toResponse) {
        CallContext call = CallContext.current();
        proposeStep(
                call,
                command,
                out,
                result -> {
                    T message = toResponse.apply(result);
                    responseMemory.forceReserve(call, message.getSerializedSize());
                    out.onNext(message);
                    out.onCompleted();
                });
    }

    /**
     * Proposes {@code command} as one step of a call. {@code onSuccess} receives the result on the
     * call's event loop. A failure goes to {@code out} instead.
     */
    public void proposeStep(
            CallContext call,
            Command command,
            StreamObserver<?> out,
            Consumer<Result.Answer> onSuccess) {
        Refusal invalid = Rules.check(command, limits);
        if (invalid != null) {
            out.onError(EtcdError.of(invalid).exception());
            return;
        }
        Caller caller = AuthenticationInterceptor.caller(call);
        Proposal proposal =
                new Proposal(replica, call, out, (_, result) -> onSuccess.accept(result));
        if (replica.isFull() && Replica.growsStore(command)) {
            reject(proposal, caller, Refusal.NO_SPACE);
            return;
        }
        authorizeAndPropose(
                proposal,
                caller,
                () -> guard.check(caller, command, replica.store()),
                () -> replica.encode(caller, command));
    }

    /**
     * Checks permissions before proposing, so that an unauthorized client cannot fill every
     * member's log with commands that are rejected on apply. A denial is checked again after a
     * linearizable read, because this member may not have applied a recent grant.
     */
    private void authorizeAndPropose(
            Proposal proposal,
            Caller caller,
            Supplier<@Nullable Refusal> denial,
            Supplier<Bytes> entry) {
        if (denial.get() == null) {
            proposal.submit(caller, entry.get());
            return;
        }
        replica.read(outcome ->
                proposal.call()
                        .eventLoop()
                        .execute(() -> {
                            Refusal denied = denial.get();
                            if (outcome instanceof ReadOutcome.Refused(Reason reason)) {
                                proposal.fail(EtcdError.of(reason));
                            } else if (denied != null) {
                                reject(proposal, caller, denied);
                            } else {
                                proposal.submit(caller, entry.get());
                            }
                        }));
    }

    /**
     * Ends a write that failed a check before the log. In a session, an earlier attempt may have
     * passed that check, so the session table decides. An anonymous client never reaches the log.
     */
    private void reject(Proposal proposal, Caller caller, Refusal refusal) {
        if (proposal.call().session() != null
                && RejectedRequest.canEncode(refusal)
                && checkAuthenticated(caller) == null) {
            proposal.submit(caller, RejectedRequest.encode(refusal));
        } else {
            proposal.fail(EtcdError.of(refusal));
        }
    }

    /** Returns null if authentication is off or the caller is a user, and otherwise the reason. */
    public @Nullable Refusal checkAuthenticated(Caller caller) {
        return guard.checkLeaseRead(caller, List.of(), replica.store());
    }

    /** Proposes a change of users or roles. */
    public <T extends MessageLite> void proposeAuthChange(
            CallContext call,
            AuthCommand command,
            StreamObserver<T> out,
            Function<Result.Answer, T> toResponse) {
        Caller caller = AuthenticationInterceptor.caller(call);
        authorizeAndPropose(
                authChange(call, out, toResponse),
                caller,
                () -> guard.checkRoot(caller),
                () -> replica.encode(caller, command));
    }

    /** Rejects a change of users or roles, unless it is the retry of one that was applied. */
    public <T extends MessageLite> void rejectAuthChange(
            CallContext call,
            Refusal refusal,
            StreamObserver<T> out,
            Function<Result.Answer, T> toResponse) {
        reject(authChange(call, out, toResponse), AuthenticationInterceptor.caller(call), refusal);
    }

    private <T> Proposal authChange(
            CallContext call, StreamObserver<T> out, Function<Result.Answer, T> toResponse) {
        return new Proposal(
                replica,
                call,
                out,
                (_, result) -> {
                    out.onNext(toResponse.apply(result));
                    out.onCompleted();
                });
    }

    /**
     * Proposes a login, so that every member learns its token. {@code toResponse} builds the
     * response from the token. A second token does no harm, so a login ignores session headers.
     */
    public <T extends MessageLite> void proposeLogin(
            CallContext call, Bytes login, StreamObserver<T> out, Function<String, T> toResponse) {
        Proposal.AppliedCallback respond =
                (index, _) -> {
                    try {
                        out.onNext(toResponse.apply(AuthTokens.token(login, index)));
                        out.onCompleted();
                    } catch (StatusRuntimeException rejected) {
                        out.onError(rejected);
                    }
                };
        new Proposal(replica, call, out, respond).submitWithoutSession(login);
    }

    /** Builds and sends the response on the event loop after a linearizable read. */
    public <T extends MessageLite> void respondLinearizable(
            StreamObserver<T> out, Supplier<T> toResponse) {
        CallContext call = CallContext.current();
        replica.read(outcome ->
                call.eventLoop()
                        .execute(() -> {
                            if (outcome instanceof ReadOutcome.Refused(Reason reason)) {
                                out.onError(EtcdError.of(reason).exception());
                                return;
                            }
                            try {
                                out.onNext(toResponse.get());
                                out.onCompleted();
                            } catch (StatusRuntimeException rejected) {
                                out.onError(rejected);
                            }
                        }));
    }

    /**
     * Performs a linearizable read: the store first applies every write that was acknowledged
     * before this call.
     *
     * @param cheap whether {@code read} may run on the event loop; otherwise it runs on the
     *     blocking executor
     */
    public <T extends MessageLite> void readLinearizable(
            boolean cheap,
            Supplier<Result> read,
            StreamObserver<T> out,
            Function<Result.Answer, T> toResponse) {
        if (isLearner()) {
            out.onError(EtcdError.NOT_FOR_LEARNERS.exception());
            return;
        }
        CallContext call = CallContext.current();
        replica.read(outcome -> {
            switch (outcome) {
                case ReadOutcome.Ready _ ->
                        executor(call, cheap)
                                .execute(() -> readAndRespond(call, read, out, toResponse));
                case ReadOutcome.Refused(Reason reason) ->
                        call.eventLoop()
                                .execute(() -> out.onError(EtcdError.of(reason).exception()));
            }
        });
    }

    /** Performs a serializable read of this member's store, which may be stale. */
    public <T extends MessageLite> void readSerializable(
            boolean cheap,
            Supplier<Result> read,
            StreamObserver<T> out,
            Function<Result.Answer, T> toResponse) {
        CallContext call = CallContext.current();
        if (cheap) {
            readAndRespond(call, read, out, toResponse);
        } else {
            executor(call, false).execute(() -> readAndRespond(call, read, out, toResponse));
        }
    }

    private static Executor executor(CallContext call, boolean cheap) {
        return cheap ? call.eventLoop() : call.blockingExecutor();
    }

    /**
     * Skips the read if the client no longer waits; under overload, no client would otherwise get a
     * response in time. A bug or a lack of memory must not leave the client waiting forever.
     */
    private <T extends MessageLite> void readAndRespond(
            CallContext call,
            Supplier<Result> read,
            StreamObserver<T> out,
            Function<Result.Answer, T> toResponse) {
        if (call.hasEnded()) {
            return;
        }
        try {
            switch (read.get()) {
                case Refusal refusal -> out.onError(EtcdError.of(refusal).exception());
                case Result.Answer result -> {
                    T message = toResponse.apply(result);
                    if (responseMemory.tryReserve(call, message.getSerializedSize())) {
                        out.onNext(message);
                        out.onCompleted();
                    } else {
                        out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
                    }
                }
            }
        } catch (StatusRuntimeException rejected) {
            out.onError(rejected);
        } catch (RuntimeException | OutOfMemoryError fault) {
            System.getLogger(RequestExecutor.class.getName())
                    .log(System.Logger.Level.ERROR, "reading from the store failed", fault);
            out.onError(
                    Status.INTERNAL
                            .withDescription(ExceptionMessages.describe(fault))
                            .asRuntimeException());
        }
    }
}
