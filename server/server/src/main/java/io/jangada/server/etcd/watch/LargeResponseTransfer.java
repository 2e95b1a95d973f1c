package io.jangada.server.etcd.watch;

import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.server.etcd.rpc.StoreReaders;

import org.jspecify.annotations.Nullable;

/**
 * Takes a {@link LargeWatchResponse} through its steps: it reserves memory, measures a message on
 * the blocking executor, and hands it out for sending. Owned by the call's event loop.
 */
final class LargeResponseTransfer implements AutoCloseable {
    /** What the two cursors read ahead. */
    private static final long CURSOR_BYTES = 256 << 10;

    /** What the sender has to do next. */
    sealed interface Step {}

    /** Ask again when the disk has answered, or memory was granted. */
    record Wait() implements Step {}

    /** Send this message, and ask for the next step when the socket has taken all of it. */
    record Send(StreamedMessage message, int events) implements Step {}

    /** Cancel the watcher, because the next message can never be sent. */
    record Cancel(String reason) implements Step {}

    /** End the stream. */
    record Fail(Status status) implements Step {}

    record Done() implements Step {}

    private final LargeWatchResponse response;
    private final CallContext call;
    private final AwaitedReservation cursors;
    private final AwaitedReservation pieces;
    private final Runnable onMeasured;

    private boolean measuring;
    private boolean sentLast;
    private LargeWatchResponse.@Nullable Part measured;
    private @Nullable StreamedMessage message;
    private volatile @Nullable Status failure;

    /**
     * @param pieces of a later kind than {@code cursors}, which are held while it waits
     * @param onMeasured runs on the event loop when the disk has answered, and after a failure
     */
    LargeResponseTransfer(
            LargeWatchResponse response,
            CallContext call,
            AwaitedReservation cursors,
            AwaitedReservation pieces,
            Runnable onMeasured) {
        this.response = response;
        this.call = call;
        this.cursors = cursors;
        this.pieces = pieces;
        this.onMeasured = onMeasured;
    }

    Step next() {
        releaseMessage();
        Status failed = failure;
        if (failed != null) {
            return new Fail(failed);
        } else if (sentLast) {
            return new Done();
        } else if (measured != null) {
            return send(measured);
        }
        if (!measuring && cursors.reserveOrWait(CURSOR_BYTES)) {
            measuring = true;
            call.blockingExecutor().execute(this::measure);
        }
        return new Wait();
    }

    /** Runs on the blocking executor, in steps between which other calls get their turn. */
    private void measure() {
        try {
            LargeWatchResponse.Part part = response.measureStep();
            if (part == null) {
                call.blockingExecutor().execute(this::measure);
                return;
            }
            call.execute(() -> {
                measuring = false;
                measured = part;
                onMeasured.run();
            });
        } catch (RuntimeException | OutOfMemoryError fault) {
            Status _ = fail(fault);
        }
    }

    private Status fail(Throwable fault) {
        Status status = response.isClosed() ? Status.CANCELLED : StoreReaders.statusOf(fault);
        failure = status;
        call.execute(onMeasured);
        return status;
    }

    private Step send(LargeWatchResponse.Part part) {
        if (part.layout().bytes() > StreamedMessage.BYTES_MAX) {
            return new Cancel(
                    "etcdserver: the events up to revision %d exceed the 2 GiB of one message; watch with the option fragment or without prev_kv, or read the keys again and watch from the current revision"
                            .formatted(response.revision()));
        }
        long bytes = StreamedMessage.workingBytes(part.layout());
        MemoryAccount memory = call.memory().client().account();
        long bytesMax = memory.totalBytes() / 2;
        if (bytes > bytesMax) {
            memory.reportShortage(MemoryKind.RESPONSES);
            return new Cancel(
                    "etcdserver: sending an event of revision %d takes %d bytes, which exceeds this member's limit of %d; watch without prev_kv, or %s"
                            .formatted(response.revision(), bytes, bytesMax, memory.advice()));
        }
        if (!pieces.reserveOrWait(bytes)) {
            return new Wait();
        }
        measured = null;
        sentLast = part.last();
        // The pin is released as soon as the last event is loaded.
        Runnable release = part.last() ? response::close : () -> {};
        message = new StreamedMessage(part.layout(), call.blockingExecutor(), this::fail, release);
        return new Send(message, part.events());
    }

    private void releaseMessage() {
        if (message != null) {
            message.close();
            message = null;
            pieces.clear();
        }
    }

    @Override
    public void close() {
        response.close();
        releaseMessage();
        pieces.clear();
        cursors.clear();
    }
}
