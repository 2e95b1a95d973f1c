package io.jangada.server.etcd.lock;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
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
import io.jangada.database.lock.PendingClaims;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.watch.WatchDispatcher;

import java.util.List;
import java.util.function.Consumer;

/**
 * etcd's Election service for clients. The earliest candidate leads until it resigns or its lease
 * expires.
 */
public record ElectionService(
        RequestExecutor executor, WatchDispatcher dispatcher, PendingClaims claims)
        implements ElectionGrpc.AsyncService {

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> out) {
        ByteString name = request.getName(); // The call must not keep the rest of the request.
        Consumer<LockWaiter.Acquired> respond =
                acquired -> {
                    CampaignResponse.Builder body = CampaignResponse.newBuilder();
                    body.getLeaderBuilder()
                            .setName(name)
                            .setKey(acquired.key())
                            .setRev(acquired.created())
                            .setLease(acquired.lease());
                    executor.respond(out, acquired.revision(), body.build());
                };
        new LockWaiter(executor, dispatcher, claims, out, name, request.getValue(), respond)
                .start(request.getLease());
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> out) {
        requireLeaderKey(request.hasLeader());
        LeaderKey leader = request.getLeader();
        Value value = Value.copyOf(request.getValue().asReadOnlyByteBuffer());
        long lease = leader.getLease();
        // A request without a lease keeps the key's lease, because a leader key without one would
        // never expire.
        Put put =
                new Put(RequestMapper.key(leader.getKey()), value, lease, false, false, lease == 0);
        executor.proposeStep(
                whileLeader(leader, put),
                out::onError,
                result -> {
                    if (((Result.TxnResult) result).succeeded()) {
                        executor.respond(
                                out, result.revision(), ProclaimResponse.getDefaultInstance());
                    } else {
                        out.onError(unknown("election: not leader"));
                    }
                });
    }

    /** Also succeeds if the caller is no longer the leader. */
    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> out) {
        requireLeaderKey(request.hasLeader());
        LeaderKey leader = request.getLeader();
        executor.propose(
                whileLeader(
                        leader, DeleteRange.of(KeyRange.of(RequestMapper.key(leader.getKey())))),
                out,
                ResignResponse.getDefaultInstance());
    }

    private static Txn whileLeader(LeaderKey leader, Operation operation) {
        Compare same =
                Compare.of(
                        KeyRange.of(RequestMapper.key(leader.getKey())),
                        Compare.Target.CREATE,
                        Compare.Relation.EQUAL,
                        leader.getRev());
        return new Txn(List.of(same), List.of(operation), List.of());
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> out) {
        Caller caller = CallContext.current().caller();
        executor.readLinearizable(
                false,
                out,
                () -> {
                    KeyRange candidates = LockWaiter.keysUnder(request.getName());
                    var found = ElectionObserver.readLeaderKey(executor, caller, candidates);
                    if (found.kvs().isEmpty()) {
                        throw unknown("election: no leader");
                    }
                    return LeaderResponse.newBuilder()
                            .setHeader(executor.header(found.revision()))
                            .setKv(ResponseMapper.keyValue(found.kvs().getFirst()))
                            .build();
                });
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> out) {
        new ElectionObserver(executor, dispatcher, out, request.getName()).start();
    }

    private static StatusRuntimeException unknown(String description) {
        return Status.UNKNOWN.withDescription(description).asRuntimeException();
    }

    private static void requireLeaderKey(boolean provided) {
        if (!provided) {
            throw unknown("\"leader\" field must be provided");
        }
    }
}
