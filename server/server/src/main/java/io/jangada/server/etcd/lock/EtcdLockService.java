package io.jangada.server.etcd.lock;

import io.grpc.stub.StreamObserver;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.api.v3lockpb.UnlockRequest;
import io.jangada.api.v3lockpb.UnlockResponse;
import io.jangada.database.lock.PendingClaims;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.watch.WatchDispatcher;

import java.util.function.Consumer;

/** etcd's Lock service, for clients that do not build locks from keys and leases themselves. */
public record EtcdLockService(
        RequestExecutor executor, WatchDispatcher dispatcher, PendingClaims claims)
        implements LockGrpc.AsyncService {

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> out) {
        Consumer<LockWaiter.Acquired> respond =
                acquired ->
                        executor.respond(
                                out,
                                acquired.revision(),
                                LockResponse.newBuilder().setKey(acquired.key()).build());
        new LockWaiter(executor, dispatcher, claims, out, request.getName(), null, respond)
                .start(request.getLease());
    }

    /** Also succeeds if the lock is not held. */
    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> out) {
        Key key = Key.copyOf(request.getKey().asReadOnlyByteBuffer());
        executor.propose(
                DeleteRange.of(KeyRange.of(key)), out, UnlockResponse.getDefaultInstance());
    }
}
