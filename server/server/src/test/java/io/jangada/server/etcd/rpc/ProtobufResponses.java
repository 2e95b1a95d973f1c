package io.jangada.server.etcd.rpc;

import com.google.protobuf.Message;

import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.ResponseOp;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.kv.Result;

/** Builds responses with protobuf's own classes, as the reference for the server's encoder. */
public final class ProtobufResponses {
    private ProtobufResponses() {}

    /** Returns the response to a range, put, delete or transaction. */
    public static Message of(ResponseHeader header, Result.Answer result) {
        return switch (result) {
            case Result.RangeResult range -> range(header, range);
            case Result.PutResult put -> put(header, put);
            case Result.DeleteResult delete -> delete(header, delete);
            case Result.TxnResult txn -> txn(header, txn);
            case Result.CompactResult _, Result.Done _ ->
                    throw new IllegalArgumentException("no key-value response for " + result);
        };
    }

    public static PutResponse put(ResponseHeader header, Result.PutResult result) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        if (result.prev() != null) {
            response.setPrevKv(ResponseMapper.keyValue(result.prev()));
        }
        return response.build();
    }

    public static DeleteRangeResponse delete(ResponseHeader header, Result.DeleteResult result) {
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(result.deleted());
        for (io.jangada.kv.KeyValue prev : result.prevs()) {
            response.addPrevKvs(ResponseMapper.keyValue(prev));
        }
        return response.build();
    }

    public static RangeResponse range(ResponseHeader header, Result.RangeResult result) {
        RangeResponse.Builder response =
                RangeResponse.newBuilder()
                        .setHeader(header)
                        .setMore(result.more())
                        .setCount(result.count());
        for (io.jangada.kv.KeyValue kv : result.kvs()) {
            response.addKvs(ResponseMapper.keyValue(kv));
        }
        return response.build();
    }

    public static TxnResponse txn(ResponseHeader header, Result.TxnResult result) {
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header).setSucceeded(result.succeeded());
        for (Result.Answer inner : result.results()) {
            response.addResponses(operation(inner));
        }
        return response.build();
    }

    /**
     * Inside a transaction, a header carries only the revision. The header of a nested transaction
     * is empty.
     */
    private static ResponseHeader operationHeader(Result.Answer result) {
        return result instanceof Result.TxnResult
                ? ResponseHeader.getDefaultInstance()
                : ResponseHeader.newBuilder().setRevision(result.revision()).build();
    }

    private static ResponseOp operation(Result.Answer result) {
        ResponseHeader header = operationHeader(result);
        ResponseOp.Builder operation = ResponseOp.newBuilder();
        switch (result) {
            case Result.RangeResult range -> operation.setResponseRange(range(header, range));
            case Result.PutResult put -> operation.setResponsePut(put(header, put));
            case Result.DeleteResult delete ->
                    operation.setResponseDeleteRange(delete(header, delete));
            case Result.TxnResult txn -> operation.setResponseTxn(txn(header, txn));
            case Result.CompactResult _, Result.Done _ ->
                    throw new IllegalStateException(
                            "a transaction cannot contain the result " + result);
        }
        return operation.build();
    }

    public static Event event(io.jangada.kv.Event event) {
        Event.Builder response =
                Event.newBuilder()
                        .setType(
                                event.kv().isTombstone()
                                        ? Event.EventType.DELETE
                                        : Event.EventType.PUT)
                        .setKv(ResponseMapper.keyValue(event.kv()));
        if (event.prev() != null) {
            response.setPrevKv(ResponseMapper.keyValue(event.prev()));
        }
        return response.build();
    }

    public static HeaderField field(ResponseHeader header) {
        return new HeaderField(
                header.getClusterId(),
                header.getMemberId(),
                header.getRevision(),
                header.getRaftTerm());
    }
}
