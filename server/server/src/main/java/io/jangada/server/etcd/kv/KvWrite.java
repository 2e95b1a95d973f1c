package io.jangada.server.etcd.kv;

import io.grpc.stub.StreamObserver;
import io.jangada.database.DatabaseResultCodec;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Result;
import io.jangada.server.etcd.rpc.Proposal;
import io.jangada.server.etcd.rpc.RequestExecutor;

import org.jspecify.annotations.Nullable;

/** One put, delete or writing transaction, from its request to its response. */
final class KvWrite extends Proposal {
    private final StreamObserver<Object> out;

    /** Null if the call's own memory covers the response. */
    private @Nullable LargeWriteResult large;

    /** Whether the call is gRPC, and its observer only counts. */
    boolean isFromWire;

    KvWrite(RequestExecutor executor, CallContext call, StreamObserver<Object> out) {
        super(executor, call);
        this.out = out;
    }

    @Override
    protected Result.Answer admit(Result.Answer result) {
        if (result instanceof Result.PutResult put && put.prev() == null) {
            return result;
        }
        if (KvResponder.isShort(call, result)) {
            return result;
        }
        large = new LargeWriteResult(executor, call, out);
        return large.admit(result);
    }

    @Override
    protected void onApplied(long index, Result.Answer result) {
        if (!isFromWire) {
            call.observer().onResult(result);
        }
        if (large == null && result instanceof Result.PutResult put && put.prev() == null) {
            long revision = put.revision();
            out.onNext(
                    isFromWire ? executor.encodeHeader(revision) : executor.headerField(revision));
            out.onCompleted();
        } else if (large == null && !DatabaseResultCodec.isWithoutResponse(result)) {
            KvResponder.send(executor, out, result);
        } else {
            LargeWriteResult sender =
                    large != null ? large : new LargeWriteResult(executor, call, out);
            call.runInContext(() -> sender.send(result));
        }
    }

    @Override
    protected void onError(Throwable error) {
        out.onError(error);
    }
}
