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
import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.queue.ProposalCompletion;
import io.jangada.node.internal.session.ProposalReply;
import io.jangada.node.internal.timing.Phase;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.raft.Bytes;
import io.jangada.raft.Status;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.RejectedRequest;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.StateCosts;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Proposes one log entry for a call, and hands the outcome to its listener: a result as it is, and
 * anything else as the error for the client. Used by one thread at a time.
 */
final class Proposal extends ProposalQueue.Write implements ProposalCompletion<Result>, Runnable {

    private final Replica replica;
    private final ProposalQueue<Proposal> queue;
    private final WriteBatcher<Proposal> batcher;
    private final StateMemory state;
    private final CallContext call;
    private final WriteListener listener;

    // The state at the start, which explains a failure.
    private final long startNanos = System.nanoTime();
    private final Status before;

    /** Why this attempt has asked its session to record {@link Refusal#NO_SPACE}. */
    private io.grpc.@Nullable Status shortage;

    // What is proposed, and the memory that it holds until its outcome.
    private @Nullable SessionRequest session;
    private Bytes command = Bytes.EMPTY;
    private int entryBytes;
    private Growth growth = Growth.NONE;
    private Growth sessionRecord = Growth.NONE;
    private @Nullable Runnable unpin;

    private @Nullable SessionOutcome<Result> outcome;

    Proposal(RequestExecutor executor, CallContext call, WriteListener listener) {
        this.replica = executor.replica();
        this.queue = executor.proposals;
        this.batcher = executor.writeBatcherOf(call);
        this.state = executor.stateMemory();
        this.call = call;
        this.listener = listener;
        this.before = replica.publishedStatus();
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
        listener.onError((tryElsewhere ? EtcdError.BEHIND : error).exception());
    }

    void fail(io.grpc.Status status) {
        listener.onError(status.asRuntimeException());
    }

    /** Proposes {@code entry}, in the call's session if it has one. */
    void submit(Caller caller, Bytes entry, StateDemand demand) {
        SessionRequest request = SessionRequest.attachedTo(call);
        if (request == null) {
            submitWithoutSession(entry, demand);
        } else if (tryGrow(demand)) {
            submitInSession(request, caller, entry);
        } else if (demand.use() == Use.RESPONSES
                && state.mayFitSoon(demand.use(), demand.bytes())) {
            // Most responses take far less than is reserved for them.
            listener.onError(SessionErrors.busy(state.describeShortage(Use.RESPONSES)));
        } else {
            refuse(caller, shortageOf(demand));
        }
    }

    private void submitInSession(SessionRequest request, Caller caller, Bytes entry) {
        Growth record = state.tryGrow(Use.SESSIONS, StateCosts.ofRequest(request.id()));
        if (record == null) {
            growth.close();
            listener.onError(SessionErrors.busy(state.describeShortage(Use.SESSIONS)));
            return;
        }
        sessionRecord = record;
        session = request;
        command = SessionCommand.Request.of(request.id(), entry, request.identity(caller)).encode();
        enqueue(entry);
    }

    void submitWithoutSession(Bytes entry, StateDemand demand) {
        if (tryGrow(demand)) {
            command = entry;
            enqueue(entry);
        } else {
            fail(shortageOf(demand));
        }
    }

    private boolean tryGrow(StateDemand demand) {
        Growth granted = state.tryGrow(demand.use(), demand.bytes());
        growth = granted == null ? Growth.NONE : granted;
        return granted != null;
    }

    private void enqueue(Bytes entry) {
        if (replica.isTooLarge(entry)) {
            end(Reason.TOO_LARGE);
            return;
        }
        entryBytes = entry.size();
        if (entryBytes > CallMemory.INCLUDED_BYTES) {
            // A proposal stays pending when its client cancels the call.
            unpin = call.memory().pinRequest();
        }
        call.enter(Phase.QUEUE);
        batcher.submit(this);
    }

