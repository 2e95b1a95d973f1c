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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/**
 * One log entry of a call, from its proposal to its outcome. It reaches the node, and comes back to
 * the call's event loop, in a batch with the other writes of that loop. A subclass responds. Used
 * by one thread at a time.
 */
public abstract class Proposal extends ProposalQueue.Write
        implements ProposalCompletion<Result>, Runnable {
    /** A full batch leaves at once, so that the node works while a long pass goes on. */
    private static final int BATCH_MAX = 64;

    /** The writes of one event loop, on their way to the node and back. */
    record Queues(LoopQueue<Proposal> unsubmitted, LoopQueue<Proposal> completed) {}

    protected final RequestExecutor executor;
    protected final CallContext call;
    private final Replica replica;
    private final Queues queues;

    // The state at the start, which explains a failure.
    private final long startNanos = System.nanoTime();
    private final Status before;

    /** See {@link PendingProposal#entry}. Only the first attempt gets it. */
    public byte @Nullable [] entryArray;

    private Bytes command = Bytes.EMPTY;
    private int entryBytes;
    private @Nullable SessionRequest session;

    /** Why this attempt has asked its session to record {@link Refusal#NO_SPACE}. */
    private io.grpc.@Nullable Status shortage;

    // The memory that the proposal holds until its outcome.
    private @Nullable Growth growth;
    private @Nullable Growth sessionRecord;
    private @Nullable Runnable unpin;

    private @Nullable SessionOutcome<Result> outcome;

    protected Proposal(RequestExecutor executor, CallContext call) {
        this.executor = executor;
        this.call = call;
        this.replica = executor.replica();
        this.queues = executor.writeQueuesOf(call.eventLoop());
        this.before = replica.publishedStatus();
    }

    /** Sees the result first and may replace it. The apply thread calls this, so it is short. */
    protected Result.Answer admit(Result.Answer result) {
        return result;
    }

    /** Runs on the event loop, where no call is current, even if the call has ended. */
    protected abstract void onApplied(long index, Result.Answer result);

    /** Like {@link #onApplied}, with the error for the client. */
    protected abstract void onError(Throwable error);

    /** Ends the call without effect. A follower with a full disk redirects etcd's clients. */
    final void fail(EtcdError error) {
        boolean tryElsewhere =
                error == EtcdError.NO_SPACE
                        && call.clientKind().isBalancedByGrpc()
                        && replica.node().isFullAlone();
        onError((tryElsewhere ? EtcdError.BEHIND : error).exception());
    }

    final void fail(io.grpc.Status status) {
        onError(status.asRuntimeException());
    }

    /**
     * Proposes {@code entry}, in the call's session if it has one.
     *
     * @param stateBytes the most that it adds to the state on the heap, apart from its session's
     *     record of it
     */
    final void submit(Caller caller, Bytes entry, Use use, long stateBytes) {
        SessionRequest request = SessionRequest.attachedTo(call);
        if (request == null) {
            submitWithoutSession(entry, use, stateBytes);
            return;
        }
        StateMemory state = executor.stateMemory();
        growth = state.tryGrow(use, stateBytes);
        if (growth != null) {
            submitInSession(request, caller, entry);
        } else if (use == Use.RESPONSES && state.mayFitSoon(use, stateBytes)) {
            // Most responses take far less than is reserved for them.
            onError(SessionErrors.busy(state.describeShortage(use)));
        } else {
            refuse(caller, shortageOf(use));
        }
    }

    /** Has the call's session record {@code refusal}, unless an earlier attempt was applied. */
    final void submitRefusal(Caller caller, Refusal refusal) {
        submit(caller, RejectedRequest.encode(refusal), Use.SESSIONS, 0);
    }

    private void submitInSession(SessionRequest request, Caller caller, Bytes entry) {
        StateMemory state = executor.stateMemory();
        sessionRecord = state.tryGrow(Use.SESSIONS, StateCosts.ofRequest(request.id()));
        if (sessionRecord == null) {
            Objects.requireNonNull(growth).close();
            onError(SessionErrors.busy(state.describeShortage(Use.SESSIONS)));
            return;
        }
        session = request;
        enqueue(
                SessionCommand.Request.of(request.id(), entry, request.identity(caller)).encode(),
                entry.size());
    }

    final void submitWithoutSession(Bytes entry, Use use, long stateBytes) {
        growth = executor.stateMemory().tryGrow(use, stateBytes);
        if (growth != null) {
            enqueue(entry, entry.size());
        } else {
            fail(shortageOf(use));
        }
    }

    /**
     * Proposes a command that has passed its checks.
     *
     * @param bytes its size without a session's header
     */
    public final void enqueue(Bytes encoded, int bytes) {
        if (bytes > replica.commandBytesMax()) {
            end(Reason.TOO_LARGE);
            return;
        }
        command = encoded;
        entryBytes = bytes;
        if (bytes > CallMemory.INCLUDED_BYTES) {
            // A proposal stays pending when its client cancels the call.
            unpin = call.memory().pinRequest();
        }
        call.enter(Phase.QUEUE);
        queues.unsubmitted().submit(this, BATCH_MAX);
    }

    /** Makes one attempt for each of {@code proposals}, which belong to one member. */
    static void attempt(List<Proposal> proposals) {
        List<PendingProposal<Result>> batch = new ArrayList<>(proposals.size());
        for (Proposal each : proposals) {
            batch.add(
                    new PendingProposal<>(
                            each.command,
                            each.entryBytes,
                            each.session != null,
                            each.call.timer(),
                            each));
            batch.getLast().entry = each.entryArray;
            each.entryArray = null;
        }
        if (!batch.isEmpty()) {
            proposals.getFirst().replica.node().submit(batch);
        }
    }

    /**
     * Ends a write that this member has no memory for, unless it is the retry of an applied one.
     */
    final void refuse(Caller caller, io.grpc.Status error) {
        if (SessionRequest.attachedTo(call) == null) {
            fail(error);
        } else {
            shortage = error;
            submitRefusal(caller, Refusal.NO_SPACE);
        }
    }

    @Override
    protected final void refuse() {
        end(Reason.BUSY);
    }

    private io.grpc.Status shortageOf(Use use) {
        return io.grpc.Status.RESOURCE_EXHAUSTED.withDescription(
                "etcdserver: " + executor.stateMemory().describeShortage(use));
    }

    @Override
    protected final CallMemory memory() {
        return call.memory();
    }

    @Override
    protected final ScheduledExecutorService eventLoop() {
        return call.eventLoop();
    }

    @Override
    public final boolean complete(ProposalReply<Result> reply) {
        SessionOutcome<Result> answer = ((ProposalReply.Answered<Result>) reply).outcome();
        try {
            boolean busy =
                    answer instanceof SessionOutcome.Failed<Result>(Reason why)
                            && why == Reason.BUSY;
            if (!busy || !executor.proposals.tryWaitAgain(this)) {
                finish(answer);
            }
        } catch (RuntimeException | VirtualMachineError fault) {
            // The node's thread must go on with the other proposals.
            var _ = CallContext.logFailure(fault);
        }
        return true;
    }

    /** Never throws, because the node's threads call it. */
    @Override
    public final void flush() {
        try {
            queues.completed().flush();
        } catch (RejectedExecutionException _) {
            // The event loop has ended, and its calls with it.
        } catch (RuntimeException | OutOfMemoryError fault) {
            var _ = CallContext.logFailure(fault);
        }
    }

    private void end(Reason why) {
        finish(new SessionOutcome.Failed<>(why));
        flush();
    }

    @SuppressWarnings("ReferenceEquality") // equals would compare every pair of the result.
    private void finish(SessionOutcome<Result> answer) {
        if (growth != null || unpin != null) {
            releaseMemory();
        }
        command = Bytes.EMPTY; // Its memory is no longer reserved.
        entryArray = null;
        outcome = answer;
        if (answer
                instanceof
                SessionOutcome.Applied<Result>(
                        long index,
                        Result.Answer result,
                        boolean repeated)) {
            Result.Answer admitted = admit(result);
            if (admitted != result) {
                outcome = new SessionOutcome.Applied<>(index, admitted, repeated);
            }
        }
        call.enter(Phase.QUEUE);
        var _ = queues.completed().add(this);
    }

    private void releaseMemory() {
        if (growth != null) {
            growth.close();
        }
        if (sessionRecord != null) {
            sessionRecord.close();
        }
        if (unpin != null) {
            unpin.run();
        }
    }

    /** Responds on the event loop. */
    @Override
    public final void run() {
        call.enter(Phase.APPLY);
        if (session == null
                && outcome
                        instanceof
                        SessionOutcome.Applied<Result>(
                                long index,
                                Result.Answer result,
                                boolean _)) {
            onApplied(index, result);
        } else {
            report(Objects.requireNonNull(outcome));
        }
    }

    /** Reports a failure, a refusal, or the outcome of a request in a session. */
    private void report(SessionOutcome<Result> answer) {
        switch (answer) {
            case SessionOutcome.Applied<Result>(long index, Result result, boolean _) ->
                    report(index, result);
            case SessionOutcome.ResponseUnavailable<Result> lost when lost.summary().isEmpty() ->
                    onError(SessionErrors.outcomeLost());
            case SessionOutcome.ResponseUnavailable<Result>(long index, Bytes summary) ->
                    report(index, DatabaseResultCodec.INSTANCE.decode(summary));
            case SessionOutcome.Rejected<Result>(var error) -> onError(SessionErrors.of(error));
            case SessionOutcome.Failed<Result>(Reason reason) -> fail(errorFor(reason));
        }
    }

    private void report(long index, Result result) {
        if (!(result instanceof Result.Answer answer)) {
            reportRefusal((Refusal) result);
        } else if (session != null && DatabaseResultCodec.isWithoutResponse(answer)) {
            call.reportResult(answer);
            onError(session.responseUnavailable(answer));
        } else {
            onApplied(index, answer);
        }
    }

    private void reportRefusal(Refusal refusal) {
        if (session == null) {
            fail(EtcdError.of(refusal));
        } else if (refusal == Refusal.NO_SPACE && shortage != null) {
            onError(shortage.asRuntimeException(SessionRequest.recordedTrailers()));
        } else {
            onError(SessionErrors.recorded(refusal));
        }
    }

    private EtcdError errorFor(Reason reason) {
        return reason == Reason.TIMED_OUT
                ? replica.timeoutClassifier().classify(startNanos, before, replica.status())
                : EtcdError.of(reason);
    }
}
