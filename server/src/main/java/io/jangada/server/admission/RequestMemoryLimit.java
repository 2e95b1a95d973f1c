package io.jangada.server.admission;

import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpRequestWriter;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.logging.RequestLogProperty;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;

import io.jangada.server.memory.MemoryBudget;

import java.util.concurrent.CompletableFuture;

/**
 * Limits the memory of requests, from their first bytes until their responses start. The limit on
 * calls cannot do that: a few hundred requests of 1 MiB fill the memory before any of them is
 * complete. Ordinary and large requests have a pool each, so that large ones cannot crowd out the
 * others. Thread-safe.
 */
public final class RequestMemoryLimit {
    /** A request up to this size is not counted; the limit on calls bounds those. */
    static final long UNCOUNTED_BYTES = 16 << 10;

    /** A request above this size is large. The default request limit allows none. */
    static final long ORDINARY_BYTES_MAX = 2 << 20;

    /** A member keeps about three copies of a write until it responds. */
    private static final int ORDINARY_HEAP_DIVISOR = 8;

    private static final int LARGE_HEAP_DIVISOR = 16;

    private final Pool ordinary;
    private final Pool large;

    /** Guarded by the enclosing limit. */
    private static final class Pool {
        final long bytesMax;
        long reservedBytes;

        Pool(long bytesMax) {
            this.bytesMax = bytesMax;
        }
    }

    RequestMemoryLimit(long ordinaryBytesMax, long largeBytesMax) {
        this.ordinary = new Pool(ordinaryBytesMax);
        this.large = new Pool(largeBytesMax);
    }

    /** Returns a limit of an eighth of the heap, and a sixteenth more for large requests. */
    public static RequestMemoryLimit ofHeap() {
        long heapBytes = MemoryBudget.current().heapBytes();
        return new RequestMemoryLimit(
                heapBytes / ORDINARY_HEAP_DIVISOR, heapBytes / LARGE_HEAP_DIVISOR);
    }

    /** Returns a limit that admits every request. */
    public static RequestMemoryLimit none() {
        return new RequestMemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** The memory of one call's request. */
    public final class Reservation {
        private Pool pool = ordinary;
        private long receivedBytes;
        private long heldBytes;
        private boolean released;

        private Reservation() {}

        /**
         * Counts received bytes. Returns false if there is no room for them; the reservation is
         * then released, and the caller must reject the request. The only request of a pool always
         * has room.
         */
        public boolean tryAdd(int bytes) {
            receivedBytes += bytes;
            if (receivedBytes <= UNCOUNTED_BYTES) {
                return true;
            }
            synchronized (RequestMemoryLimit.this) {
                pool.reservedBytes -= heldBytes;
                heldBytes = 0;
                pool = receivedBytes > ORDINARY_BYTES_MAX ? large : ordinary;
                long others = pool.reservedBytes;
                if (released || (others > 0 && receivedBytes > pool.bytesMax - others)) {
                    released = true;
                    return false;
                }
                heldBytes = receivedBytes;
                pool.reservedBytes += heldBytes;
                return true;
            }
        }

        void release() {
            synchronized (RequestMemoryLimit.this) {
                pool.reservedBytes -= heldBytes;
                heldBytes = 0;
                released = true;
            }
        }
    }

    Reservation newReservation() {
        return new Reservation();
    }

    /**
     * Returns an empty reservation that ends when {@code call} responds or fails. Use it on the
     * call's event loop.
     */
    public Reservation reserve(ServiceRequestContext call) {
        Reservation reservation = newReservation();
        CompletableFuture<?> _ =
                call.log()
                        .whenAvailable(RequestLogProperty.RESPONSE_HEADERS)
                        .thenRun(reservation::release);
        return reservation;
    }

    /**
     * Applies the limit to the calls of {@code grpc} that have a single request.
     *
     * @param lengthMax the length at which a request is aborted even if it is the only one
     * @param rejection ends a call that has no room
     */
    public HttpService decorate(HttpService grpc, long lengthMax, RuntimeException rejection) {
        return new SimpleDecoratingHttpService(grpc) {
            // Armeria would otherwise buffer the whole request before it calls the service.
            @Override
            public ExchangeType exchangeType(RoutingContext route) {
                return grpc.exchangeType(route).isResponseStreaming()
                        ? ExchangeType.BIDI_STREAMING
                        : ExchangeType.REQUEST_STREAMING;
            }

            @Override
            public HttpResponse serve(ServiceRequestContext call, HttpRequest request)
                    throws Exception {
                if (grpc.exchangeType(call.routingContext()).isRequestStreaming()) {
                    return grpc.serve(call, request);
                }
                call.setMaxRequestLength(lengthMax);
                HttpRequestWriter counted = HttpRequest.streaming(request.headers());
                request.subscribe(
                        new RequestCounter(reserve(call), counted, rejection), call.eventLoop());
                call.updateRequest(counted);
                return grpc.serve(call, counted);
            }
        };
    }
}
