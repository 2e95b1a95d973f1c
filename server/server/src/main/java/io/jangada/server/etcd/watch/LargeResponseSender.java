package io.jangada.server.etcd.watch;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.watch.LargeWatchResponse.Part;

import org.jspecify.annotations.Nullable;

/**
 * Sends the {@link LargeWatchResponse}s of one stream, one at a time: it reserves memory, measures
 * a message on the blocking executor, and streams it. Owned by the call's event loop.
 */
final class LargeResponseSender {
    /** What the two cursors read ahead. */
    private static final long CURSOR_BYTES = 256 << 10;

    private final CallContext call;
    private final StreamObserver<?> out;
    private final WatchSender.Owner owner;
    private final Runnable resume;
    private final AwaitedReservation cursors;
    private final AwaitedReservation pieces;

    private boolean measuring;
    private @Nullable Part measured;
    private @Nullable StreamedMessage message;
    private boolean sentLast;

    /**
     * @param resume runs when the disk has answered, or memory was granted
     */
    LargeResponseSender(
            CallContext call, StreamObserver<?> out, WatchSender.Owner owner, Runnable resume) {
        this.call = call;
        this.out = out;
        this.owner = owner;
        this.resume = resume;
        this.cursors = new AwaitedReservation(call, MemoryKind.EVENTS, resume);
        // A stream that holds events may wait only for a later kind.
        this.pieces = new AwaitedReservation(call, MemoryKind.RESPONSES, resume);
    }

    /**
     * Takes the next step, and returns whether the response is done with. Call it whenever the
     * socket has taken all earlier messages.
     */
    boolean advance(WatchSubscription to, LargeWatchResponse response) {
        releaseMessage();
        Part part = measured;
        if (measuring) {
            return false;
        } else if (sentLast || to.isCancelled()) {
            return true;
        } else if (part != null) {
            return sendOrCancel(to, response, part);
        } else if (cursors.reserveOrWait(CURSOR_BYTES)) {
            measure(to, response);
        }
        return false;
    }

    /** Measures in steps, between which other calls get their turn. */
    private void measure(WatchSubscription to, LargeWatchResponse response) {
        measuring = true;
        StoreReaders.<@Nullable Part>readThen(
                call,
                call.blockingExecutor(),
                response::measureStep,
                part -> {
                    measuring = false;
                    measured = part;
                    resume.run();
                },
                status -> fail(to, status));
    }

    private void fail(WatchSubscription to, Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            to.noteUnreadable();
        }
        owner.abort(status);
    }

    /** Returns true if the message can never be sent. */
    private boolean sendOrCancel(WatchSubscription to, LargeWatchResponse response, Part part) {
        long bytes = StreamedMessage.workingBytes(part.layout());
        String obstacle = obstacle(part, bytes, response.revision());
        if (obstacle != null) {
            owner.onUnsendable(to, response.revision(), obstacle);
        } else if (pieces.reserveOrWait(bytes)) {
            send(to, response, part);
        }
        return obstacle != null;
    }

    private @Nullable String obstacle(Part part, long workingBytes, long revision) {
        MemoryAccount memory = call.memory().client().account();
        long bytesMax = memory.totalBytes() / 2;
        if (part.layout().bytes() > StreamedMessage.BYTES_MAX) {
            return "etcdserver: the events up to revision %d exceed the 2 GiB of one message; watch with the option fragment or without prev_kv, or read the keys again and watch from the current revision"
                    .formatted(revision);
        } else if (workingBytes > bytesMax) {
            memory.reportShortage(MemoryKind.RESPONSES);
            return "etcdserver: sending an event of revision %d takes %d bytes, which exceeds this member's limit of %d; watch without prev_kv, or %s"
                    .formatted(revision, workingBytes, bytesMax, memory.advice());
        }
        return null;
    }

    private void send(WatchSubscription to, LargeWatchResponse response, Part part) {
        measured = null;
        sentLast = part.last();
        message =
                new StreamedMessage(
                        part.layout(),
                        call.blockingExecutor(),
                        fault -> {
                            Status status = StoreReaders.statusOf(fault);
                            call.execute(() -> fail(to, status));
                            return status;
                        },
                        // The pin is released as soon as the last event is loaded.
                        part.last() ? response::close : () -> {});
        owner.onEventsSent(to, part.events(), message.bytes());
        message.sendTo(out);
    }

    private void releaseMessage() {
        if (message != null) {
            message.close();
            message = null;
            pieces.clear();
        }
    }

    /** Releases what the current response holds, and makes way for the next. */
    void reset() {
        releaseMessage();
        pieces.clear();
        cursors.clear();
        measured = null;
        sentLast = false;
    }
}
