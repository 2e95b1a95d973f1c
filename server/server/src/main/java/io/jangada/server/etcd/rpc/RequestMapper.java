package io.jangada.server.etcd.rpc;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.ExternalValue;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.server.etcd.state.EtcdError;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Converts protobuf requests to the store's commands and operations. */
public final class RequestMapper {
    private RequestMapper() {}

    public static Put put(PutRequest request) {
        return new Put(
                key(request.getKey()),
                view(request.getValue()),
                request.getLease(),
                request.getPrevKv(),
                request.getIgnoreValue(),
                request.getIgnoreLease());
    }

    public static DeleteRange delete(DeleteRangeRequest request) {
        return new DeleteRange(
                keyRange(request.getKey(), request.getRangeEnd()), request.getPrevKv());
    }

    public static Range range(RangeRequest request) {
        Range.Sort sort = Range.Sort.of(request.getSortOrderValue(), request.getSortTargetValue());
        if (sort == null) {
            throw EtcdError.INVALID_SORT_OPTION.exception();
        }
        return new Range(
                keyRange(request.getKey(), request.getRangeEnd()),
                request.getRevision(),
                request.getLimit(),
                sort,
                filter(request),
                request.getKeysOnly(),
                request.getCountOnly());
    }

    private static Range.Filter filter(RangeRequest request) {
        long minMod = request.getMinModRevision();
        long maxMod = request.getMaxModRevision();
        long minCreate = request.getMinCreateRevision();
        long maxCreate = request.getMaxCreateRevision();
        return (minMod | maxMod | minCreate | maxCreate) == 0
                ? Range.Filter.NONE
                : new Range.Filter(minMod, maxMod, minCreate, maxCreate);
    }

    public static Txn txn(TxnRequest request) {
        List<Compare> compares = new ArrayList<>(request.getCompareCount());
        for (io.jangada.api.etcdserverpb.Compare compare : request.getCompareList()) {
            compares.add(compare(compare));
        }
        return new Txn(
                compares,
                operations(request.getSuccessList()),
                operations(request.getFailureList()));
    }

    /** Returns whether the transaction has at least one operation, and only serializable ranges. */
    public static boolean isSerializable(TxnRequest request) {
        boolean empty = request.getSuccessCount() + request.getFailureCount() == 0;
        return !empty
                && request.getSuccessList().stream().allMatch(RequestMapper::isSerializable)
                && request.getFailureList().stream().allMatch(RequestMapper::isSerializable);
    }

    private static boolean isSerializable(RequestOp operation) {
        return operation.hasRequestRange() && operation.getRequestRange().getSerializable();
    }

    private static List<Operation> operations(List<RequestOp> requests) {
        List<Operation> operations = new ArrayList<>(requests.size());
        for (RequestOp request : requests) {
            operations.add(
                    switch (request.getRequestCase()) {
                        case REQUEST_RANGE -> range(request.getRequestRange());
                        case REQUEST_PUT -> put(request.getRequestPut());
                        case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
                        case REQUEST_TXN -> txn(request.getRequestTxn());
                        case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
                    });
        }
        return operations;
    }

    private static Compare compare(io.jangada.api.etcdserverpb.Compare request) {
        KeyRange keyRange = keyRange(request.getKey(), request.getRangeEnd());
        Compare.Relation relation =
                switch (request.getResult()) {
                    case EQUAL -> Compare.Relation.EQUAL;
                    case GREATER -> Compare.Relation.GREATER;
                    case LESS -> Compare.Relation.LESS;
                    case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
                    case UNRECOGNIZED -> throw EtcdError.INVALID_COMPARE.exception();
                };
        // An operand that belongs to a different target counts as absent, and so as 0.
        return switch (request.getTarget()) {
            case VERSION ->
                    Compare.of(keyRange, Compare.Target.VERSION, relation, request.getVersion());
            case CREATE ->
                    Compare.of(
                            keyRange, Compare.Target.CREATE, relation, request.getCreateRevision());
            case MOD ->
                    Compare.of(keyRange, Compare.Target.MOD, relation, request.getModRevision());
            case VALUE -> Compare.of(keyRange, relation, value(request.getValue()));
            case LEASE -> Compare.of(keyRange, Compare.Target.LEASE, relation, request.getLease());
            case UNRECOGNIZED -> throw EtcdError.INVALID_COMPARE.exception();
        };
    }

    public static KeyRange keyRange(ByteString key, ByteString end) {
        return new KeyRange(key(key), key(end));
    }

    public static Key key(ByteString bytes) {
        return bytes.isEmpty() ? Key.EMPTY : Key.wrap(bytes.toByteArray());
    }

    /** A put's value is only copied into its log entry, so it needs no array of its own. */
    private static Value view(ByteString bytes) {
        return bytes.isEmpty() ? Value.EMPTY : Value.wrap(new ValueInRequest(bytes));
    }

    private record ValueInRequest(ByteString bytes) implements ExternalValue {
        @Override
        public int size() {
            return bytes.size();
        }

        @Override
        public byte[] read() {
            return bytes.toByteArray();
        }

        @Override
        public void writeTo(ByteBuffer target) {
            bytes.copyTo(target);
        }
    }

    private static Value value(ByteString bytes) {
        return bytes.isEmpty() ? Value.EMPTY : Value.wrap(bytes.toByteArray());
    }
}
