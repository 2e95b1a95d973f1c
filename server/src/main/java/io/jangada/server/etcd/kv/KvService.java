package io.jangada.server.etcd.kv;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.CompactionResponse;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DeleteRangeResponse;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RangeStreamResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.kv.Command;
import io.jangada.kv.Operation;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Rules;
import io.jangada.kv.Txn;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.state.CompactionProgress;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.function.BiFunction;

/**
 * etcd's KV service. Writes go through the Raft log. Reads bypass it, and are linearizable unless
 * the request asks for a serializable read.
 */
public final class KvService extends KVGrpc.KVImplBase {
    private final RequestExecutor executor;
    private final CompactionProgress compactions;

    public KvService(RequestExecutor executor, CompactionProgress compactions) {
        this.executor = executor;
        this.compactions = compactions;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> out) {
        write(
                RequestMapper.put(request),
                out,
                (header, result) -> ResponseMapper.put(header, (Result.PutResult) result));
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
        write(
                RequestMapper.delete(request),
                out,
                (header, result) -> ResponseMapper.delete(header, (Result.DeleteResult) result));
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
        CallContext call = CallContext.current();
        executor.proposeStep(
                call,
                RequestMapper.compact(request),
                out,
                result -> {
                    Runnable respond = () -> respondCompacted(result.revision(), out);
                    if (request.getPhysical()) {
                        compactions.whenDeleted(
                                request.getRevision(), () -> call.eventLoop().execute(respond));
                    } else {
                        respond.run();
                    }
                });
    }

    private void respondCompacted(long revision, StreamObserver<CompactionResponse> out) {
        out.onNext(CompactionResponse.newBuilder().setHeader(executor.header(revision)).build());
        out.onCompleted();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
        Range range = parseRange(request, out);
        if (range == null) {
            return;
        }
        read(
                request.getSerializable(),
                range,
                out,
                (header, result) -> ResponseMapper.range(header, (Result.RangeResult) result));
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> out) {
        Range range = parseRange(request, out);
        if (range == null) {
            return;
        }
        if (!range.sort().isByKey()) {
            out.onError(unimplemented("RangeStream does not support custom sort orders"));
        } else if (!range.filter().isNone()) {
            out.onError(unimplemented("RangeStream does not support revision filters"));
        } else {
            stream(range, request.getSerializable(), out);
        }
    }

    /** Converts and validates the request. Returns null after sending an error to {@code out}. */
    private static @Nullable Range parseRange(RangeRequest request, StreamObserver<?> out) {
        try {
            Range range = RequestMapper.range(request);
            Refusal refusal = Rules.check(range);
            if (refusal == null) {
                return range;
            }
            out.onError(EtcdError.of(refusal).exception());
        } catch (StatusRuntimeException malformed) {
            out.onError(malformed);
        }
        return null;
    }

    private static StatusRuntimeException unimplemented(String description) {
        return Status.UNIMPLEMENTED.withDescription(description).asRuntimeException();
    }

    private void stream(
            Range range, boolean serializable, StreamObserver<RangeStreamResponse> out) {
        CallContext call = CallContext.current();
        RangeStream stream =
                new RangeStream(
                        executor, range, (ServerCallStreamObserver<RangeStreamResponse>) out);

        if (serializable) {
            stream.start();
        } else {
            executor.afterRead(call, stream::fail, stream::start);
        }
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
        Txn txn;
        try {
            txn = RequestMapper.txn(request);
        } catch (StatusRuntimeException malformed) {
            out.onError(malformed);
            return;
        }
        BiFunction<ResponseHeader, Result.Answer, TxnResponse> toResponse =
                (header, result) -> ResponseMapper.txn(header, (Result.TxnResult) result);
        if (!txn.isReadOnly()) {
            write(txn, out, toResponse);
            return;
        }
        Refusal refusal = Rules.check(txn, executor.limits());
        if (refusal != null) {
            out.onError(EtcdError.of(refusal).exception());
            return;
        }
        read(RequestMapper.isSerializable(request), txn, out, toResponse);
    }

    private <T extends Message> void write(
            Command command,
            StreamObserver<T> out,
            BiFunction<ResponseHeader, Result.Answer, T> toResponse) {
        new KvWrite(new KvResponder<>(executor, out, toResponse)).propose(command);
    }

    private <T extends Message> void read(
            boolean serializable,
            Operation operation,
            StreamObserver<T> out,
            BiFunction<ResponseHeader, Result.Answer, T> toResponse) {
        KvRead read = new KvRead(new KvResponder<>(executor, out, toResponse), operation);
        if (serializable) {
            read.startOnEventLoop();
        } else {
            executor.awaitLinearizable(out, read::start);
        }
    }
}
