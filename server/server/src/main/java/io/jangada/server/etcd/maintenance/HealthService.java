package io.jangada.server.etcd.maintenance;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.health.HealthCheckRequest;
import io.jangada.api.health.HealthCheckResponse;
import io.jangada.api.health.HealthCheckResponse.ServingStatus;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.health.HealthListRequest;
import io.jangada.api.health.HealthListResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.server.etcd.state.EtcdError;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * gRPC's standard health service. It reports only the server as a whole, under the empty service
 * name.
 *
 * <p>Each watcher reads the current status on its own event loop, so it sees changes in order.
 */
public final class HealthService implements HealthGrpc.AsyncService {
    private final Set<HealthWatcher> watchers = ConcurrentHashMap.newKeySet();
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
        for (HealthWatcher watcher : watchers) {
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
    public void list(HealthListRequest request, StreamObserver<HealthListResponse> out) {
        out.onNext(HealthListResponse.newBuilder().putStatuses("", response(status)).build());
        out.onCompleted();
    }

    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
        CallContext call = CallContext.current();
        if (!call.memory().tryStayOpen(0)) {
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        } else if (!request.getService().isEmpty()) {
            out.onNext(response(ServingStatus.SERVICE_UNKNOWN));
        } else {
            HealthWatcher watcher = new HealthWatcher(out, call);
            watchers.add(watcher);
            ((ResponseStream<HealthCheckResponse>) out)
                    .setOnCancelHandler(() -> watchers.remove(watcher));
            watcher.sendIfChanged();
        }
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}
