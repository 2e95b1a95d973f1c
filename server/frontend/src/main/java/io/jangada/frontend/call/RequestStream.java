package io.jangada.frontend.call;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;

import org.jspecify.annotations.Nullable;

import java.util.function.IntConsumer;

/**
 * Delivers the requests of a call that takes a stream of them. It stops reading while the client is
 * not reading responses, so that responses cannot pile up in memory. Owned by the call's event
 * loop.
 */
final class RequestStream {
    private final ServiceCall call;
    private IntConsumer source;

    /** Null before the service has started, and after its last event. */
    private @Nullable StreamObserver<Object> service;

    private boolean autoRequest = true;
    private int deferredDemand;

    RequestStream(ServiceCall call) {
        this.call = call;
        this.source = call::readRequests;
    }

    void setSource(IntConsumer newSource) {
        source = newSource;
    }

    void disableAutoRequest() {
        autoRequest = false;
    }

    void open(StreamObserver<Object> requests) {
        service = requests;
        requestNext();
    }

    void request(int messages) {
        deferredDemand += messages;
        if (call.isReady()) {
            resume();
        }
    }

    void requestEvenIfNotReady() {
        source.accept(1);
    }

    void resume() {
        int messages = deferredDemand;
        deferredDemand = 0;
        if (messages > 0) {
            source.accept(messages);
        }
    }

    void onRequest(Object request) {
        if (service != null) {
            service.onNext(request);
            requestNext();
        }
    }

    private void requestNext() {
        if (autoRequest) {
            request(1);
        }
    }

    /**
     * Tells the service that the client has sent its last request, or that the call is cancelled.
     */
    void end(boolean cancelled) {
        StreamObserver<Object> last = service;
        service = null;
        if (last != null && cancelled) {
            last.onError(Status.CANCELLED.withDescription("client cancelled").asRuntimeException());
        } else if (last != null) {
            last.onCompleted();
        }
    }
}
