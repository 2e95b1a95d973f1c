package io.jangada.server.etcd.watch;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.watch.WatchSendQueue.Entry;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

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

    /** The stream whose responses are sent. */
    interface Owner {
        /** A response with a watcher's events goes to the connection. */
        void onEventsSent(WatchSubscription watcher, int events, int bytes);

        /** The queue may have room for paused watchers. */
        void onDrained();

        /** Cancels the watcher of the first entry, with a response right after that. */
        void onUnsendable(WatchSubscription watcher, long revision, String reason);

        /** Ends the stream, and with it this sender. */
        void abort(Status status);
    }

    private final WatchSendQueue queue;
    private final ResponseStream<MessageBatch> out;
    private final CallContext call;
    private final boolean json;
    private final Owner owner;

    /** The buffer or the JSON text of the last write. */
    private final AwaitedReservation lastWrite;

    /** Whether {@link #lastWrite} is in use, and not waiting or just granted. */
    private boolean written;

    private boolean closed;

    /** The rest of the first entry, if that is being sent in slices. */
    private ByteString unsliced = ByteString.EMPTY;

    /** Created for the first large response, which most streams never have. */
    private @Nullable LargeResponseSender large;

    WatchSender(
            WatchSendQueue queue, ResponseStream<MessageBatch> out, CallContext call, Owner owner) {
        this.queue = queue;
        this.out = out;
        this.call = call;
        this.json = call.isJson();
        this.owner = owner;
        this.lastWrite =
                new AwaitedReservation(
                        call, json ? MemoryKind.RESPONSES : MemoryKind.EVENTS, this::drain);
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
        Entry first = queue.peek();
        if (first == null) {
            return false;
        } else if (first.large() != null) {
            return sendLarge(requireNonNull(first.to()), first.large());
        } else if (json) {
            return sendJson(first);
        }
        sendGrpc(first);
        return true;
    }

    private void sendGrpc(Entry first) {
        int bytesMax = reserveWrite(unsliced.isEmpty() ? queuedBytes() : unsliced.size());
        if (unsliced.isEmpty() && first.bytes() <= bytesMax) {
            sendBatch(bytesMax);
        } else {
            sendSlice(first, bytesMax);
        }
    }

    private long queuedBytes() {
        return queue.bytes() + (long) WatchResponseBatch.PREFIX_BYTES * queue.size();
    }

    /** Returns how much the next gRPC write may take, which is little while memory is short. */
    private int reserveWrite(long wantedBytes) {
        int bytes = (int) Math.min(wantedBytes, BATCH_BYTES);
        written = bytes > SHORT_BYTES && lastWrite.tryReserveSpare(bytes);
        if (!written) {
            bytes = Math.min(bytes, SHORT_BYTES);
            written = bytes > UNCOUNTED_BYTES && lastWrite.tryReserve(bytes);
        }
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
                next.add(removeSent(entry));
                bytes += WatchResponseBatch.PREFIX_BYTES + entry.bytes();
            }
            out.onNext(WatchResponseBatch.of(next));
        } finally {
            queue.release(next);
        }
    }

    private Entry removeSent(Entry first) {
        WatchSubscription to = first.to();
        if (to != null) {
            owner.onEventsSent(to, first.encode().events(), first.bytes());
        }
        return queue.remove();
    }

    /** The transport copies a slice at once, so it does not keep the whole response. */
    private void sendSlice(Entry first, int bytesMax) {
        ByteString rest = unsliced.isEmpty() ? WatchResponseBatch.frame(first) : unsliced;
        int size = Math.min(rest.size(), bytesMax);
        unsliced = rest.substring(size);
        boolean last = unsliced.isEmpty();
        if (last) {
            queue.release(List.of(removeSent(first)));
        }
        out.onNext(
                new MessageSlice(rest.substring(0, size), last ? 1 : 0, last ? first.bytes() : 0));
    }

    private boolean sendLarge(WatchSubscription to, LargeWatchResponse response) {
        if (large == null) {
            large = new LargeResponseSender(call, out, owner, this::drain);
        }
        boolean done = large.advance(to, response);
        if (done) {
            large.reset();
            queue.release(List.of(queue.remove()));
        }
        return done;
    }

    /** Drops all unsent responses and releases their pins. */
    void close() {
        closed = true;
        unsliced = ByteString.EMPTY;
        if (large != null) {
            large.reset();
        }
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
    }
}
