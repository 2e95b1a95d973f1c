package io.jangada.server.etcd.lock;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.CampaignResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ProclaimResponse;
import io.jangada.api.v3electionpb.ResignRequest;
import io.jangada.api.v3electionpb.ResignResponse;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Span;
import io.jangada.kv.Store;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Guard;
import io.jangada.server.etcd.rpc.AuthenticationInterceptor;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.watch.WatchDispatcher;

import java.util.List;

/**
 * etcd's Election service for clients. The earliest candidate leads until it resigns or its lease
 * expires.
 */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final RequestExecutor executor;
    private final WatchDispatcher dispatcher;
    private final LockClaims claims;
    private final Guard guard;

    public ElectionService(
            RequestExecutor executor, WatchDispatcher dispatcher, LockClaims claims, Guard guard) {
        this.executor = executor;
        this.dispatcher = dispatcher;
        this.claims = claims;
        this.guard = guard;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> out) {
        ByteString name = request.getName(); // The call must not keep the rest of the request.
        new LockWaiter(
                        executor,
                        dispatcher,
                        claims,
                        out,
                        name,
                        request.getValue(),
                        acquired -> {
                            LeaderKey leader =
                                    LeaderKey.newBuilder()
                                            .setName(name)
                                            .setKey(acquired.key())
                                            .setRev(acquired.created())
                                            .setLease(acquired.lease())
                                            .build();
                            out.onNext(
                                    CampaignResponse.newBuilder()
                                            .setHeader(executor.header(acquired.revision()))
                                            .setLeader(leader)
                                            .build());
                            out.onCompleted();
                        })
                .start(request.getLease());
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> out) {
        if (!request.hasLeader()) {
            out.onError(noLeaderKey());
            return;
        }
        LeaderKey leader = request.getLeader();
        Value value = Value.copyOf(request.getValue().asReadOnlyByteBuffer());
        long lease = leader.getLease();
        // A request without a lease keeps the key's lease, because a leader key without one would
        // never expire.
        Put put = new Put(key(leader), value, lease, false, false, lease == 0);
        executor.proposeStep(
                CallContext.current(),
                whileLeader(leader, put),
                out,
                result -> {
                    if (((Result.TxnResult) result).succeeded()) {
                        out.onNext(
                                ProclaimResponse.newBuilder()
                                        .setHeader(executor.header(result.revision()))
                                        .build());
                        out.onCompleted();
                    } else {
                        out.onError(unknown("election: not leader"));
                    }
                });
    }

    /** Also succeeds if the caller is no longer the leader. */
    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> out) {
        if (!request.hasLeader()) {
            out.onError(noLeaderKey());
            return;
        }
        LeaderKey leader = request.getLeader();
        executor.propose(
                whileLeader(leader, DeleteRange.of(Span.of(key(leader)))),
                out,
                result ->
                        ResignResponse.newBuilder()
                                .setHeader(executor.header(result.revision()))
                                .build());
    }

    private static Key key(LeaderKey leader) {
        return Key.copyOf(leader.getKey().asReadOnlyByteBuffer());
    }

    private static Txn whileLeader(LeaderKey leader, Operation operation) {
        Compare same =
                Compare.of(
                        Span.of(key(leader)),
                        Compare.Target.CREATE,
                        Compare.Relation.EQUAL,
                        leader.getRev());
        return new Txn(List.of(same), List.of(operation), List.of());
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> out) {
        Caller caller = AuthenticationInterceptor.caller(CallContext.current());
        executor.readLinearizable(
                false,
                () -> readLeaderKey(caller, request.getName()),
                out,
                result -> {
                    Result.RangeResult found = (Result.RangeResult) result;
                    if (found.kvs().isEmpty()) {
                        throw unknown("election: no leader");
                    }
                    return LeaderResponse.newBuilder()
                            .setHeader(executor.header(found.revision()))
                            .setKv(ResponseMapper.keyValue(found.kvs().getFirst()))
                            .build();
                });
    }

    /**
     * Reads the leader's key, the oldest under {@code name}. The caller needs permission to read
     * all keys under that name.
     */
    private Result readLeaderKey(Caller caller, ByteString name) {
        Range.Sort sort = new Range.Sort(Range.Order.ASCENDING, Range.Target.CREATE);
        Range oldest = Range.of(LockWaiter.keysUnder(name)).sort(sort).limit(1);
        Store store = executor.replica().store();
        Refusal refusal = guard.checkOperation(caller, oldest, store);
        return refusal != null ? refusal : store.range(oldest);
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> out) {
        CallContext call = CallContext.current();
        Caller caller = AuthenticationInterceptor.caller(call);
        ByteString name = request.getName(); // The call must not keep the rest of the request.
        Span span = LockWaiter.keysUnder(name);
        new ElectionObserver(
                        executor,
                        dispatcher,
                        (ServerCallStreamObserver<LeaderResponse>) out,
                        span,
                        caller,
                        user -> readLeaderKey(user, name),
                        () -> guard.checkExistingWatch(caller.name(), span))
                .start();
    }

    private static StatusRuntimeException noLeaderKey() {
        return unknown("\"leader\" field must be provided");
    }

    private static StatusRuntimeException unknown(String description) {
        return Status.UNKNOWN.withDescription(description).asRuntimeException();
    }
}
