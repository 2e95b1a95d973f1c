package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.Compare.CompareResult;
import io.jangada.api.etcdserverpb.Compare.CompareTarget;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeRequest.SortOrder;
import io.jangada.api.etcdserverpb.RangeRequest.SortTarget;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.ResponseOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;

import java.util.Optional;

/**
 * Converts the protobuf messages that have keys. It adds the prefix of {@link Client#namespace} to
 * the keys of requests, and strips it from the keys of responses.
 */
record KvProtoMapper(ByteString prefix) {
    static final KvProtoMapper NO_PREFIX = new KvProtoMapper(ByteString.EMPTY);

    KvProtoMapper nested(ByteString suffix) {
        return new KvProtoMapper(prefix.concat(suffix));
    }

    /** An empty key stays empty, so that the server still rejects it. */
    private ByteString addPrefix(ByteString key) {
        return key.isEmpty() ? key : prefix.concat(key);
    }

    private ByteString prefixedEnd(Range range) {
        return range.isOpenEnded() ? Range.prefix(prefix).end() : addPrefix(range.end());
    }

    /** Prefixes the name of a lock or an election, which may be empty. */
    ByteString prefixedName(String name) {
        return prefix.concat(ByteString.copyFromUtf8(name));
    }

    /** Returns a key outside the namespace unchanged. */
    ByteString stripPrefix(ByteString key) {
        return key.startsWith(prefix) ? key.substring(prefix.size()) : key;
    }

    PutRequest toProto(Operation.Put put) {
        return PutRequest.newBuilder()
                .setKey(addPrefix(put.key()))
                .setValue(put.value())
                .setLease(put.lease())
                .setPrevKv(put.previous())
                .setIgnoreValue(put.keepValue())
                .setIgnoreLease(put.keepLease())
                .build();
    }

    RangeRequest toProto(Operation.Get get) {
        return RangeRequest.newBuilder()
                .setKey(addPrefix(get.range().key()))
                .setRangeEnd(prefixedEnd(get.range()))
                .setLimit(get.limit())
                .setRevision(get.revision())
                .setSortOrder(toProto(get.order()))
                .setSortTarget(toProto(get.sort()))
                .setSerializable(get.serializable())
                .setKeysOnly(get.keysOnly())
                .setCountOnly(get.countOnly())
                .setMinCreateRevision(get.bounds().minCreated())
                .setMaxCreateRevision(get.bounds().maxCreated())
                .setMinModRevision(get.bounds().minModified())
                .setMaxModRevision(get.bounds().maxModified())
                .build();
    }

    DeleteRangeRequest toProto(Operation.Delete delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(addPrefix(delete.range().key()))
                .setRangeEnd(prefixedEnd(delete.range()))
                .setPrevKv(delete.previous())
                .build();
    }

    TxnRequest toProto(Operation.Txn txn) {
        return TxnRequest.newBuilder()
                .addAllCompare(txn.compares().stream().map(this::toProto).toList())
                .addAllSuccess(txn.success().stream().map(this::toRequestOp).toList())
                .addAllFailure(txn.failure().stream().map(this::toRequestOp).toList())
                .build();
    }

    private RequestOp toRequestOp(Operation operation) {
        RequestOp.Builder builder = RequestOp.newBuilder();
        return switch (operation) {
            case Operation.Put put -> builder.setRequestPut(toProto(put)).build();
            case Operation.Get get -> builder.setRequestRange(toProto(get)).build();
            case Operation.Delete delete -> builder.setRequestDeleteRange(toProto(delete)).build();
            case Operation.Txn txn -> builder.setRequestTxn(toProto(txn)).build();
        };
    }

    private io.jangada.api.etcdserverpb.Compare toProto(Compare compare) {
        var builder =
                io.jangada.api.etcdserverpb.Compare.newBuilder()
                        .setKey(addPrefix(compare.key()))
                        .setResult(CompareResult.valueOf(compare.relation().name()));
        switch (compare) {
            case Compare.Value value ->
                    builder.setTarget(CompareTarget.VALUE).setValue(value.wanted());
            case Compare.Numeric number -> setTarget(builder, number);
        }
        return builder.build();
    }

