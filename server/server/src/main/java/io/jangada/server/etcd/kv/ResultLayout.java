package io.jangada.server.etcd.kv;

import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RangeStreamResponse;
import io.jangada.api.etcdserverpb.ResponseOp;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.FieldWriter;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Result;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.internal.disk.ValueScan;
import io.jangada.server.etcd.rpc.HeaderField;
import io.jangada.server.etcd.rpc.PairField;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Describes the response to a result without loading its values. */
public final class ResultLayout {
    /** What a response holds of its stored pairs at once, unless one is larger. */
    static final int READ_AHEAD_BYTES = 64 << 10;

    private static final Field KVS =
            new Field(RangeResponse.getDescriptor(), RangeResponse.KVS_FIELD_NUMBER);
    private static final Field MORE =
            new Field(RangeResponse.getDescriptor(), RangeResponse.MORE_FIELD_NUMBER);
    private static final Field COUNT =
            new Field(RangeResponse.getDescriptor(), RangeResponse.COUNT_FIELD_NUMBER);
    private static final Field CHUNK =
            new Field(
                    RangeStreamResponse.getDescriptor(),
                    RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER);
    private static final Field PREV_KV =
            new Field(PutResponse.getDescriptor(), PutResponse.PREV_KV_FIELD_NUMBER);
    private static final Field DELETED =
            new Field(
                    DeleteRangeResponse.getDescriptor(), DeleteRangeResponse.DELETED_FIELD_NUMBER);
    private static final Field PREV_KVS =
            new Field(
                    DeleteRangeResponse.getDescriptor(), DeleteRangeResponse.PREV_KVS_FIELD_NUMBER);
    private static final Field SUCCEEDED =
            new Field(TxnResponse.getDescriptor(), TxnResponse.SUCCEEDED_FIELD_NUMBER);
    private static final Field RESPONSES =
            new Field(TxnResponse.getDescriptor(), TxnResponse.RESPONSES_FIELD_NUMBER);
    private static final Field RANGE =
            new Field(ResponseOp.getDescriptor(), ResponseOp.RESPONSE_RANGE_FIELD_NUMBER);
    private static final Field PUT =
            new Field(ResponseOp.getDescriptor(), ResponseOp.RESPONSE_PUT_FIELD_NUMBER);
    private static final Field DELETE =
            new Field(ResponseOp.getDescriptor(), ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER);
    private static final Field TXN =
            new Field(ResponseOp.getDescriptor(), ResponseOp.RESPONSE_TXN_FIELD_NUMBER);

    private final MessageLayout layout = new MessageLayout();

    private ResultLayout() {}

    /** Returns the layout of the response to a range, put, delete or transaction. */
    public static MessageLayout of(HeaderField header, Result.Answer result) {
        ResultLayout response = new ResultLayout();
        response.addResult(header, result);
        return response.layout;
    }

    /** Returns the response to a range that has exactly this pair, whose value is loaded. */
    static MessagePart ofOnlyPair(HeaderField header, KeyValue pair) {
        return new OnlyPair(header, new PairField(KVS, pair));
    }

    private record OnlyPair(HeaderField header, PairField pair) implements MessagePart {
        @Override
        public long bytes() {
            return header.bytes() + pair.bytes() + COUNT.sizeOfNumber(1);
        }

        @Override
        public void writeTo(FieldWriter out) {
            header.writeTo(out);
            pair.writeTo(out);
            out.writeNumber(COUNT, 1);
        }
    }

    /** Returns the layout of a stream's chunk. Only the last one has a header. */
    static MessageLayout ofChunk(@Nullable HeaderField header, Result.RangeResult chunk) {
        ResultLayout response = new ResultLayout();
        return response.layout.addMessage(CHUNK, () -> response.addResult(header, chunk));
    }

    private void addResult(@Nullable HeaderField header, Result.Answer result) {
        if (header != null) {
            layout.add(header);
        }
        switch (result) {
            case Result.RangeResult range -> {
                addPairs(KVS, range.kvs());
                layout.addNumber(MORE, range.more() ? 1 : 0).addNumber(COUNT, range.count());
            }
            case Result.PutResult put -> {
                if (put.prev() != null) {
                    addPairs(PREV_KV, List.of(put.prev()));
                }
            }
            case Result.DeleteResult delete -> {
                layout.addNumber(DELETED, delete.deleted());
                addPairs(PREV_KVS, delete.prevs());
            }
            case Result.TxnResult txn -> {
                layout.addNumber(SUCCEEDED, txn.succeeded() ? 1 : 0);
                for (Result.Answer inner : txn.results()) {
                    layout.addMessage(RESPONSES, () -> addOperation(inner));
                }
            }
            case Result.CompactResult _, Result.Done _ ->
                    throw new IllegalArgumentException("no key-value response for " + result);
        }
    }

    private void addPairs(Field field, List<KeyValue> pairs) {
        if (pairs instanceof StoredPairs stored) {
            layout.addMeasured(
                    stored.size(),
                    new ReadAheadPairs(field, stored),
                    stored.encodedBytes(),
                    stored.largestEncodedBytes());
        } else {
            layout.addElements(pairs.size(), i -> new PairField(field, pairs.get(i)));
        }
    }

    /**
     * Inside a transaction, a header carries only the revision. The header of a nested transaction
     * is empty.
     */
    private void addOperation(Result.Answer result) {
        Field field =
                switch (result) {
                    case Result.RangeResult _ -> RANGE;
                    case Result.PutResult _ -> PUT;
                    case Result.DeleteResult _ -> DELETE;
                    case Result.TxnResult _ -> TXN;
                    case Result.CompactResult _, Result.Done _ ->
                            throw new IllegalStateException(
                                    "a transaction cannot contain the result " + result);
                };
        long revision = result instanceof Result.TxnResult ? 0 : result.revision();
        HeaderField header = new HeaderField(0, 0, revision, 0);
        layout.addMessage(field, () -> addResult(header, result));
    }

    /**
     * Loads the keys of stored pairs in batches, and each value into the same array. A pair that is
     * loaded again comes from its batch, because a list that scans may have passed it.
     */
    static final class ReadAheadPairs implements MessageLayout.ElementLoader {
        private final Field field;
        private final StoredPairs stored;
        private @Nullable ValueScan batch;
        private byte[] scratch = {};
        private int start;

        ReadAheadPairs(Field field, StoredPairs stored) {
            this.field = field;
            this.stored = stored;
        }

        @Override
        public MessagePart load(int index) {
            if (batch == null || index < start || index >= start + batch.size()) {
                dropBatch();
                batch = stored.read(index, READ_AHEAD_BYTES - ValueScan.SCRATCH_BYTES);
                int largest = Math.min(stored.largestEncodedBytes(), ValueScan.SCRATCH_BYTES);
                scratch = new byte[batch.size() == 1 ? 0 : largest];
                start = index;
            }
            int at = index - start;
            var pair =
                    new PairField(
                            field, batch.version(at), batch.read(at, scratch), batch.valueSize(at));
            if (index == stored.size() - 1 || pair.bytes() > READ_AHEAD_BYTES) {
                dropBatch(); // The response's memory covers one batch of small pairs.
            }
            return pair;
        }

        private void dropBatch() {
            pause();
            batch = null;
            scratch = new byte[0];
        }

        @Override
        public void pause() {
            if (batch != null) {
                batch.close();
            }
        }
    }
}
