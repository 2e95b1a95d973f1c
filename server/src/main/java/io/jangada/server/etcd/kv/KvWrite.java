package io.jangada.server.etcd.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.Command;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.kv.StoredPairs;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseMemory;
import io.jangada.server.etcd.rpc.SessionRequest;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.ResultMemory;
import io.jangada.server.etcd.state.WriteBudgets;

/**
 * One put, delete or writing transaction, from its proposal to its response. The limits on memory
 * affect only the response, never what the command does. Used by one thread at a time.
 */
final class KvWrite implements RequestExecutor.ResultHandler {
    /** A result up to this size is always reported. The limit on pending proposals bounds those. */
    private static final long SHORT_RESULT_BYTES = 2048;

    private final KvResponder<?> responder;
    private final CallContext call;
    private final ResponseMemory memory;
    private final ReferencedPairsLimit referenced;
    private boolean onDisk;

    KvWrite(KvResponder<?> responder, ReferencedPairsLimit referenced) {
        this.responder = responder;
        this.call = responder.call;
        this.memory = responder.executor.responseMemory();
        this.referenced = referenced;
    }

    void propose(Command command) {
        if (memory.admitsWrite()) {
            responder.executor.proposeWithHandler(call, command, responder.out, this);
        } else {
            responder.out.onError(memory.exhausted());
        }
    }

    /**
     * Reserves the result's memory, which would otherwise be uncounted while an event loop lags.
     */
    @Override
    public Result.Answer admit(Result.Answer result) {
        if (isShort(result)) {
            return result;
        }
        onDisk = responder.executor.replica().store().isOnDisk();
        boolean fits =
                KvResponder.isWhole(result)
                        ? responder.reservation.tryResize(responder.wholeBytes(result))
                        : responder.reservation.tryResize(ResultMemory.heapBytes(result, onDisk))
                                && (onDisk || referenced.tryReserve(call, result));
        if (fits) {
            return result;
        }
        StoredPairs.release(result);
        return DatabaseResultCodec.withoutResponse(result);
    }

    private static boolean isShort(Result result) {
        return ResultBudget.bytesOf(result) <= SHORT_RESULT_BYTES;
    }

    @Override
    public void handle(Result.Answer result) {
        if (!KvResponder.isWhole(result)) {
            responder.threadsFor(result).execute(() -> stream(result));
        } else if (DatabaseResultCodec.isWithoutResponse(result)) {
            reportWithoutResponse(result);
        } else if (!call.hasEnded()) {
            responder.reservation.forceGrowTo(responder.wholeBytes(result));
            responder.sendWhole(result);
        }
    }

    private void stream(Result.Answer result) {
        KvResponder.Streamed response;
        try {
            response = responder.prepareStreamed(result, onDisk);
        } catch (StatusRuntimeException tooLarge) {
            reportWithoutResponse(result);
            return;
        } catch (RuntimeException | OutOfMemoryError fault) {
            responder.out.onError(StoreReaders.statusOf(fault).asRuntimeException());
            return;
        }
        responder.sendWhenReserved(response, () -> reportWithoutResponse(result));
    }

    private void reportWithoutResponse(Result.Answer result) {
        SessionRequest session = call.session();
        if (session != null) {
            responder.out.onError(session.responseUnavailable(result));
            return;
        }
        // Without the prefix "etcdserver: ", which clients take for a request that had no effect.
        // Without it, this reads like gRPC's own error for an oversized response.
        String text =
                ("the write was applied at revision %d, but its response exceeds this member's"
                     + " limits (2 GiB, %d keys scanned, or the free memory for responses; for more"
                     + " memory, %s) or needs corrupt data; do not retry it")
                        .formatted(
                                result.revision(), WriteBudgets.SCANNED_KEYS_MAX, memory.advice());
        responder.out.onError(Status.RESOURCE_EXHAUSTED.withDescription(text).asRuntimeException());
    }
}
