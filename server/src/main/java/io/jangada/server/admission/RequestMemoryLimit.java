package io.jangada.server.admission;

import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.logging.RequestLogProperty;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;

import java.util.concurrent.CompletableFuture;

/**
 * Limits the memory of large requests, from their first bytes until their responses start. The
 * limit on calls cannot do that: a few dozen requests of 32 MiB fill a heap before any of them is
 * complete. Thread-safe.
 */
public final class RequestMemoryLimit {
    /** A request up to this size is not counted, so large ones cannot crowd out ordinary ones. */
    static final long UNCOUNTED_BYTES = 2 << 20;

    /** A member keeps about three copies of a write until it responds. */
    private static final int HEAP_DIVISOR = 16;

    private final long bytesMax;
    private long reservedBytes;

    RequestMemoryLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns a limit of one sixteenth of the heap. */
    public static RequestMemoryLimit ofHeap() {
        return new RequestMemoryLimit(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    }

    /** Returns a limit that admits every request. */
    public static RequestMemoryLimit none() {
        return new RequestMemoryLimit(Long.MAX_VALUE);
    }

    /** The memory of one call's request. */
    public final class Reservation {
        private long receivedBytes;
        private long heldBytes;
        private boolean released;

        private Reservation() {}

        /**
         * Counts received bytes. Returns false if there is no room for them; the reservation is
         * then released, and the caller must reject the request. The only large request always has
         * room.
         */
        public boolean tryAdd(int bytes) {
            receivedBytes += bytes;
            if (receivedBytes <= UNCOUNTED_BYTES) {
                return true;
            }
            synchronized (RequestMemoryLimit.this) {
                long others = reservedBytes - heldBytes;
                if (released || (others > 0 && receivedBytes > bytesMax - others)) {
                    release();
                    return false;
                }
                heldBytes = receivedBytes;
                reservedBytes = others + heldBytes;
                return true;
            }
        }

        void release() {
            synchronized (RequestMemoryLimit.this) {
                reservedBytes -= heldBytes;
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
                Reservation reservation = reserve(call);
                HttpRequest counted =
                        request.peekData(data -> {
                            if (!reservation.tryAdd(data.length())) {
                                throw rejection;
                            }
                        });
                call.updateRequest(counted);
                return grpc.serve(call, counted);
            }
        };
    }
}
