package io.jangada.server.etcd.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.SessionRequest;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ResultSizeLimits;
import io.jangada.server.etcd.state.WriteBudgets;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory of the key-value responses that this member builds, each alone and all in
 * flight together. Sizes are those of {@link ResultBudget#bytesOf}. The limits depend on this
 * member's heap, so they affect only responses and never what a command does. Any thread may call
 * this class.
 */
final class KvResponseLimits {
    /** Smaller responses are bounded by the number of calls in flight. */
    private static final long UNCOUNTED_BYTES = 8192;

    private final long totalBytesMax;
    private final AtomicLong reservedBytes = new AtomicLong();

    KvResponseLimits(long totalBytesMax) {
        this.totalBytesMax = totalBytesMax;
    }

    static KvResponseLimits ofHeap() {
        return new KvResponseLimits(ResultSizeLimits.totalBytesMax());
    }

    /** Returns the largest result of a gRPC call. */
    long resultBytesMax() {
        return ResultSizeLimits.resultBytesMax(totalBytesMax);
    }

    /** JSON text stays on the heap and has values in base64, so it counts one and a half times. */
    private long resultBytesMax(CallContext call) {
        return call.isJson() ? resultBytesMax() * 2 / 3 : resultBytesMax();
    }

    /** Returns the budget for one read. A read does not hold up the apply thread while it scans. */
    ResultBudget readBudget(CallContext call) {
        return new ResultBudget(resultBytesMax(call), Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Reserves memory for the response to a read until its call ends.
     *
     * @throws StatusRuntimeException if the result exceeded its budget, or there is no room now
     */
    void reserveForRead(CallContext call, Result result, ResultBudget budget) {
        if (budget.isExceeded()) {
            throw exhausted(
                    "etcdserver: the response exceeds this member's limit of %d bytes; read fewer keys at a time"
                            .formatted(resultBytesMax(call)));
        }
        if (!tryReserve(call, ResultBudget.bytesOf(result))) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
    }

    /**
     * Reserves memory for the response to a put, delete or transaction until its call ends.
     *
     * @param result a {@linkplain DatabaseResultCodec#withoutResponse placeholder} if the apply
     *     thread dropped the result
     * @throws StatusRuntimeException if there is no response; the text says that the write was
     *     applied
     */
    void reserveForWrite(CallContext call, Result.Answer result) {
        long bytes = ResultBudget.bytesOf(result);
        if (DatabaseResultCodec.isWithoutResponse(result)
                || bytes > resultBytesMax(call)
                || !tryReserve(call, bytes)) {
            SessionRequest session = call.session();
            if (session != null) {
                throw session.responseUnavailable(result);
            }
            // Without the prefix "etcdserver: ", which clients take for a request that had no
            // effect. Without it, this reads like gRPC's own error for an oversized response.
            throw exhausted(
                    ("the write was applied at revision %d, but its response exceeds this member's"
                         + " limits (%d bytes for all responses in flight, %d keys scanned); do not"
                         + " retry it")
                            .formatted(
                                    result.revision(),
                                    resultBytesMax(call),
                                    WriteBudgets.SCANNED_KEYS_MAX));
        }
    }

    private boolean tryReserve(CallContext call, long resultBytes) {
        if (resultBytes < UNCOUNTED_BYTES) {
            return true;
        }
        // A client that never reads the largest response still leaves room for smaller ones.
        long bytes =
                Math.min(call.isJson() ? resultBytes * 3 / 2 : resultBytes, totalBytesMax / 8 * 7);
        if (reservedBytes.addAndGet(bytes) > totalBytesMax) {
            reservedBytes.addAndGet(-bytes);
            return false;
        }
        call.whenEnded(() -> reservedBytes.addAndGet(-bytes));
        return true;
    }

    private static StatusRuntimeException exhausted(String description) {
        return Status.RESOURCE_EXHAUSTED.withDescription(description).asRuntimeException();
    }
}
