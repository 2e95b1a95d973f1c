package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.watch.LargeResponseTransfer.Wait;
import io.jangada.server.etcd.watch.WatchSendQueue.Entry;
import io.jangada.server.streaming.PieceWriter;
import io.jangada.server.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Writes a stream's queued responses as fast as its client reads them, and ends the stream if a
 * stalled client holds a pin or memory that others need. Owned by the call's event loop.
 */
final class WatchSender {
    /** The size of a write. It bounds what the transport holds for a slow reader. */
    private static final int BATCH_BYTES = 64 << 10;

    /** A write of this size needs no reservation, so a stream always makes progress. */
    private static final int UNCOUNTED_BYTES = 4 << 10;

    /** JSON is a third longer, and exists as pieces, as one array, and in a direct buffer. */
    private static final int JSON_COPIES = 4;

    private static final long MEMORY_RETRY_MILLIS = 50;

    /** A client is stalled while it has data waiting and has not taken this much more. */
    private static final int PROGRESS_BYTES = 128 << 10;

    /** For how many checks a stalled client may keep memory that others wait for, and a pin. */
    static final int CONTENDED_CHECKS_MAX = 5;

    static final int PINNED_CHECKS_MAX = 30;

    /** etcd's clients resume a stream that ends as UNAVAILABLE from their last revision. */
    static final Status TOO_SLOW =
            Status.UNAVAILABLE.withDescription(
                    "etcdserver: too much memory or history is held for watch responses that the"
                            + " client does not read; watch again");

    /** The stream whose responses are sent. */
    interface Owner {
        /** The queue may have room for paused watchers. */
        void onDrained();

        /** Cancels a watcher; its response must be the next in the queue. */
        void onUnsendable(WatchSubscription watcher, long revision, String reason);

        /** Ends the stream, and with it this sender. */
        void abort(Status status);
    }

    private final WatchDispatcher dispatcher;
    private final WatchMemory memory;
    private final WatchSendQueue queue;
    private final ServerCallStreamObserver<WatchOutput> out;
    private final CallContext call;
    private final boolean json;
    private final Owner owner;

    private boolean closed;

    /** The rest of the bytes that are being sent in slices, and what follows the last. */
    private ByteString unsliced = ByteString.EMPTY;

    private Runnable afterSlices = () -> {};

    /** The size of the message that ends with {@link #unsliced}, or 0 if it continues. */
    private int slicedMessageBytes;

    /** The transfer of the first entry, if that is a large response. */
    private @Nullable LargeResponseTransfer transfer;

    /** The message of that transfer that is being written. */
    private @Nullable StreamedMessage writing;

    /** The send buffer reserved for the last write. */
    private long bufferBytes;

    /** The memory reserved for the text of the last write to a JSON client. */
    private long jsonBytes;

    private boolean retryScheduled;
    private boolean checkScheduled;
    private long bytesSinceProgress;
    private int stalledChecks;

    WatchSender(
            WatchDispatcher dispatcher,
            WatchSendQueue queue,
            ServerCallStreamObserver<WatchOutput> out,
            CallContext call,
            Owner owner) {
        this.dispatcher = dispatcher;
        this.memory = dispatcher.memory();
        this.queue = queue;
        this.out = out;
        this.call = call;
        this.json = call.isJson();
        this.owner = owner;
    }

    /** Writes as much as the connection takes. */
    void drain() {
        try {
            while (!closed && out.isReady() && sendNext()) {}
        } catch (RuntimeException | Error fault) {
            // Probably out of memory. Responses may be lost, so the client must watch again.
            owner.abort(EtcdError.STOPPED.exception().getStatus());
            throw fault;
        }
        if (closed) {
            return;
        }
        if (out.isReady()) {
            markProgress();
        } else if (!checkScheduled && (queue.size() > 0 || jsonBytes > 0)) {
            scheduleCheck();
        }
        owner.onDrained();
    }

