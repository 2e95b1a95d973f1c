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
import io.jangada.server.etcd.state.EtcdError;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * gRPC's standard health service. It reports only the server as a whole, under the empty service
 * name.
 *
 * <p>Each watcher reads the current status on its own event loop, so it sees changes in order.
 */
public final class HealthService implements HealthGrpc.AsyncService {
    private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
    private volatile ServingStatus status = ServingStatus.NOT_SERVING;

    /** Sets whether this server reports that it is serving, and notifies the watchers. */
    public void setServing(boolean serving) {
        ServingStatus next = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        if (next != status) {
            status = next;
            watchers.forEach(Runnable::run);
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
            AtomicReference<ServingStatus> lastSent = new AtomicReference<>(ServingStatus.UNKNOWN);
            Runnable sendIfChanged =
                    () -> {
                        ServingStatus now = status;
                        if (lastSent.getAndSet(now) != now) {
                            out.onNext(response(now));
                        }
                    };
            Runnable watcher = () -> call.execute(sendIfChanged);
            watchers.add(watcher);
            call.whenEnded(() -> watchers.remove(watcher));
            sendIfChanged.run();
        }
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}
