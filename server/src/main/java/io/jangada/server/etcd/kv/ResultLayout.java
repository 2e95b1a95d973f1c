package io.jangada.server.etcd.kv;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;

import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.ResponseOp;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.frontend.streaming.MessageLayout;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Result;
import io.jangada.kv.StoredPairs;
import io.jangada.server.etcd.rpc.ResponseMapper;

import java.util.List;

/**
 * Describes the response to a result without loading its values. The response is the one that
 * {@link ResponseMapper} builds.
 */
final class ResultLayout {
    /** Every field of a KeyValue has a number below 16. */
    private static final int TAG_BYTES = 1;

    /** The stored pairs that a response loads at once, unless one is larger. */
    static final int READ_AHEAD_BYTES = 64 << 10;

    private ResultLayout() {}

    /** Returns the layout of the response to a range, put, delete or transaction. */
    static MessageLayout of(ResponseHeader header, Result.Answer result) {
        return switch (result) {
            case Result.RangeResult range ->
                    range(
                            RangeResponse.newBuilder()
                                    .setHeader(header)
                                    .setMore(range.more())
                                    .setCount(range.count())
                                    .build(),
                            range.kvs());
            case Result.PutResult put ->
                    addPairs(
                            startingWith(PutResponse.newBuilder().setHeader(header)),
                            PutResponse.PREV_KV_FIELD_NUMBER,
                            put.prev() == null ? List.of() : List.of(put.prev()));
            case Result.DeleteResult delete ->
                    addPairs(
                            startingWith(
                                    DeleteRangeResponse.newBuilder()
                                            .setHeader(header)
                                            .setDeleted(delete.deleted())),
                            DeleteRangeResponse.PREV_KVS_FIELD_NUMBER,
                            delete.prevs());
            case Result.TxnResult txn ->
                    startingWith(
                                    TxnResponse.newBuilder()
                                            .setHeader(header)
                                            .setSucceeded(txn.succeeded()))
                            .addNested(
                                    TxnResponse.RESPONSES_FIELD_NUMBER,
                                    txn.results().stream().map(ResultLayout::operation).toList());
            case Result.CompactResult _, Result.Done _ ->
                    throw new IllegalArgumentException("no key-value response for " + result);
        };
    }

    /** Returns the layout of {@code rest}, which has no pairs, with {@code pairs} added. */
    static MessageLayout range(RangeResponse rest, List<KeyValue> pairs) {
        MessageLayout start = startingWith(rest.toBuilder().clearMore().clearCount());
        return addPairs(start, RangeResponse.KVS_FIELD_NUMBER, pairs)
                .addFields(rest.toBuilder().clearHeader().build());
    }

    private static MessageLayout addPairs(MessageLayout layout, int field, List<KeyValue> pairs) {
        if (!(pairs instanceof StoredPairs stored)) {
            return layout.addElements(field, new Pairs(pairs));
        }

        return layout.addMeasured(
                field,
                new ReadAheadPairs(stored),
                stored.encodedBytes(),
                stored.largestEncodedBytes());
    }

    private static MessageLayout startingWith(Message.Builder fields) {
        return new MessageLayout(fields.getDescriptorForType()).addFields(fields.build());
    }

    private static MessageLayout operation(Result.Answer result) {
        int field =
                switch (result) {
                    case Result.RangeResult _ -> ResponseOp.RESPONSE_RANGE_FIELD_NUMBER;
                    case Result.PutResult _ -> ResponseOp.RESPONSE_PUT_FIELD_NUMBER;
                    case Result.DeleteResult _ -> ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER;
                    case Result.TxnResult _ -> ResponseOp.RESPONSE_TXN_FIELD_NUMBER;
                    case Result.CompactResult _, Result.Done _ ->
                            throw new IllegalStateException(
                                    "a transaction cannot contain the result " + result);
                };
        return new MessageLayout(ResponseOp.getDescriptor())
                .addNested(field, List.of(of(ResponseMapper.operationHeader(result), result)));
    }

    private record Pairs(List<KeyValue> pairs) implements MessageLayout.Elements {
        @Override
        public int count() {
            return pairs.size();
        }

        @Override
        public int bytes(int index) {
            return pairBytes(pairs.get(index));
        }

        @Override
        public Message load(int index) {
            return ResponseMapper.keyValue(pairs.get(index));
        }
    }

    /**
     * Loads stored pairs in batches. A pair that is loaded again comes from its batch, because a
     * list that scans may have passed it.
     */
    static final class ReadAheadPairs implements MessageLayout.Elements {
        private final StoredPairs stored;
        private List<KeyValue> batch = List.of();
        private int start;

        ReadAheadPairs(StoredPairs stored) {
            this.stored = stored;
        }

        @Override
        public int count() {
            return stored.size();
        }

        @Override
        public int bytes(int index) {
            return pairBytes(pair(index));
        }

        @Override
        public Message load(int index) {
            KeyValue pair = pair(index);
            if (index == count() - 1 || pairBytes(pair) > READ_AHEAD_BYTES) {
                batch = List.of(); // The response's memory covers one batch of small pairs.
            }
            return ResponseMapper.keyValue(pair);
        }

        private KeyValue pair(int index) {
            if (index < start || index >= start + batch.size()) {
                batch = stored.read(index, READ_AHEAD_BYTES);
                start = index;
            }
            return batch.get(index - start);
        }
    }

    /** Returns the size of a pair in protobuf's encoding. */
    private static int pairBytes(KeyValue pair) {
        return bytesField(pair.key().size())
                + numberField(pair.createRevision())
                + numberField(pair.modRevision())
                + numberField(pair.version())
                + bytesField(pair.value().size())
                + numberField(pair.lease());
    }

    private static int bytesField(int size) {
        return size == 0 ? 0 : TAG_BYTES + CodedOutputStream.computeUInt32SizeNoTag(size) + size;
    }

    private static int numberField(long value) {
        return value == 0 ? 0 : TAG_BYTES + CodedOutputStream.computeInt64SizeNoTag(value);
    }
}
