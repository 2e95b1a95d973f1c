package io.jangada.server.etcd.watch;

import io.grpc.Status;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.streaming.StreamedMessage;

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

    enum Wait implements Step {
        /** The transfer calls back when the disk has answered. */
        FOR_DISK,
        /** Ask again in a moment. */
        FOR_MEMORY
    }

    /** Send this message, and ask for the next step when the socket has taken all of it. */
    record Send(StreamedMessage message, int events) implements Step {}

    /** Cancel the watcher, because the next message can never be sent. */
    record Cancel(String reason) implements Step {}

    /** End the stream. */
    record Fail(Status status) implements Step {}

    record Done() implements Step {}

    private final LargeWatchResponse response;
    private final CallContext call;
    private final WatchMemory memory;
    private final Runnable onMeasured;

    private long cursorBytes;
    private long messageBytes;
    private boolean measuring;
    private boolean sentLast;
    private LargeWatchResponse.@Nullable Part measured;
    private @Nullable StreamedMessage message;
    private volatile @Nullable Status failure;

    /**
     * @param onMeasured runs on the event loop after {@link Wait#FOR_DISK}, and after a failure
     */
    LargeResponseTransfer(
            LargeWatchResponse response,
            CallContext call,
            WatchMemory memory,
            Runnable onMeasured) {
        this.response = response;
        this.call = call;
        this.memory = memory;
        this.onMeasured = onMeasured;
    }

    Step next() {
        releaseMessage();
        WatchMemoryLimit transfers = memory.transfers();
        Status failed = failure;
        if (failed != null) {
            return new Fail(failed);
        } else if (sentLast) {
            return new Done();
        } else if (measured != null) {
            return send(measured);
        }
        if (cursorBytes == 0) {
            // Cursors take half of the share at most, so that one message can always follow.
            if (!transfers.tryReserve(CURSOR_BYTES, transfers.bytesMax() / 2)) {
                return Wait.FOR_MEMORY;
            }
            cursorBytes = CURSOR_BYTES;
        }
        if (!measuring) {
            measuring = true;
            call.blockingExecutor().execute(this::measure);
        }
        return Wait.FOR_DISK;
    }

    /** Runs on the blocking executor, in steps between which other calls get their turn. */
    private void measure() {
        try {
            LargeWatchResponse.Part part = response.measureStep();
            if (part == null) {
                call.blockingExecutor().execute(this::measure);
                return;
            }
            call.eventLoop()
                    .execute(() -> {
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
        call.eventLoop().execute(onMeasured);
        return status;
    }

    private Step send(LargeWatchResponse.Part part) {
        if (part.layout().bytes() > StreamedMessage.BYTES_MAX) {
            return new Cancel(
                    "etcdserver: the events up to revision %d exceed the 2 GiB of one message; watch with the option fragment or without prev_kv, or read the keys again and watch from the current revision"
                            .formatted(response.revision()));
        }
        long bytes = StreamedMessage.workingBytes(part.layout(), call.isJson());
        if (bytes > memory.transferBytesMax()) {
            return new Cancel(
                    "etcdserver: sending an event of revision %d takes %d bytes, which exceeds this member's limit of %d; watch without prev_kv, or %s"
                            .formatted(
                                    response.revision(),
                                    bytes,
                                    memory.transferBytesMax(),
                                    memory.advice()));
        }
        if (!memory.tryReserveTransfer(bytes)) {
            return Wait.FOR_MEMORY;
        }
        messageBytes = bytes;
        measured = null;
        sentLast = part.last();
        // The pin is released as soon as the last event is loaded.
        Runnable release = part.last() ? response::close : () -> {};
        message = new StreamedMessage(part.layout(), call.blockingExecutor(), this::fail, release);
        return new Send(message, part.events());
    }

    private void releaseMessage() {
        memory.transfers().release(messageBytes);
        messageBytes = 0;
        if (message != null) {
            message.close();
            message = null;
        }
    }

    @Override
    public void close() {
        response.close();
        releaseMessage();
        memory.transfers().release(cursorBytes);
        cursorBytes = 0;
    }
}
