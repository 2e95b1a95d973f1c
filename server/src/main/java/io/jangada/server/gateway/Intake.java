package io.jangada.server.gateway;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.util.SafeCloseable;
import com.linecorp.armeria.server.ServiceRequestContext;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;

/**
 * Takes the requests of a call out of what its client sends. Each goes on when the service asks for
 * it, and no more is read until then: else requests, or their answers, would pile up in memory. All
 * of it happens on the event loop of the call.
 */
final class Intake {
    private final ServiceRequestContext context;
    private final JsonCall<?, ?> call;
    private final ServerCall.Listener<?> listener;
    private final boolean takesOne;
    private final Documents documents;
    private @Nullable Subscription source;
    private boolean reading;
    private long wanted;
    private boolean any;
    private boolean ended;
    private boolean over;

    /** Begins a call of {@code method}. */
    Intake(
            ServiceRequestContext context,
            ServerMethodDefinition<Message, Message> method,
            Metadata metadata,
            Outlet out,
            Limits limits) {
        this.context = context;
        this.takesOne = method.getMethodDescriptor().getType().clientSendsOneMessage();
        this.documents = new Documents(limits.textBytes());
        JsonCall<Message, Message> json =
                new JsonCall<>(
                        method.getMethodDescriptor(), out, limits.messageBytes(), this::want);
        ServerCall.Listener<Message> told = method.getServerCallHandler().startCall(json, metadata);
        json.start(told);
        this.call = json;
        this.listener = told;
    }

    /** The service takes more. Later, or one request would come in the middle of another. */
    private void want(int messages) {
        context.eventLoop()
                .execute(() -> {
                    wanted += messages;
                    goOn();
                });
    }

    /** Where the client's text comes from, a piece at a time. */
    void begin(Subscription pieces) {
        source = pieces;
        goOn();
    }

    void add(byte[] piece) {
        documents.add(piece);
        next();
    }

    /** Whole messages come by a socket, and what is not whole there never will be. */
    void addLast(byte[] piece) {
        documents.add(piece);
        documents.end();
        next();
    }

    /** What came was read. */
    void next() {
        reading = false;
        goOn();
    }

    void end() {
        ended = true;
        documents.end();
        goOn();
    }

    /** Nobody waits for answers any more. */
    void cancel() {
        call.cancel();
    }

    private void goOn() {
        try (SafeCloseable _ = context.push()) {
            while (wanted > 0 && !over) {
                String json = documents.next();
                if (json != null) {
                    take(json);
                } else {
                    if (documents.isWhole()) {
                        finish();
                    }
                    break;
                }
            }
        }
        // Behind the last request, too: there a client says that it is gone.
        if (source != null && !reading && (wanted > 0 || over)) {
            reading = true;
            source.request(1);
        }
    }

    /** Where a call has one request, what comes behind it is not looked at: as etcd. */
    private void take(String json) {
        if (takesOne) {
            documents.skipRest();
        }
        any = true;
        wanted--;
        over = !call.take(json);
    }

    private void finish() {
        if (documents.isTooLarge()) {
            // Not before: an answer to half a request is lost on most clients.
            over = true;
            call.refuseSize();
            return;
        }
        if (ended && !any) {
            take("{}"); // A request without a body is one without fields.
        }
        if (!over && (ended || (any && takesOne))) {
            over = true;
            listener.onHalfClose();
        }
    }
}