    private static void setTarget(
            io.jangada.api.etcdserverpb.Compare.Builder builder, Compare.Numeric number) {
        long wanted = number.wanted();
        switch (number.property()) {
            case VERSION -> builder.setTarget(CompareTarget.VERSION).setVersion(wanted);
            case CREATE_REVISION ->
                    builder.setTarget(CompareTarget.CREATE).setCreateRevision(wanted);
            case MOD_REVISION -> builder.setTarget(CompareTarget.MOD).setModRevision(wanted);
            case LEASE -> builder.setTarget(CompareTarget.LEASE).setLease(wanted);
        }
    }

    private static SortOrder toProto(Operation.Order order) {
        return switch (order) {
            case NONE -> SortOrder.NONE;
            case ASCENDING -> SortOrder.ASCEND;
            case DESCENDING -> SortOrder.DESCEND;
        };
    }

    private static SortTarget toProto(Operation.Sort sort) {
        return switch (sort) {
            case KEY -> SortTarget.KEY;
            case VERSION -> SortTarget.VERSION;
            case CREATE_REVISION -> SortTarget.CREATE;
            case MOD_REVISION -> SortTarget.MOD;
            case VALUE -> SortTarget.VALUE;
        };
    }

    Result.Put fromProto(PutResponse response) {
        return new Result.Put(
                ProtoMapper.fromProto(response.getHeader()),
                response.hasPrevKv()
                        ? Optional.of(fromProto(response.getPrevKv()))
                        : Optional.empty());
    }

    Result.Get fromProto(RangeResponse response) {
        return new Result.Get(
                ProtoMapper.fromProto(response.getHeader()),
                response.getKvsList().stream().map(this::fromProto).toList(),
                response.getMore(),
                response.getCount());
    }

    Result.Delete fromProto(DeleteRangeResponse response) {
        return new Result.Delete(
                ProtoMapper.fromProto(response.getHeader()),
                response.getDeleted(),
                response.getPrevKvsList().stream().map(this::fromProto).toList());
    }

    Result.Txn fromProto(TxnResponse response) {
        return new Result.Txn(
                ProtoMapper.fromProto(response.getHeader()),
                response.getSucceeded(),
                response.getResponsesList().stream().map(this::fromResponseOp).toList());
    }

    private Result fromResponseOp(ResponseOp response) {
        return switch (response.getResponseCase()) {
            case RESPONSE_PUT -> fromProto(response.getResponsePut());
            case RESPONSE_RANGE -> fromProto(response.getResponseRange());
            case RESPONSE_DELETE_RANGE -> fromProto(response.getResponseDeleteRange());
            case RESPONSE_TXN -> fromProto(response.getResponseTxn());
            case RESPONSE_NOT_SET ->
                    throw new IllegalArgumentException(
                            "the transaction response contains an empty result");
        };
    }

    /** Also prefixes an empty start key, which a watch treats as the lowest key. */
    WatchRequest toProto(Watch watch) {
        WatchCreateRequest create =
                WatchCreateRequest.newBuilder()
                        .setKey(prefix.concat(watch.range().key()))
                        .setRangeEnd(prefixedEnd(watch.range()))
                        .setStartRevision(watch.revision())
                        .setPrevKv(watch.previous())
                        .setProgressNotify(true)
                        .build();
        return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    Watch.Events fromProto(WatchResponse response) {
        return new Watch.Events(
                ProtoMapper.fromProto(response.getHeader()),
                response.getEventsList().stream().map(this::event).toList());
    }

    private Watch.Event event(Event event) {
        return new Watch.Event(
                event.getType() == Event.EventType.DELETE ? Watch.Kind.DELETE : Watch.Kind.PUT,
                fromProto(event.getKv()),
                event.hasPrevKv() ? Optional.of(fromProto(event.getPrevKv())) : Optional.empty());
    }

    /** Omits attached keys that are outside the namespace. */
    Lease.Left fromProto(LeaseTimeToLiveResponse response) {
        return new Lease.Left(
                ProtoMapper.fromProto(response.getHeader()),
                response.getID(),
                response.getTTL(),
                response.getGrantedTTL(),
                response.getKeysList().stream()
                        .filter(key -> key.startsWith(prefix))
                        .map(this::stripPrefix)
                        .toList());
    }

    KeyValue fromProto(io.jangada.api.mvccpb.KeyValue kv) {
        return new KeyValue(
                stripPrefix(kv.getKey()),
                kv.getValue(),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion(),
                kv.getLease());
    }
}
