package io.jangada.server.etcd.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Result;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.server.etcd.rpc.HeaderField;
import io.jangada.server.etcd.rpc.PreparedResponse;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.ResultBudgets;
import io.jangada.server.etcd.state.ResultMemory;

import java.util.concurrent.Executor;

/**
 * Turns the result of a unary call into its response: a whole message if it is small, and otherwise
 * a streamed one.
 */
final class KvResponder {
    private KvResponder() {}

    /** Returns whether the response to {@code result} is encoded at once. */
    static boolean isWhole(Result result) {
        return StoredPairs.bytesOf(result) <= ResultBudgets.INLINE_BYTES_MAX;
    }

    /** Returns the memory of a response that is encoded at once. */
    static long wholeBytes(CallContext call, Result result) {
        return PreparedResponse.costOfWhole(call, ResultMemory.loadedBytes(result));
    }

    /** Returns whether the call's own memory covers the response to {@code result}. */
    static boolean isShort(CallContext call, Result result) {
        return wholeBytes(call, result) <= CallMemory.INCLUDED_BYTES;
    }

    /** Ends a call with a response that is encoded at once, and whose memory is covered. */
    static void send(RequestExecutor executor, StreamObserver<Object> out, Result.Answer result) {
        HeaderField header = executor.headerField(result.revision());
        out.onNext(
                result instanceof Result.RangeResult range
                                && range.count() == 1
                                && range.kvs().size() == 1
                                && !(range.kvs() instanceof StoredPairs)
                        ? ResultLayout.ofOnlyPair(header, range.kvs().getFirst())
                        : ResultLayout.of(header, result));
        out.onCompleted();
    }

    /**
     * Measures the response, which takes time in proportion to its loaded pairs. The message takes
     * over {@code result}, which is released if this method throws.
     *
     * @throws StatusRuntimeException if the response is too large for a protobuf message
     */
    static PreparedResponse prepare(
            RequestExecutor executor, CallContext call, Result.Answer result) {
        Runnable release = () -> StoredPairs.release(result);
        try {
            MessageLayout layout = ResultLayout.of(executor.headerField(result.revision()), result);
            if (isWhole(result)) {
                return new PreparedResponse(layout, wholeBytes(call, result));
            } else if (layout.bytes() > StreamedMessage.BYTES_MAX) {
                throw messageTooLarge();
            }
            Executor threads = threadsFor(executor, call, result);
            var message = new StreamedMessage(layout, threads, StoreReaders::statusOf, release);
            message.adaptTo(call.memory());
            return new PreparedResponse(
                    message,
                    ResultMemory.heapBytes(result)
                            + ResultMemory.scanBytes(result)
                            + readAheadBytes(result, layout.elementBytesMax())
                            + StreamedMessage.workingBytes(layout));
        } catch (RuntimeException | OutOfMemoryError failure) {
            release.run();
            throw failure;
        }
    }

    /** A batch of pairs uses the room of the largest one, unless the response may give that up. */
    private static long readAheadBytes(Result result, int largestBytes) {
        long room =
                ResultLayout.READ_AHEAD_BYTES
                        - (largestBytes > StreamedMessage.PIECE_BYTES ? 0L : largestBytes);
        return ResultMemory.hasStoredPairs(result)
                ? Math.max(0, Math.min(room, StoredPairs.bytesOf(result) - largestBytes))
                : 0;
    }

    /** Returns the threads that read {@code result}. Its scans must not delay reads of one key. */
    static Executor threadsFor(RequestExecutor executor, CallContext call, Result result) {
        return ResultMemory.scanBytes(result) > 0
                ? call.blockingExecutor()
                : executor.readers().executor();
    }

    static StatusRuntimeException messageTooLarge() {
        return Status.RESOURCE_EXHAUSTED
                .withDescription(
                        "etcdserver: the response exceeds the 2 GiB of a protobuf message; read"
                                + " fewer keys at a time, or use RangeStream")
                .asRuntimeException();
    }
}
