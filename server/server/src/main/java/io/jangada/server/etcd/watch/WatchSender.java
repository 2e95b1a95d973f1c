package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.watch.WatchSendQueue.Entry;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes a stream's queued responses as fast as its client reads them. The transport ends the
 * stream of a client that stalls. Owned by the call's event loop.
 */
final class WatchSender {
    /** The size of a write. It bounds what the transport holds for a slow reader. */
    private static final int BATCH_BYTES = 64 << 10;

    /** A write of this size needs no reservation, so a stream always makes progress. */
    private static final int UNCOUNTED_BYTES = 512;

    /** A gRPC write of this size needs only a reservation, and a JSON write not even that. */
    private static final int SHORT_BYTES = 4 << 10;

    /** JSON is a third longer, and exists as pieces, as one array, and in a direct buffer. */
    private static final int JSON_COPIES = 4;

    /** Direct memory is scarcer than the heap, so long writes get this fraction of EVENTS. */
    private static final int SEND_BUFFER_DIVISOR = 8;

    /** The stream whose responses are sent. */
    interface Owner {
        /** A response with a watcher's events goes to the connection. */
        void onEventsSent(WatchSubscription watcher, int events, int bytes);

        /** The queue may have room for paused watchers. */
        void onDrained();

        /** Cancels a watcher; its response must be the next in the queue. */
        void onUnsendable(WatchSubscription watcher, long revision, String reason);

        /** Ends the stream, and with it this sender. */
        void abort(Status status);
    }

    private final WatchDispatcher dispatcher;
    private final WatchSendQueue queue;
    private final ResponseStream<MessageBatch> out;
    private final CallContext call;
    private final boolean json;
    private final Owner owner;
    private final long sendBufferBytesMax;
    private final AwaitedReservation cursors;
    private final AwaitedReservation pieces;

    /** The buffer or the JSON text of the last write. */
    private final AwaitedReservation lastWrite;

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

    /** What the last write counts in {@link WatchDispatcher#sendBufferBytes}. */
    private long bufferBytes;

    /** Whether {@link #lastWrite} is in use, and not waiting or just granted. */
    private boolean written;

