package io.jangada.client.testing;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.AuthenticateResponse;

import java.util.concurrent.atomic.AtomicInteger;

/** A fake Auth service that accepts every login and issues a new token each time. */
public final class FakeAuthService extends AuthGrpc.AuthImplBase {
    /** etcd's error for an expired or unknown token. */
    public static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    public final AtomicInteger issuedTokens = new AtomicInteger();

    @Override
    public void authenticate(
            AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
        String token = "token." + issuedTokens.incrementAndGet();
        observer.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
        observer.onCompleted();
    }
}
