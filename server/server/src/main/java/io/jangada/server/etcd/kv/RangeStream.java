package io.jangada.server.etcd.kv;

import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RangeStreamResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Page;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseReservation;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ResultMemory;

import java.util.List;

/**
 * Streams a range in chunks, all at one revision. A chunk is read only when the client can take it,
 * so a large range needs no more memory than a small one. Nothing is pinned between chunks: if the
 * revision is compacted meanwhile, the call fails, as in etcd.
 *
 * <p>Everything runs on the call's event loop, except reading the store.
 */
final class RangeStream {
    /**
     * The size of a chunk, counting keys, values and 256 bytes per key. A single value may exceed
     * it. It is small, because a paused stream holds one chunk.
     */
    static final long CHUNK_BYTES = 64 << 10;

    private final RequestExecutor executor;
    private final Range range;
    private final ResponseStream<RangeStreamResponse> out;
    private final CallContext call = CallContext.current();

    private final ResponseReservation reservation;
    private final RangeStreamQuota quota;
    private final RangeStreamQuota.Share share;

    private KeyRange remainingSpan;
    private long remainingLimit;
    private long count;

    /** The revision that is read. {@link #headerRevision} is the store's revision at the start. */
    private long revision;

    private long headerRevision;
    private boolean reading;
    private boolean ended;

    /** A chunk that was read, and the step that advances the stream once it is sent. */
    private record Chunk(RangeResponse rest, List<KeyValue> pairs, Runnable advance) {}

    /**
     * @param range a range in key order, without filters
     */
    RangeStream(
            RequestExecutor executor,
            RangeStreamQuota quota,
            Range range,
            ResponseStream<RangeStreamResponse> out) {
        this.executor = executor;
        this.range = range;
        this.out = out;
        this.reservation = new ResponseReservation(call, out, this::startRead);
        this.quota = quota;
        this.share = quota.newShare(() -> call.execute(this::startRead));
        this.remainingSpan = range.keyRange();
        this.remainingLimit = range.limit() > 0 ? range.limit() : Long.MAX_VALUE;
        this.revision = range.revision();
        call.whenEnded(share::close);
        out.setOnReadyHandler(() -> call.execute(this::readNextIfReady));
        out.setOnCancelHandler(() -> call.execute(() -> ended = true));
    }

    /** Starts the stream. The local store must already be recent enough for the request. */
    void start() {
        headerRevision = executor.replica().store().revision();
        if (revision > headerRevision) {
            fail(EtcdError.of(Refusal.FUTURE_REVISION));
            return;
        }
        revision = revision > 0 ? revision : headerRevision;
        readNextIfReady();
    }

    void fail(EtcdError error) {
        if (!ended) {
            ended = true;
            out.onError(error.exception());
        }
    }

    private void readNextIfReady() {
        if (headerRevision == 0 || reading || ended || !out.isReady()) {
            return;
        }
        reading = true;
        call.memory().response().clear();
        startRead();
    }

    private void startRead() {
        executor.readers().scan(call, out, this::read);
    }

    /** Reserves the chunk's memory on this thread, so that it is never held uncounted. */
    private void read() {
        Chunk chunk = readChunk();

        Result pairs = new Result.RangeResult(revision, chunk.pairs, false, 0);
        MessageLayout layout = ResultLayout.ofChunk(chunk.rest, chunk.pairs);
        long bytes = ResultMemory.heapBytes(pairs) + StreamedMessage.workingBytes(layout);
        if (!share.resizeOrWait(bytes)) {
            call.memory().response().clear();
        } else if (reservation.reserveOrReadAgain(bytes)) {
            call.execute(() -> send(chunk, layout, bytes));
        }
    }

    private Chunk readChunk() {
        Store store = executor.replica().store();
        // A permission may be revoked between two chunks.
        EtcdError.throwIfRefused(executor.guard().checkOperation(call.caller(), range, store));
        try (Pin pin = store.pin(revision)) {
            if (pin == null) {
                throw EtcdError.COMPACTED.exception();
            }
            if (range.countOnly()) {
                return last(List.of(), pin.range(range).count(), false);
            }
            Page page = pin.page(remainingSpan, remainingLimit, CHUNK_BYTES, range.keysOnly());
            Key next = page.next();
            long keysInChunk = page.kvs().size();
            if (next == null) {
                return last(page.kvs(), count + keysInChunk, false);
            }
            KeyRange after = new KeyRange(next, remainingSpan.end());
            if (keysInChunk == remainingLimit) {
                long others = pin.range(Range.of(after).withCountOnly()).count();
                return last(page.kvs(), count + keysInChunk + others, true);
            }
            return new Chunk(
                    RangeResponse.getDefaultInstance(),
                    page.kvs(),
                    () -> {
                        remainingSpan = after;
                        remainingLimit -= keysInChunk;
                        count += keysInChunk;
                    });
        }
    }

    private Chunk last(List<KeyValue> pairs, long total, boolean more) {
        RangeResponse rest =
                RangeResponse.newBuilder()
                        .setHeader(executor.header(headerRevision))
                        .setCount(total)
                        .setMore(more)
                        .build();
        return new Chunk(
                rest,
                pairs,
                () -> {
                    ended = true;
                    out.onCompleted();
                });
    }

    /** The call reports that it is ready long before the client has read a streamed message. */
    private void send(Chunk chunk, MessageLayout layout, long heldBytes) {
        if (ended) {
            return;
        }
        call.memory().setYieldsToOthers(!quota.covers(heldBytes));
        long unsentBytes =
                CallMemory.RESPONSE_COPIES * Math.min(layout.bytes(), StreamedMessage.PIECE_BYTES);
        StreamedMessage message =
                new StreamedMessage(
                        layout,
                        executor.readers().executor(),
                        StoreReaders::statusOf,
                        () -> call.execute(() -> onChunkEncoded(unsentBytes)));
        message.sendTo(out);
        chunk.advance.run();
    }

    /** From now on, the stream holds only the last piece. */
    private void onChunkEncoded(long unsentBytes) {
        call.memory().response().forceResize(unsentBytes);
        share.resizeOrWait(unsentBytes);
        reading = false;
        readNextIfReady();
    }
}