    /** Makes one attempt for each of {@code proposals}. */
    static void attempt(Replica replica, List<Proposal> proposals) {
        List<PendingProposal<Result>> batch = new ArrayList<>(proposals.size());
        for (Proposal each : proposals) {
            batch.add(
                    new PendingProposal<>(
                            each.command,
                            each.entryBytes,
                            each.session != null,
                            each.call.timer(),
                            each));
        }
        replica.submit(batch);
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

    @Override
    protected void refuse() {
        end(Reason.BUSY);
    }

    private io.grpc.Status shortageOf(StateDemand demand) {
        return io.grpc.Status.RESOURCE_EXHAUSTED.withDescription(
                "etcdserver: " + state.describeShortage(demand.use()));
    }

    @Override
    protected CallMemory memory() {
        return call.memory();
    }

    @Override
    protected ScheduledExecutorService eventLoop() {
        return call.eventLoop();
    }

    @Override
    public boolean complete(ProposalReply<Result> reply) {
        SessionOutcome<Result> answer = ((ProposalReply.Answered<Result>) reply).outcome();
        try {
            boolean busy =
                    answer instanceof SessionOutcome.Failed<Result>(Reason why)
                            && why == Reason.BUSY;
            if (!busy || !queue.tryWaitAgain(this)) {
                finish(answer);
            }
        } catch (RuntimeException | VirtualMachineError fault) {
            // The node's thread must go on with the other proposals.
            var _ = CallContext.logFailure(fault);
        }
        return true;
    }

    @Override
    public void flush() {
        batcher.flushCompleted();
    }

    private void end(Reason why) {
        finish(new SessionOutcome.Failed<>(why));
        flush();
    }

    private void finish(SessionOutcome<Result> answer) {
        growth.close();
        sessionRecord.close();
        if (unpin != null) {
            unpin.run();
        }
        command = Bytes.EMPTY; // Its memory is no longer reserved.
        outcome = admit(answer);
        call.enter(Phase.QUEUE);
        batcher.addCompleted(this);
    }

    @SuppressWarnings("ReferenceEquality") // equals would compare every pair of the result.
    private SessionOutcome<Result> admit(SessionOutcome<Result> answer) {
        if (answer
                instanceof
                SessionOutcome.Applied<Result>(
                        long index,
                        Result.Answer result,
                        boolean repeated)) {
            Result.Answer admitted = listener.admit(result);
            return admitted == result
                    ? answer
                    : new SessionOutcome.Applied<>(index, admitted, repeated);
        }
        return answer;
    }

    /** Responds on the event loop. */
    @Override
    public void run() {
        call.enter(Phase.APPLY);
        call.runInContext(this::respond);
    }

    private void respond() {
        switch (Objects.requireNonNull(outcome)) {
            case SessionOutcome.Applied<Result>(long index, Result result, boolean _) ->
                    respond(index, result);
            case SessionOutcome.ResponseUnavailable<Result> lost when lost.summary().isEmpty() ->
                    listener.onError(SessionErrors.outcomeLost());
            case SessionOutcome.ResponseUnavailable<Result>(long index, Bytes summary) ->
                    respond(index, DatabaseResultCodec.INSTANCE.decode(summary));
            case SessionOutcome.Rejected<Result>(var error) ->
                    listener.onError(SessionErrors.of(error));
            case SessionOutcome.Failed<Result>(Reason reason) -> fail(errorFor(reason));
        }
    }

    private void respond(long index, Result result) {
        if (!(result instanceof Result.Answer answer)) {
            reportRefusal((Refusal) result);
        } else if (session != null && DatabaseResultCodec.isWithoutResponse(answer)) {
            call.reportResult(answer);
            listener.onError(session.responseUnavailable(answer));
        } else {
            listener.onApplied(index, answer);
        }
    }

    private void reportRefusal(Refusal refusal) {
        if (session == null) {
            fail(EtcdError.of(refusal));
        } else if (refusal == Refusal.NO_SPACE && shortage != null) {
            listener.onError(shortage.asRuntimeException(SessionRequest.recordedTrailers()));
        } else {
            listener.onError(SessionErrors.recorded(refusal));
        }
    }

    private EtcdError errorFor(Reason reason) {
        return reason == Reason.TIMED_OUT
                ? replica.timeoutClassifier().classify(startNanos, before, replica.status())
                : EtcdError.of(reason);
    }
}
