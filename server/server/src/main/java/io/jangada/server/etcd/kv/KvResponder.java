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
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseReservation;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.ResultMemory;
import io.jangada.server.etcd.state.ResultSizeLimits;

import java.util.concurrent.Executor;

/**
 * Turns the result of one unary call into its response: a whole message if it is small, and
 * otherwise a streamed one. Used by one thread at a time.
 */
final class KvResponder {
    final CallContext call;
    final RequestExecutor executor;
    final StreamObserver<Object> out;

    /** A response that is ready to be sent once {@code bytes} are reserved for it. */
    record Streamed(StreamedMessage message, long bytes) {}

    KvResponder(RequestExecutor executor, CallContext call, StreamObserver<Object> out) {
        this.call = call;
        this.executor = executor;
        this.out = out;
    }

    /** Returns whether the response to {@code result} is encoded at once. */
    static boolean isWhole(Result result) {
        return StoredPairs.bytesOf(result) <= ResultSizeLimits.INLINE_BYTES_MAX;
    }

    /** Returns the memory to reserve for {@link #sendWhole}. */
    long wholeBytes(Result result) {
        return ResponseReservation.costOfWhole(call, ResultMemory.loadedBytes(result));
    }

    /** Returns whether the call's own memory covers the response to {@code result}. */
    static boolean isShort(CallContext call, Result result) {
        return ResponseReservation.costOfWhole(call, ResultMemory.loadedBytes(result))
                <= CallMemory.INCLUDED_BYTES;
    }

    void sendWhole(Result.Answer result) {
        send(executor, out, result);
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
    Streamed prepareStreamed(Result.Answer result) {
        Runnable release = () -> StoredPairs.release(result);
        try {
            MessageLayout layout = ResultLayout.of(executor.headerField(result.revision()), result);
            if (layout.bytes() > StreamedMessage.BYTES_MAX) {
                throw messageTooLarge();
            }
            StreamedMessage message =
                    new StreamedMessage(
                            layout, threadsFor(result), StoreReaders::statusOf, release);
            message.allowReloading(call.memory());
            message.allowEncodingAhead(call.memory());
            return new Streamed(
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
    Executor threadsFor(Result result) {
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

    void sendStreamed(StreamedMessage message) {
        call.whenEnded(message::close);
        message.sendTo(out);
        out.onCompleted();
    }
}
