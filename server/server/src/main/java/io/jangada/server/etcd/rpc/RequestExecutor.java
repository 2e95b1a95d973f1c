package io.jangada.server.etcd.rpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.database.Commands;
import io.jangada.frontend.admission.ProposalQueue;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.StateMemory;
import io.jangada.frontend.memory.StateMemory.Use;
import io.jangada.kv.Command;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.LostRevisions;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Refusal;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Authorizer;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.RejectedRequest;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ResultMemory;
import io.jangada.server.etcd.state.ServingState;
import io.jangada.server.etcd.state.StandbyGate;
import io.jangada.server.etcd.state.StateCosts;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Executes requests for the services: validates and authorizes them, proposes or reads, and sends
 * the response. A call starts on its connection's event loop, which must never block. Its write or
 * read reaches the node, and comes back to that loop, in a batch with others.
 */
public final class RequestExecutor {
    /** The node's own limit on pending reads counts each batch once. */
    private static final int PENDING_READS_MAX = 1 << 16;

    private final Replica replica;
    final ProposalQueue<Proposal> proposals;
    final StandbyErrors standby;
    private final Map<Executor, Proposal.Queues> writeQueues = new ConcurrentHashMap<>();
    final ReadIndexBatcher reads;
    private final int txnOpsMax;
    private final Authorizer authorizer;
    private final MemoryBudget budget;
    private final MemoryAccount memory;
    private final StateMemory state;

    private final StoreReaders readers = new StoreReaders();

    /**
     * @param txnOpsMax the limit that a transaction is checked against before it is proposed
     * @param authorizer checks the caller's permissions before a request is proposed
     */
    public RequestExecutor(
            Replica replica,
            int txnOpsMax,
            Authorizer authorizer,
            MemoryBudget budget,
            MemoryAccount memory,
            StateMemory state) {
        this.memory = memory;
        this.state = state;
        this.replica = replica;
        this.standby = new StandbyErrors(replica.standby());
        this.proposals =
                new ProposalQueue<>(
                        Proposal::attempt, replica.tracker()::isOverloaded, System::nanoTime);
        this.reads = new ReadIndexBatcher(replica::readDirect, PENDING_READS_MAX);
        this.txnOpsMax = txnOpsMax;
        this.authorizer = authorizer;
        this.budget = budget;
    }

    Proposal.Queues writeQueuesOf(Executor eventLoop) {
        Proposal.Queues known = writeQueues.get(eventLoop);
        return known != null ? known : writeQueues.computeIfAbsent(eventLoop, this::newWriteQueues);
    }

    private Proposal.Queues newWriteQueues(Executor eventLoop) {
        return new Proposal.Queues(
                new LoopQueue<>(eventLoop, proposals::submit),
                new LoopQueue<>(eventLoop, LoopQueue::runEach));
    }

    public Replica replica() {
        return replica;
    }

    public MemoryAccount memory() {
        return memory;
    }

    public StateMemory stateMemory() {
        return state;
    }

    public StoreReaders readers() {
        return readers;
    }

    public Authorizer guard() {
        return authorizer;
    }

    public int txnOpsMax() {
        return txnOpsMax;
    }

    /** Returns whether this member is a learner, which serves only local reads. */
    public boolean isLearner() {
        return replica.serving().isLearner();
    }

