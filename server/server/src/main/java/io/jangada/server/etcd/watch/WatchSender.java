package io.jangada.server.etcd.watch;

import static io.jangada.frontend.encoding.MessageEncoder.GRPC_PREFIX_BYTES;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.watch.LargeWatchResponse.Part;
import io.jangada.server.etcd.watch.WatchSendQueue.Entry;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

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

    /** What the two cursors of a large response read ahead. */
    private static final long CURSOR_BYTES = 256 << 10;

    /** The stream whose responses are sent. */
    interface Owner {
        /** A response with a watcher's events goes to the connection. */
        void onEventsSent(WatchSubscription watcher, int events, int bytes);

        /** The queue may have room for paused watchers. */
        void onDrained();

        /** Cancels a watcher, with a response that passes the queued ones. */
        void onUnsendable(WatchSubscription watcher, long revision, String reason);

        /** Ends the stream, and with it this sender. */
        void fail(Status status);
    }

    private final WatchSendQueue queue;
    private final ResponseStream<Object> out;
    private final CallContext call;
    private final Owner owner;

    /** The bytes that the long writes of all streams may still take. */
    private final Semaphore longWrites;

    /**
     * Covers a gRPC write, or the cursors of a large response. Pieces and JSON are the call's
     * response, because a stream that holds events may wait only for a later kind.
     */
    private final Reservation buffers;

    /** The reservation that covers the last write, and what that holds of {@link #longWrites}. */
    private @Nullable Reservation lastWrite;

    private int longWriteBytes;

    /** How much of the first entry's frame is sent, if that is longer than a write. */
    private int frameOffset;

    /** The next message of the first entry, if that is a large response. */
    private @Nullable Part measured;

    /** Whether the first entry waits for memory or for the disk. */
    private boolean waiting;

    private boolean closed;

    WatchSender(
            WatchSendQueue queue,
            Semaphore longWrites,
            ResponseStream<Object> out,
            CallContext call,
            Owner owner) {
        this.queue = queue;
        this.longWrites = longWrites;
        this.out = out;
        this.call = call;
        this.owner = owner;
        this.buffers = call.memory().newReservation(MemoryKind.EVENTS);
        call.memory().setSharedHoldings(queue);
    }

    /** Writes as much as the connection takes. */
    void drain() {
        try {
            while (!closed && !waiting && out.isReady() && sendNext()) {}
        } catch (RuntimeException | Error fault) {
            // Probably out of memory. Responses may be lost, so the client must watch again.
            owner.fail(EtcdError.STOPPED.status());
            throw fault;
        }
        if (!closed) {
            owner.onDrained();
        }
    }

    private void resume() {
        waiting = false;
        drain();
    }

    /** Makes one step while the connection is ready. Returns false if there is none to make. */
    private boolean sendNext() {
        // A stream is not ready before the connection has sent every write that is counted.
        releaseLastWrite();
        Entry first = queue.peek();
        if (first == null) {
            return false;
        } else if (first.large() != null) {
            advanceLarge(requireNonNull(first.to()), first.large());
        } else if (call.isJson()) {
            sendJson(first);
        } else {
            sendFrames(reserveWrite());
        }
        return true;
    }

    /** Returns how much the next gRPC write may take, which is little while memory is short. */
    private int reserveWrite() {
        long queued = queue.bytes() + (long) GRPC_PREFIX_BYTES * queue.size() - frameOffset;
        int bytes = (int) Math.min(queued, BATCH_BYTES);
        if (bytes > SHORT_BYTES && longWrites.tryAcquire(bytes)) {
            if (tryCoverWrite(buffers, bytes)) {
                longWriteBytes = bytes;
                return bytes;
            }
            longWrites.release(bytes);
        }
        bytes = Math.min(bytes, SHORT_BYTES);
        return bytes > UNCOUNTED_BYTES && tryCoverWrite(buffers, bytes) ? bytes : UNCOUNTED_BYTES;
    }

    private boolean tryCoverWrite(Reservation reservation, long bytes) {
        lastWrite = reservation;
        return reservation.tryResize(bytes);
    }

    /** Only a response that is longer than a whole write is cut. The transport copies at once. */
    private void sendFrames(int bytesMax) {
        List<ByteString> parts = new ArrayList<>();
        List<Entry> sent = new ArrayList<>();
        int room = bytesMax;
        int messageBytes = 0;
        try {
            for (Entry next = queue.peek();
                    next != null && next.large() == null;
                    next = queue.peek()) {
                int rest = GRPC_PREFIX_BYTES + next.bytes() - frameOffset;
                if (rest > room && !parts.isEmpty()) {
                    break;
                }
                int size = Math.min(rest, room);
                parts.add(
                        next.response()
                                .frame(next.id())
                                .substring(frameOffset, frameOffset + size));
                room -= size;
                frameOffset = size < rest ? frameOffset + size : 0;
                if (frameOffset == 0) {
                    messageBytes += next.bytes();
                    sent.add(removeSent());
                }
            }
            out.onNext(new MessageBatch(parts, bytesMax - room, sent.size(), messageBytes));
        } finally {
            queue.release(sent);
        }
    }

    /** A JSON response is never cut, because some clients decode every chunk by itself. */
    private void sendJson(Entry first) {
        int room = SHORT_BYTES;
        if (first.bytes() > SHORT_BYTES) {
            room = first.bytes();
            if (!coverWriteOrWait(JSON_COPIES * (long) room)) {
                return;
            }
        } else if (queue.bytes() + (long) GRPC_PREFIX_BYTES * queue.size() > SHORT_BYTES
                && tryCoverWrite(call.memory().response(), JSON_COPIES * (long) BATCH_BYTES)) {
            room = BATCH_BYTES;
        }
        for (Entry next = first;
                next != null && next.large() == null && next.bytes() <= room;
                next = queue.peek()) {
            room -= GRPC_PREFIX_BYTES + next.bytes();
            queue.release(List.of(removeSent()));
            out.onNext(next.response().decode(next.id()));
        }
    }

    private Entry removeSent() {
        Entry first = queue.remove();
        if (first.to() != null) {
            owner.onEventsSent(first.to(), first.response().events(), first.bytes());
        }
        return first;
    }

    private boolean coverWriteOrWait(long bytes) {
        Reservation response = call.memory().response();
        lastWrite = reserveOrWait(response, bytes) ? response : null;
        return !waiting;
    }

    /** No deadline ends the wait, since that would end all watchers of the stream. */
    private boolean reserveOrWait(Reservation reservation, long bytes) {
        waiting = !reservation.resizeOrWait(bytes, () -> call.execute(this::resume));
        return !waiting;
    }

    /** Measures each message in steps, between which other calls get their turn, and streams it. */
    private void advanceLarge(WatchSubscription to, LargeWatchResponse response) {
        if (to.cancelled || (measured == null && response.isMeasured())) {
            removeLarge();
        } else if (measured != null) {
            sendOrCancel(to, response, measured);
        } else if (reserveOrWait(buffers, CURSOR_BYTES)) {
            waiting = true;
            StoreReaders.<@Nullable Part>readThen(
                    call,
                    call.blockingExecutor(),
                    response::measureStep,
                    part -> {
                        measured = part;
                        resume();
                    },
                    status -> fail(to, status));
        }
    }

    private void removeLarge() {
        measured = null;
        buffers.clear();
        call.memory().response().clear();
        queue.release(List.of(queue.remove()));
    }

    private void sendOrCancel(WatchSubscription to, LargeWatchResponse response, Part part) {
        String obstacle = response.obstacle(part, call.memory().client().account());
        if (obstacle != null) {
            to.cancelled = true;
            removeLarge();
            owner.onUnsendable(to, response.revision(), obstacle);
        } else if (coverWriteOrWait(StreamedMessage.workingBytes(part.layout()))) {
            measured = null;
            Function<Throwable, Status> onFault =
                    fault -> {
                        Status status = StoreReaders.statusOf(fault);
                        call.execute(() -> fail(to, status));
                        return status;
                    };
            // The pin is released as soon as the last event is loaded.
            Runnable release = response.isMeasured() ? response::close : () -> {};
            var message =
                    new StreamedMessage(part.layout(), call.blockingExecutor(), onFault, release);
            owner.onEventsSent(to, part.events(), message.bytes());
            out.onNext(message);
        }
    }

    private void fail(WatchSubscription to, Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            to.noteUnreadable();
        }
        owner.fail(status);
    }

    /** Drops all unsent responses and releases their pins. */
    void close() {
        closed = true;
        queue.clear();
        if (!buffers.equals(lastWrite)) {
            buffers.clear();
        }
        if (waiting) {
            call.memory().response().clear();
        }
    }

    /** Releases the memory of the last write, which the transport has sent or dropped. */
    void releaseLastWrite() {
        if (lastWrite != null) {
            lastWrite.clear();
            lastWrite = null;
            longWrites.release(longWriteBytes);
            longWriteBytes = 0;
        }
    }
}
