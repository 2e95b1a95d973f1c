package io.jangada.server.etcd.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.database.DatabaseResultCodec;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Result;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.PreparedResponse;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.SessionRequest;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.ResultMemory;
import io.jangada.server.etcd.state.WriteBudgets;

import org.jspecify.annotations.Nullable;

/**
 * Finds the memory for a write's result that its call does not cover, and sends it. The limits on
 * memory affect only the response, never what the command does. Used by one thread at a time.
 */
final class LargeWriteResult {
    /** A result up to this size is covered by its call. */
    private static final long SHORT_RESULT_BYTES = CallMemory.INCLUDED_BYTES;

    private final RequestExecutor executor;
    private final StreamObserver<Object> out;
    private final CallContext call;
    private final CallMemory memory;

    /** What the request holds for copies that are garbage once the command is applied. */
    private final long spareBytes;

    /** The result if it has found no room, and what its response takes once it is loaded. */
    private @Nullable UnloadedResult unloaded;

    private long loadedResponseBytes;

    LargeWriteResult(RequestExecutor executor, CallContext call, StreamObserver<Object> out) {
        this.executor = executor;
        this.call = call;
        this.out = out;
        this.memory = call.memory();
        this.spareBytes = memory.requestBytes() / 2;
    }

    /**
     * Reserves the result's memory, which would otherwise be uncounted while an event loop lags.
     */
    Result.Answer admit(Result.Answer result) {
        if (isShort(result)) {
            return result;
        }
        Store store = executor.replica().store();
        long bytes = ResultMemory.heapBytes(result);
        if (isCovered(bytes)) {
            return result;
        }
        // A later compaction may have removed the values that the write has replaced.
        boolean reloadable =
                KvResponder.isWhole(result) && store.compactRevision() < result.revision();
        if (reloadable && !memory.response().tryResize(bytes)) {
            return unload(result, store);
        }
        if (memory.response().tryOverdraw(bytes)) {
            return result;
        }
        StoredPairs.release(result);
        return DatabaseResultCodec.withoutResponse(result);
    }

    private boolean isCovered(long resultBytes) {
        return resultBytes <= Math.max(spareBytes, SHORT_RESULT_BYTES);
    }

    private Result.Answer unload(Result.Answer result, Store store) {
        UnloadedResult kept = new UnloadedResult(result, store);
        long bytes = kept.heapBytes();
        if (!isCovered(bytes) && !memory.response().tryOverdraw(bytes)) {
            kept.close();
            return DatabaseResultCodec.withoutResponse(result);
        }
        call.whenEnded(() -> executor.readers().executor().execute(kept::close));
        unloaded = kept;
        loadedResponseBytes = KvResponder.wholeBytes(call, result) + bytes;
        return kept.outline();
    }

    private void loadAndSend(UnloadedResult kept) {
        Result.Answer result;
        try (kept) {
            result = kept.load();
        }
        if (result == null) {
            reportWithoutResponse(kept.outline());
        } else {
            KvResponder.send(executor, out, result);
        }
    }

    private static boolean isShort(Result result) {
        return StoredPairs.bytesOf(result) <= SHORT_RESULT_BYTES;
    }

    void send(Result.Answer result) {
        UnloadedResult kept = unloaded;
        if (kept != null) {
            Runnable load = () -> StoreReaders.runHere(call, out, () -> loadAndSend(kept));
            sendWhenReserved(
                    result, loadedResponseBytes, () -> executor.readers().executor().execute(load));
        } else if (!KvResponder.isWhole(result)) {
            KvResponder.threadsFor(executor, call, result).execute(() -> prepareAndSend(result));
        } else if (DatabaseResultCodec.isWithoutResponse(result)) {
            reportWithoutResponse(result);
        } else if (KvResponder.isShort(call, result)
                || (isShort(result)
                        && memory.response().tryOverdraw(KvResponder.wholeBytes(call, result)))) {
            KvResponder.send(executor, out, result);
        } else if (!call.hasEnded()) {
            prepareAndSend(result);
        }
    }

    /** A write cannot run again, so it keeps its result while it waits. */
    private void sendWhenReserved(Result.Answer result, long bytes, Runnable send) {
        CallMemory.WaitListener listener =
                granted -> {
                    boolean reserved = granted || memory.response().tryOverdraw(bytes);
                    call.runInContext(reserved ? send : () -> reportWithoutResponse(result));
                };
        if (memory.resizeOrWait(memory.response(), bytes, listener)) {
            call.execute(send);
        }
    }

    private void prepareAndSend(Result.Answer result) {
        PreparedResponse response;
        try {
            response = KvResponder.prepare(executor, call, result);
        } catch (StatusRuntimeException tooLarge) {
            reportWithoutResponse(result);
            return;
        } catch (RuntimeException | OutOfMemoryError fault) {
            out.onError(StoreReaders.statusOf(fault).asRuntimeException());
            return;
        }
        call.whenEnded(() -> StreamedMessage.drop(response.message()));
        sendWhenReserved(result, response.bytes(), () -> response.send(call, out));
    }

    private void reportWithoutResponse(Result.Answer result) {
        SessionRequest session = SessionRequest.attachedTo(call);
        if (session != null) {
            out.onError(session.responseUnavailable(result));
            return;
        }
        executor.memory().reportShortage(MemoryKind.RESPONSES);
        // Without the prefix "etcdserver: ", which clients take for a request that had no effect.
        // Without it, this reads like gRPC's own error for an oversized response.
        String text =
                ("the write was applied at revision %d, but its response exceeds this member's"
                     + " limits (2 GiB, %d keys scanned, or the free memory for responses; for more"
                     + " memory, %s) or needs corrupt data; do not retry it")
                        .formatted(
                                result.revision(),
                                WriteBudgets.SCANNED_KEYS_MAX,
                                executor.memory().advice());
        out.onError(Status.RESOURCE_EXHAUSTED.withDescription(text).asRuntimeException());
    }
}