    /**
     * Returns a response header. {@code revision} is 0 for a response that is not about the store.
     */
    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(replica.clusterId())
                .setMemberId(replica.self().value())
                .setRevision(revision)
                .setRaftTerm(replica.publishedStatus().currentTerm())
                .build();
    }

    /** Like {@link #header(long)}, for a response that is no protobuf object. */
    public HeaderField headerField(long revision) {
        return new HeaderField(
                replica.clusterId(),
                replica.self().value(),
                revision,
                replica.publishedStatus().currentTerm());
    }

    /** Returns a response header with the current revision of the store. */
    public ResponseHeader header() {
        return header(replica.store().revision());
    }

    /** Ends a call with {@code body} under a header with this revision. */
    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    public <T extends Message> void respond(StreamObserver<T> out, long revision, T body) {
        FieldDescriptor field = body.getDescriptorForType().findFieldByName("header");
        out.onNext((T) body.toBuilder().setField(field, header(revision)).build());
        out.onCompleted();
    }

    /** Ends a call with {@code body} under a header with the current revision of the store. */
    public <T extends Message> void respond(StreamObserver<T> out, T body) {
        respond(out, replica.store().revision(), body);
    }

    /** Proposes {@code command}, and responds with {@code body} when this member has applied it. */
    public <T extends Message> void propose(Command command, StreamObserver<T> out, T body) {
        proposeStep(command, out::onError, result -> respond(out, result.revision(), body));
    }

    /**
     * Proposes {@code command} as one step of the current call, on whose event loop one of the
     * callbacks runs.
     */
    public void proposeStep(
            Command command, Consumer<Throwable> onError, Consumer<Result.Answer> onSuccess) {
        CallContext call = CallContext.current();
        Consumer<Status> onUnreadable = status -> onError.accept(status.asRuntimeException());
        OnApplied loadPairs =
                (_, result) -> {
                    if (ResultMemory.hasStoredPairs(result)) {
                        StoreReaders.readThen(
                                call,
                                readers.executor(),
                                () -> load(result),
                                onSuccess,
                                onUnreadable);
                    } else {
                        onSuccess.accept(result);
                    }
                };
        propose(new Step(call, onError, loadPairs), command);
    }

    private static Result.Answer load(Result.Answer stored) {
        try {
            return ResultMemory.load(stored);
        } finally {
            StoredPairs.release(stored);
        }
    }

    private interface OnApplied {
        void accept(long index, Result.Answer result);
    }

    /** A write whose callbacks run with its call as the current one. */
    private final class Step extends Proposal {
        private final Consumer<Throwable> onError;
        private final OnApplied onApplied;

        Step(CallContext call, Consumer<Throwable> onError, OnApplied onApplied) {
            super(RequestExecutor.this, call);
            this.onError = onError;
            this.onApplied = onApplied;
        }

        @Override
        protected void onApplied(long index, Result.Answer result) {
            call.runInContext(() -> onApplied.accept(index, result));
        }

        @Override
        protected void onError(Throwable error) {
            call.runInContext(() -> onError.accept(error));
        }
    }

    /**
     * Validates and authorizes {@code command}, and submits it as the entry of {@code proposal}.
     */
    public void propose(Proposal proposal, Command command) {
        CallContext call = proposal.call;
        ServingState serving = replica.serving();
        if (serving.isReadOnly()) {
            // The ID of a lease may be drawn anew in each attempt.
            Object request = command instanceof LeaseGrant ? LeaseGrant.class : command;
            proposal.onError(standby.refuse(call, request));
            return;
        }
        Refusal invalid = RequestValidator.check(command, txnOpsMax);
        if (invalid != null) {
            proposal.fail(EtcdError.of(invalid));
            return;
        }
        Caller caller = call.caller();
        if (serving.isFull() && replica.isDiskFull() && Replica.growsStore(command)) {
            reject(proposal, caller, Refusal.NO_SPACE);
        } else if (lostRevisions().areNamedBy(command)) {
            afterPinnedRead(
                    proposal,
                    () -> authorize(proposal, caller, lostRevisions().guard(command), false));
        } else {
            authorize(proposal, caller, command, false);
        }
    }

    /** As of this member's store now, which may lag. */
    public LostRevisions lostRevisions() {
        Store store = replica.store();
        long revision = store.revision(); // First, because a fork publishes its revision last.
        return new LostRevisions(store.histories(), revision);
    }

    /**
     * Checks a write before proposing it, so that a client cannot fill every member's log with
     * commands that are rejected on apply.
     *
     * @param hasRead whether a linearizable read has just preceded the check
     */
    private void authorize(Proposal proposal, Caller caller, Command command, boolean hasRead) {
        ServingState serving = replica.serving();
        Refusal denied;
        if (serving.isFull() && Replica.growsStore(command)) {
            denied = Refusal.NO_SPACE;
        } else if (!serving.isAuthEnabled()) {
            denied = null;
        } else if (caller.name().isEmpty()) {
            denied = Refusal.USER_EMPTY; // Also for a transaction that names no key.
        } else if (!usesLease(command)) {
            denied = authorizer.check(caller, command, replica.store());
        } else {
            // Using a lease needs permission for all its keys, which may have to be read from disk.
            StoreReaders.<@Nullable Refusal>readThen(
                    proposal.call,
                    readers.executor(),
                    () -> authorizer.check(caller, command, replica.store()),
                    verdict -> decide(proposal, caller, command, verdict, hasRead),
                    proposal::fail);
            return;
        }
        decide(proposal, caller, command, denied, hasRead);
    }

    /** This member may not have applied a recent grant, compaction or disarm, so it looks again. */
    private void decide(
            Proposal proposal,
            Caller caller,
            Command command,
            @Nullable Refusal denied,
            boolean hasRead) {
        if (denied == null) {
            submit(proposal, caller, command);
        } else if (hasRead) {
            reject(proposal, caller, denied);
        } else {
            afterPinnedRead(proposal, () -> authorize(proposal, caller, command, true));
        }
    }

    private void submit(Proposal proposal, Caller caller, Command command) {
        Store store = replica.store();
        Status tooLong = KeyLengthLimit.check(budget, command, store.engine().keyBytesMax());
        if (tooLong != null) {
            proposal.refuse(caller, tooLong);
            return;
        }
        Bytes entry = Commands.encode(caller, command, replica.serving().quotaBytes());
        // The grant of a lease whose ID is in use adds nothing, and gets its usual error.
        if (command instanceof LeaseGrant grant && store.lease(grant.id()) == null) {
            proposal.submit(caller, entry, Use.LEASES, StateCosts.LEASE_BYTES);
        } else if (command instanceof Operation operation
                && SessionRequest.attachedTo(proposal.call) != null) {
            proposal.submit(caller, entry, Use.RESPONSES, StateCosts.ofResponse(operation));
        } else {
            proposal.submit(caller, entry, Use.SESSIONS, 0);
        }
    }

    private static boolean usesLease(Object request) {
        return switch (request) {
            case Put put -> put.lease() != 0;
            case Txn txn ->
                    txn.success().stream().anyMatch(RequestExecutor::usesLease)
                            || txn.failure().stream().anyMatch(RequestExecutor::usesLease);
            default -> request instanceof LeaseRevoke;
        };
    }

    /** The linearizable read holds the request even if its client cancels the call. */
    private void afterPinnedRead(Proposal proposal, Runnable onReady) {
        Runnable unpin = proposal.call.memory().pinRequest();
        afterRead(
                proposal.call,
                error -> {
                    unpin.run();
                    proposal.fail(error);
                },
                () -> {
                    unpin.run();
                    onReady.run();
                });
    }

    /**
     * Ends a write that failed a check before the log. In a session, an earlier attempt may have
     * passed that check, so the session table decides. An anonymous client never reaches the log.
     */
    private void reject(Proposal proposal, Caller caller, Refusal refusal) {
        if (SessionRequest.attachedTo(proposal.call) != null
                && RejectedRequest.canEncode(refusal)
                && checkAuthenticated(caller) == null) {
            proposal.submitRefusal(caller, refusal);
        } else {
            proposal.fail(EtcdError.of(refusal));
        }
    }

    /** Returns null if authentication is off or the caller is a user, and otherwise the reason. */
    public @Nullable Refusal checkAuthenticated(Caller caller) {
        return authorizer.checkLeaseRead(caller, List.of(), replica.store());
    }

    /** Proposes a change of users or roles. */
    public <T extends Message> void proposeAuthChange(
            CallContext call, AuthCommand command, StreamObserver<T> out, T body) {
        if (replica.isStandby()) {
            out.onError(standby.refuse(call, command.getClass())); // A password has a new salt.
            return;
        }
        authorize(withSmallResponse(call, out, body), call.caller(), command, false);
    }

    private void authorize(Proposal proposal, Caller caller, AuthCommand change, boolean hasRead) {
        Refusal denied = authorizer.checkRoot(caller);
        if (denied == null) {
            proposal.submit(
                    caller, replica.encode(caller, change), Use.USERS, StateCosts.ofChange(change));
        } else if (hasRead) {
            reject(proposal, caller, denied);
        } else {
            afterPinnedRead(proposal, () -> authorize(proposal, caller, change, true));
        }
    }

    /** Rejects a change of users or roles, unless it is the retry of one that was applied. */
    public <T extends Message> void rejectAuthChange(
            CallContext call, Refusal refusal, StreamObserver<T> out, T body) {
        reject(withSmallResponse(call, out, body), call.caller(), refusal);
    }

    private <T extends Message> Proposal withSmallResponse(
            CallContext call, StreamObserver<T> out, T body) {
        OnApplied respond = (_, result) -> respond(out, result.revision(), body);
        return new Step(call, out::onError, respond);
    }

    /**
     * Proposes a login, so that every member learns its token, which {@code onToken} then receives.
     * A second token does no harm, so a login ignores session headers.
     */
    public void proposeLogin(
            CallContext call,
            Bytes login,
            long tokenBytes,
            StreamObserver<?> out,
            Consumer<String> onToken) {
        OnApplied respond =
                (index, _) -> runStep(out, () -> onToken.accept(AuthTokens.token(login, index)));
        new Step(call, out::onError, respond).submitWithoutSession(login, Use.TOKENS, tokenBytes);
    }

    /** Continues the current call after a linearizable read. {@code step} may throw its error. */
    public void afterRead(StreamObserver<?> out, Runnable step) {
        afterRead(
                CallContext.current(),
                error -> out.onError(error.exception()),
                () -> runStep(out, step));
    }

    /** Makes a linearizable read, and then runs one of the callbacks on the call's event loop. */
    public void afterRead(CallContext call, Consumer<EtcdError> onError, Runnable onReady) {
        new LinearizableRead(this, call) {
            @Override
            protected void onReady() {
                call.runInContext(onReady);
            }

            @Override
            protected void onRefused(EtcdError error) {
                call.runInContext(() -> onError.accept(error));
            }
        }.awaitReadIndex();
    }

    private static void runStep(StreamObserver<?> out, Runnable step) {
        try {
            step.run();
        } catch (StatusRuntimeException rejected) {
            out.onError(rejected);
        }
    }

    /**
     * Runs {@code ready} on the call's event loop once the store has every write that was
     * acknowledged before this call. A failure goes to {@code out} instead.
     */
    public void awaitLinearizable(StreamObserver<?> out, Runnable ready) {
        awaitOwnLog(out, withSource(CallContext.current(), out, ready));
    }

    /**
     * Returns what follows a linearizable read of keys. In a standby it first waits for the source.
     * Only that read shows whether the cluster has been fenced, or has become a standby.
     */
    public Runnable withSource(CallContext call, StreamObserver<?> out, Runnable ready) {
        return () -> {
            ServingState state = replica.serving();
            if (!state.isReadOnly()) {
                ready.run();
            } else if (call instanceof ServiceCall served
                    && ServingTable.isStoppedByFence(
                            state, served.method().name(), call.clientKind())) {
                out.onError(standby.refuse(call, served.method().name()));
            } else {
                afterSource(call, failure -> out.onError(StandbyGate.refuseRead(failure)), ready)
                        .run();
            }
        };
    }

    /** Like {@link #withSource}, but passes the reason of a failure to {@code refuse}. */
    public Runnable afterSource(CallContext call, Consumer<String> refuse, Runnable ready) {
        Consumer<@Nullable String> resume =
                failure -> call.execute(failure == null ? ready : () -> refuse.accept(failure));
        return () -> {
            if (replica.standby().hasSource()) {
                replica.standby().barrier().await(resume);
            } else {
                ready.run(); // The read has shown the promotion.
            }
        };
    }

    /** Like {@link #awaitLinearizable}, for what a standby does not take from its source. */
    public void awaitOwnLog(StreamObserver<?> out, Runnable ready) {
        if (isLearner()) {
            out.onError(EtcdError.NOT_FOR_LEARNERS.exception());
            return;
        }
        afterRead(CallContext.current(), error -> out.onError(error.exception()), ready);
    }

    /**
     * Performs a linearizable read whose response is sent as a whole.
     *
     * @param cheap whether {@code read} may run on the event loop, because it never waits for the
     *     disk
     */
    public <T extends MessageLite> void readLinearizable(
            boolean cheap, StreamObserver<T> out, Supplier<T> read) {
        CallContext call = CallContext.current();
        awaitLinearizable(out, () -> startRead(call, cheap, out, read));
    }

    /**
     * Responds with the message that {@code read} builds or the status that it throws. It runs
     * again if its message had to wait for memory. Thread-safe.
     *
     * @param cheap whether {@code read} may run on the event loop
     */
    public <T extends MessageLite> void startRead(
            CallContext call, boolean cheap, StreamObserver<T> out, Supplier<T> read) {
        ResponseReservation reservation =
                new ResponseReservation(call, out, () -> startRead(call, cheap, out, read));
        Runnable respond =
                () -> {
                    T message = read.get();
                    long bytes = PreparedResponse.costOfWhole(call, message.getSerializedSize());
                    reservation.sendOrReadAgain(new PreparedResponse(message, bytes));
                };
        if (cheap) {
            call.execute(() -> StoreReaders.runHere(call, out, respond));
        } else {
            readers.scan(call, out, respond);
        }
    }
}
