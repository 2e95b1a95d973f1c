package io.jangada.server.etcd.maintenance;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthCheckResponse;
import io.jangada.api.health.HealthCheckResponse.ServingStatus;
import io.jangada.api.health.HealthGrpc;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.state.EtcdError;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * gRPC's standard health service. It reports only the server as a whole, under the empty service
 * name.
 *
 * <p>Each watcher reads the current status on its own event loop, so it sees changes in order. No
 * watcher is called under the lock, which only guards the bounded set of watchers.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {
    private static final int WATCHERS_MAX = 1024;

    private final Set<HealthWatcher> watchers = new LinkedHashSet<>();
    private volatile ServingStatus status = ServingStatus.NOT_SERVING;

    /** One Watch call. Owned by its event loop. */
    private final class HealthWatcher {
        private final StreamObserver<HealthCheckResponse> out;
        private final Executor loop;
        private ServingStatus lastSent = ServingStatus.UNKNOWN;

        HealthWatcher(StreamObserver<HealthCheckResponse> out, Executor loop) {
            this.out = out;
            this.loop = loop;
        }

        void sendIfChanged() {
            ServingStatus now = status;
            if (now != lastSent) {
                lastSent = now;
                out.onNext(response(now));
            }
        }
    }

    /** Sets whether this server reports that it is serving, and notifies the watchers. */
    public void setServing(boolean serving) {
        ServingStatus next = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        if (next == status) {
            return;
        }
        status = next;
        for (HealthWatcher watcher : copyOfWatchers()) {
            watcher.loop.execute(watcher::sendIfChanged);
        }
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
        if (!request.getService().isEmpty()) {
            out.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
            return;
        }
        out.onNext(response(status));
        out.onCompleted();
    }

    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
        HealthWatcher watcher = new HealthWatcher(out, CallContext.current().eventLoop());
        if (!request.getService().isEmpty()) {
            out.onNext(response(ServingStatus.SERVICE_UNKNOWN));
        } else if (tryAdd(watcher)) {
            ((ServerCallStreamObserver<HealthCheckResponse>) out)
                    .setOnCancelHandler(() -> remove(watcher));
            watcher.sendIfChanged();
        } else {
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }

    private synchronized List<HealthWatcher> copyOfWatchers() {
        return List.copyOf(watchers);
    }

    private synchronized boolean tryAdd(HealthWatcher watcher) {
        return watchers.size() < WATCHERS_MAX && watchers.add(watcher);
    }

    private synchronized void remove(HealthWatcher watcher) {
        watchers.remove(watcher);
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}