    /** Calls {@link #drain} again soon, because the shared memory had no room. */
    void retryLater() {
        if (!retryScheduled && !closed) {
            retryScheduled = true;
            Runnable retry =
                    () -> {
                        retryScheduled = false;
                        drain();
                    };
            var _ = call.eventLoop().schedule(retry, MEMORY_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Makes one step while the connection is ready. Returns false if there is none to make. */
    private boolean sendNext() {
        // A stream is not ready before the connection has sent every write that is counted.
        releaseTransport();
        if (json) {
            writing = null;
        }
        Entry first = queue.peek();
        if (!unsliced.isEmpty()) {
            sendSlice();
            return true;
        } else if (first == null || writing != null) {
            return false;
        } else if (first.large() != null) {
            return sendLarge(first, first.large());
        }
        return json ? sendJson(first) : sendGrpc(first);
    }

    private boolean sendGrpc(Entry first) {
        int bytesMax = writeBytesMax();
        if (first.bytes() <= bytesMax) {
            sendBatch(bytesMax);
        } else {
            slice(
                    WatchResponseBatch.frame(first),
                    first.bytes(),
                    () -> {
                        dispatcher.addSentEvents(first.encode().events());
                        queue.release(List.of(queue.remove()));
                    });
        }
        return true;
    }

    private int writeBytesMax() {
        WatchMemoryLimit buffers = memory.sendBuffers();
        return buffers.isBelow(buffers.bytesMax()) ? BATCH_BYTES : UNCOUNTED_BYTES;
    }

    /** A JSON response is never sliced, because some clients decode every chunk by itself. */
    private boolean sendJson(Entry first) {
        boolean small = first.bytes() <= UNCOUNTED_BYTES;
        int bytes = Math.max(first.bytes(), BATCH_BYTES);
        if (!(small && queue.size() == 1)
                && memory.tryReserveTransfer(JSON_COPIES * (long) bytes)) {
            jsonBytes = JSON_COPIES * (long) bytes;
            sendBatch(bytes);
        } else if (small) {
            sendBatch(UNCOUNTED_BYTES);
        } else {
            retryLater();
            return false;
        }
        return true;
    }

    private void sendBatch(int bytesMax) {
        List<Entry> next = new ArrayList<>();
        try {
            long bytes = 0;
            for (Entry entry = queue.peek();
                    entry != null && entry.large() == null && bytes + entry.bytes() <= bytesMax;
                    entry = queue.peek()) {
                next.add(queue.remove());
                bytes += WatchResponseBatch.PREFIX_BYTES + entry.bytes();
            }
            write(WatchResponseBatch.of(next), bytes);
            dispatcher.addSentEvents(WatchSendQueue.countEvents(next));
        } finally {
            queue.release(next);
        }
    }

    private void slice(ByteString bytes, int messageBytes, Runnable then) {
        unsliced = bytes;
        slicedMessageBytes = messageBytes;
        afterSlices = then;
    }

    /** A slice is a copy, so that the transport does not keep the whole response. */
    private void sendSlice() {
        int size = Math.min(unsliced.size(), writeBytesMax());
        byte[] data = unsliced.substring(0, size).toByteArray();
        unsliced = unsliced.substring(size);
        int completed = unsliced.isEmpty() ? slicedMessageBytes : 0;
        if (unsliced.isEmpty()) {
            Runnable then = afterSlices;
            afterSlices = () -> {};
            then.run();
        }
        write(new WatchOutput.Slice(data, completed > 0 ? 1 : 0, completed), size);
    }

    private void write(WatchOutput output, long bytes) {
        if (!json && bytes > UNCOUNTED_BYTES) {
            memory.sendBuffers().reserve(bytes);
            bufferBytes += bytes;
        }
        bytesSinceProgress += bytes;
        if (bytesSinceProgress >= PROGRESS_BYTES) {
            markProgress();
        }
        out.onNext(output);
    }

    private boolean sendLarge(Entry entry, LargeWatchResponse response) {
        WatchSubscription to = entry.to();
        if (to != null && to.isCancelled()) {
            finishLarge();
            return true;
        }
        if (transfer == null) {
            transfer = new LargeResponseTransfer(response, call, memory, this::drain);
        }
        switch (transfer.next()) {
            case Wait wait -> {
                if (wait == Wait.FOR_MEMORY) {
                    retryLater();
                }
                return false;
            }
            case LargeResponseTransfer.Send(StreamedMessage message, int events) -> {
                dispatcher.addSentEvents(events);
                send(message);
            }
            case LargeResponseTransfer.Cancel(String reason) -> {
                finishLarge();
                if (to != null) {
                    owner.onUnsendable(to, response.revision(), reason);
                }
            }
            case LargeResponseTransfer.Fail(Status status) -> {
                if (to != null && status.getCode() == Status.Code.UNAVAILABLE) {
                    to.noteUnreadable();
                }
                owner.abort(status);
            }
            case LargeResponseTransfer.Done() -> finishLarge();
        }
        return true;
    }

    private void send(StreamedMessage message) {
        writing = message;
        if (json) {
            write(new WatchOutput.Streamed(message), 0);
            return;
        }
        PieceWriter.Sink sink =
                (piece, _, last) -> {
                    CompletableFuture<Boolean> taken = new CompletableFuture<>();
                    if (!closed) {
                        slice(
                                UnsafeByteOperations.unsafeWrap(piece),
                                last ? message.bytes() : 0,
                                () -> taken.complete(true));
                        drain();
                    }
                    return taken;
                };
        CompletableFuture<?> _ =
                PieceWriter.writeGrpc(message, call.eventLoop(), sink)
                        .thenAccept(status -> {
                            writing = null;
                            if (status.isOk()) {
                                drain();
                            } else {
                                owner.abort(status);
                            }
                        });
    }

    private void finishLarge() {
        closeTransfer();
        queue.release(List.of(queue.remove()));
    }

    private void closeTransfer() {
        if (transfer != null) {
            transfer.close();
            transfer = null;
        }
    }

    private void markProgress() {
        bytesSinceProgress = 0;
        stalledChecks = 0;
    }

    private void scheduleCheck() {
        checkScheduled = true;
        long nanos = dispatcher.stallCheckNanos();
        var _ = call.eventLoop().schedule(this::checkStall, nanos, TimeUnit.NANOSECONDS);
    }

    private void checkStall() {
        checkScheduled = false;
        if (json && writing != null && writing.stalledNanos() < dispatcher.stallCheckNanos()) {
            markProgress();
        }
        boolean contended =
                (queue.size() > 0 && memory.queued().isContended())
                        || ((transfer != null || jsonBytes > 0)
                                && memory.transfers().isContended());
        stalledChecks++;
        if ((contended && stalledChecks > CONTENDED_CHECKS_MAX)
                || (queue.hasLarge() && stalledChecks > PINNED_CHECKS_MAX)) {
            owner.abort(TOO_SLOW);
        } else {
            drain();
        }
    }

    /** Drops all unsent responses and releases their pins. */
    void close() {
        closed = true;
        slice(ByteString.EMPTY, 0, () -> {});
        writing = null;
        closeTransfer();
        queue.clear();
    }

    /** Releases the memory of the last writes, which the transport has sent or dropped. */
    void releaseTransport() {
        if (jsonBytes + bufferBytes > 0) {
            memory.transfers().release(jsonBytes);
            memory.sendBuffers().release(bufferBytes);
            jsonBytes = 0;
            bufferBytes = 0;
        }
    }
}
