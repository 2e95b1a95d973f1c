package io.jangada.server.gateway;

import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.admission.RequestMemoryLimit;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.ExchangeCallContext;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.http.HttpExchange;

import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON requests of one call from the client's bytes. It delivers a request only when the
 * service asks for one, and reads no further until then, so that neither requests nor responses
 * pile up in memory. Owned by the call's event loop.
 */
final class JsonRequestReader {
    private final CallContext context;
    private final JsonCall<?, ?> call;
    private final boolean singleRequest;
    private final JsonSplitter splitter;
    private final RequestMemoryLimit.Reservation memory;
    private boolean overloaded;
    private @Nullable Runnable source;
    private boolean reading;
    private long demand;
    private boolean deliveredAny;
    private boolean inputEnded;
    private boolean finished;

    /** Starts a call of {@code method}. */
    JsonRequestReader(
            HttpExchange exchange,
            ServerMethodDefinition<Message, Object> method,
            Metadata metadata,
            JsonResponseSink out,
            JsonRequestLimits limits) {
        this.context = new ExchangeCallContext(exchange, true);
        this.singleRequest = method.getMethodDescriptor().getType().clientSendsOneMessage();
        this.splitter = new JsonSplitter(limits.textBytes());
        this.memory = limits.memory().newReservation();
        exchange.whenEnded(memory::release);
        JsonCall<Message, Object> json =
                new JsonCall<>(
                        method.getMethodDescriptor(),
                        context,
                        new JsonResponseWriter(exchange, out, memory::release),
                        limits.messageBytes(),
                        this::addDemand);
        this.call = json;
        json.start(method.getServerCallHandler(), metadata);
    }

    /**
     * Adds the service's demand in a separate task, so that no request is delivered while another
     * is being handled.
     */
    private void addDemand(int messages) {
        context.eventLoop()
                .execute(() -> {
                    demand += messages;
                    drain();
                });
    }

    /**
     * Starts to read the client's bytes.
     *
     * @param nextChunk causes one later call of {@link #add}, {@link #addLast} or {@link #end}
     */
    void readFrom(Runnable nextChunk) {
        source = nextChunk;
        reading = true;
        nextChunk.run();
    }

    void add(byte[] chunk) {
        receive(chunk);
        readMore();
    }

    private void receive(byte[] chunk) {
        if (singleRequest
                && !deliveredAny
                && !splitter.isTooLarge()
                && !memory.tryAdd(chunk.length)) {
            overloaded = true;
            splitter.discard();
        }
        splitter.add(chunk);
    }

    /**
     * Adds the last fragment of a WebSocket message. An object that is incomplete at its end is
     * malformed.
     */
    void addLast(byte[] chunk) {
        receive(chunk);
        splitter.end();
        readMore();
    }

    /** Continues after a chunk or frame was consumed. */
    private void readMore() {
        reading = false;
        drain();
    }

    void abort(Status status) {
        finished = true;
        splitter.discard();
        call.abort(status);
    }

    void end() {
        inputEnded = true;
        splitter.end();
        drain();
    }

    private void drain() {
        while (demand > 0 && !finished) {
            String json = splitter.next();
            if (json != null) {
                deliver(json);
            } else {
                if (splitter.isEndOfInput()) {
                    finish();
                }
                break;
            }
        }
        // Keep reading after the last request, to notice when the client disconnects.
        if (source != null && !reading && (demand > 0 || finished)) {
            reading = true;
            source.run();
        }
    }

    /**
     * Delivers one request. As in etcd, input after the request of a single-request method is
     * ignored.
     */
    private void deliver(String json) {
        if (singleRequest) {
            splitter.skipRest();
        }
        deliveredAny = true;
        demand--;
        finished = !call.deliver(json);
    }

    private void finish() {
        if (splitter.isTooLarge()) {
            // Only at the end of the input: most clients miss a response that arrives while they
            // are still sending.
            finished = true;
            call.rejectTooLarge();
            return;
        }
        if (overloaded) {
            finished = true;
            call.abort(EtcdError.TOO_MANY_REQUESTS.exception().getStatus());
            return;
        }
        if (inputEnded && !deliveredAny) {
            deliver("{}"); // An empty body stands for an empty request.
        }
        if (!finished && (inputEnded || (deliveredAny && singleRequest))) {
            finished = true;
            call.halfClose();
        }
    }
}