    WatchSender(
            WatchDispatcher dispatcher,
            WatchSendQueue queue,
            ResponseStream<MessageBatch> out,
            CallContext call,
            Owner owner) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.out = out;
        this.call = call;
        this.json = call.isJson();
        this.owner = owner;
        this.sendBufferBytesMax =
                call.memory().client().account().bytesMax(MemoryKind.EVENTS) / SEND_BUFFER_DIVISOR;
        Runnable drain = this::drain;
        this.cursors = new AwaitedReservation(call, MemoryKind.EVENTS, drain);
        // A stream that holds events may wait only for a later kind.
        this.pieces = new AwaitedReservation(call, MemoryKind.RESPONSES, drain);
        this.lastWrite =
                new AwaitedReservation(
                        call, json ? MemoryKind.RESPONSES : MemoryKind.EVENTS, drain);
        call.memory().setSharedHoldings(queue);
    }

    /** Writes as much as the connection takes. */
    void drain() {
        try {
            while (!closed && out.isReady() && sendNext()) {}
        } catch (RuntimeException | Error fault) {
            // Probably out of memory. Responses may be lost, so the client must watch again.
            owner.abort(EtcdError.STOPPED.status());
            throw fault;
        }
        if (!closed) {
            owner.onDrained();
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
        int bytesMax = reserveWrite(queuedBytes());
        if (first.bytes() <= bytesMax) {
            sendBatch(bytesMax);
        } else {
            slice(
                    WatchResponseBatch.frame(first),
                    first.bytes(),
                    () -> {
                        dispatcher.addSentEvents(first.encode().events());
                        reportSent(first, first.encode().events(), first.bytes());
                        queue.release(List.of(queue.remove()));
                    });
        }
        return true;
    }

    private long queuedBytes() {
        return queue.bytes() + (long) WatchResponseBatch.PREFIX_BYTES * queue.size();
    }

    /** Returns how much the next gRPC write may take, which is little while memory is short. */
    private int reserveWrite(long wantedBytes) {
        int bytes = (int) Math.min(wantedBytes, BATCH_BYTES);
        if (bytes > SHORT_BYTES
                && dispatcher.sendBufferBytes().get() < sendBufferBytesMax
                && lastWrite.tryReserve(bytes)) {
            written = true;
            bufferBytes = bytes;
            dispatcher.sendBufferBytes().addAndGet(bytes);
            return bytes;
        }
        bytes = Math.min(bytes, SHORT_BYTES);
        written = bytes > UNCOUNTED_BYTES && lastWrite.tryReserve(bytes);
        return written ? bytes : UNCOUNTED_BYTES;
    }

    /** A JSON response is never sliced, because some clients decode every chunk by itself. */
    private boolean sendJson(Entry first) {
        int bytes = SHORT_BYTES;
        if (first.bytes() > SHORT_BYTES) {
            bytes = first.bytes();
            if (!lastWrite.reserveOrWait(JSON_COPIES * (long) bytes)) {
                return false;
            }
        } else if (queuedBytes() > SHORT_BYTES
                && lastWrite.tryReserve(JSON_COPIES * (long) BATCH_BYTES)) {
            bytes = BATCH_BYTES;
        }
        written = true;
        sendBatch(bytes);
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
                reportSent(entry, entry.encode().events(), entry.bytes());
                bytes += WatchResponseBatch.PREFIX_BYTES + entry.bytes();
            }
            out.onNext(WatchResponseBatch.of(next));
            dispatcher.addSentEvents(WatchSendQueue.countEvents(next));
        } finally {
            queue.release(next);
        }
    }

    private void reportSent(Entry entry, int events, int bytes) {
        WatchSubscription to = entry.to();
        if (to != null) {
            owner.onEventsSent(to, events, bytes);
        }
    }

    private void slice(ByteString bytes, int messageBytes, Runnable then) {
        unsliced = bytes;
        slicedMessageBytes = messageBytes;
        afterSlices = then;
    }

    /** The transport copies a slice at once, so it does not keep the whole response. */
    private void sendSlice() {
        int size = Math.min(unsliced.size(), reserveWrite(unsliced.size()));
        ByteString data = unsliced.substring(0, size);
        unsliced = unsliced.substring(size);
        int completed = unsliced.isEmpty() ? slicedMessageBytes : 0;
        if (unsliced.isEmpty()) {
            Runnable then = afterSlices;
            afterSlices = () -> {};
            then.run();
        }
        out.onNext(new MessageSlice(data, completed > 0 ? 1 : 0, completed));
    }

    private boolean sendLarge(Entry entry, LargeWatchResponse response) {
        WatchSubscription to = entry.to();
        if (to != null && to.isCancelled()) {
            finishLarge();
            return true;
        }
        if (transfer == null) {
            transfer = new LargeResponseTransfer(response, call, cursors, pieces, this::drain);
        }
        switch (transfer.next()) {
            case LargeResponseTransfer.Wait() -> {
                return false;
            }
            case LargeResponseTransfer.Send(StreamedMessage message, int events) -> {
                dispatcher.addSentEvents(events);
                reportSent(entry, events, message.bytes());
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
            message.sendTo(out);
            return;
        }
        PieceWriter.Sink sink =
                (piece, _, last) -> {
                    CompletableFuture<Boolean> taken = new CompletableFuture<>();
                    // A piece may wait long for its slices, so it leaves the direct buffer.
                    ByteString bytes;
                    try {
                        bytes = ByteString.copyFrom(piece.nioBuffer());
                    } finally {
                        piece.release();
                    }
                    if (!closed) {
                        slice(bytes, last ? message.bytes() : 0, () -> taken.complete(true));
                        drain();
                    }
                    return taken;
                };
        CompletableFuture<?> _ =
                PieceWriter.writeGrpc(message, ByteBufAllocator.DEFAULT, call.eventLoop(), sink)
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

    /** Drops all unsent responses and releases their pins. */
    void close() {
        closed = true;
        slice(ByteString.EMPTY, 0, () -> {});
        writing = null;
        closeTransfer();
        queue.clear();
        if (!written) {
            lastWrite.clear();
        }
    }

    /** Releases the memory of the last writes, which the transport has sent or dropped. */
    void releaseTransport() {
        if (written) {
            written = false;
            lastWrite.clear();
        }
        if (bufferBytes > 0) {
            dispatcher.sendBufferBytes().addAndGet(-bufferBytes);
            bufferBytes = 0;
        }
    }
}
