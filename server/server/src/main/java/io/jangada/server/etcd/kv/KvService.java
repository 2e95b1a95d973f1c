package io.jangada.server.etcd.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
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
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.database.Commands;
import io.jangada.database.PutEntry;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Operation;
import io.jangada.kv.Range;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Txn;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.jangada.server.etcd.state.CompactionProgress;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ServingState;
import io.jangada.server.metrics.GrpcMethodCounters;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * etcd's KV service. Writes go through the Raft log. Reads bypass it, and are linearizable unless
 * the request asks for a serializable read.
 */
public final class KvService {
    private final RequestExecutor executor;
    private final CompactionProgress compactions;
    private final RangeStreamQuota streamQuota;

    public KvService(RequestExecutor executor, CompactionProgress compactions) {
        this.executor = executor;
        this.compactions = compactions;
        this.streamQuota =
                new RangeStreamQuota(
                        () -> executor.memory().attainableBytes(MemoryKind.RESPONSES) / 2);
    }

    public List<ServiceMethod> methods() {
        return List.of(
                ServiceMethod.of(KVGrpc.getRangeMethod(), this::range)
                        .withWireHandler(this::tryGet),
                ServiceMethod.of(KVGrpc.getRangeStreamMethod(), this::rangeStream),
                ServiceMethod.of(KVGrpc.getPutMethod(), this::put).withWireHandler(new WirePut()),
                ServiceMethod.of(KVGrpc.getDeleteRangeMethod(), this::deleteRange),
                ServiceMethod.of(KVGrpc.getTxnMethod(), this::txn),
                ServiceMethod.of(KVGrpc.getCompactMethod(), this::compact));
    }

    private void put(PutRequest request, StreamObserver<PutResponse> out) {
        write(RequestMapper.put(request), out);
    }

    /** Proposes a put straight from its bytes, unless something may refuse it or has to log it. */
    private final class WirePut implements ServiceMethod.WireHandler {
        @Override
        public boolean tryServe(ServiceCall call, ByteBuf request) {
            ServingState state = executor.replica().tracker().current();
            if (!state.takesWrites() || !(call.observer() instanceof GrpcMethodCounters counters)) {
                return false;
            }
            int requestBytes = request.readableBytes();
            PutEntry put = WireRequests.toPutEntry(request, state.quotaBytes());
            if (put == null) {
                return false;
            }
            boolean anonymous = !state.isAuthEnabled() && call.userName().isEmpty();
            Bytes entry = anonymous ? put.bytes() : authorize(call.caller(), put);
            if (entry != null) {
                counters.countRequest(requestBytes);
                KvWrite write = new KvWrite(executor, call, call);
                write.isFromWire = true;
                write.entryArray = anonymous ? put.array() : null;
                write.enqueue(entry, entry.size());
            }
            return entry != null;
        }
    }

    /** Returns the entry with its caller, or null. The check of a lease may need the disk. */
    private @Nullable Bytes authorize(Caller caller, PutEntry put) {
        Store store = executor.replica().store();
        return put.lease() == 0
                        && executor.guard().checkOperation(caller, put.toPutWithoutValue(), store)
                                == null
                ? Commands.withCaller(caller, put.bytes())
                : null;
    }

    /** Starts a linearizable read of one key, unless something has to log its request. */
    private boolean tryGet(ServiceCall call, ByteBuf request) {
        if (!(call.observer() instanceof GrpcMethodCounters counters)) {
            return false;
        }
        int requestBytes = request.readableBytes();
        Range get = WireRequests.toGet(request);
        if (get != null) {
            counters.countRequest(requestBytes);
            new KvRead(executor, call, call, get).start(/* serializable= */ false);
        }
        return get != null;
    }

    private void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
        write(RequestMapper.delete(request), out);
    }

    private void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
        CallContext call = CallContext.current();
        executor.proposeStep(
                new Compact(request.getRevision()),
                out::onError,
                result -> {
                    var body = CompactionResponse.getDefaultInstance();
                    Runnable respond = () -> executor.respond(out, result.revision(), body);
                    if (request.getPhysical()) {
                        compactions.whenDeleted(request.getRevision(), () -> call.execute(respond));
                    } else {
                        respond.run();
                    }
                });
    }

    private void range(RangeRequest request, StreamObserver<RangeResponse> out) {
        read(request.getSerializable(), parseRange(request), out);
    }

    private void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> out) {
        Range range = parseRange(request);
        if (!range.sort().isByKey()) {
            throw unimplemented("RangeStream does not support custom sort orders");
        }
        if (!range.filter().isNone()) {
            throw unimplemented("RangeStream does not support revision filters");
        }
        RangeStream stream =
                new RangeStream(
                        executor, streamQuota, range, (ResponseStream<RangeStreamResponse>) out);
        if (request.getSerializable()) {
            stream.start();
        } else {
            CallContext call = CallContext.current();
            executor.afterRead(call, stream::fail, executor.withSource(call, out, stream::start));
        }
    }

    /** Converts and validates the request. */
    private static Range parseRange(RangeRequest request) {
        Range range = RequestMapper.range(request);
        EtcdError.throwIfRefused(RequestValidator.check(range));
        return range;
    }

    private static StatusRuntimeException unimplemented(String description) {
        return Status.UNIMPLEMENTED.withDescription(description).asRuntimeException();
    }

    private void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
        Txn txn = RequestMapper.txn(request);
        if (txn.isReadOnly()) {
            EtcdError.throwIfRefused(RequestValidator.check(txn, executor.txnOpsMax()));
            read(RequestMapper.isSerializable(request), txn, out);
        } else {
            write(txn, out);
        }
    }

    private void write(Command command, StreamObserver<?> out) {
        new KvWrite(executor, CallContext.current(), untyped(out)).propose(command);
    }

    private void read(boolean serializable, Operation operation, StreamObserver<?> out) {
        new KvRead(executor, CallContext.current(), untyped(out), operation).start(serializable);
    }

    @SuppressWarnings("unchecked") // A call also takes a response that is no protobuf object.
    private static StreamObserver<Object> untyped(StreamObserver<?> out) {
        return (StreamObserver<Object>) out;
    }
}
