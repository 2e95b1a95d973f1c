package io.jangada.frontend.gateway;

import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.jangada.frontend.admission.ResponseErrors;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.streaming.JsonEncoding;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * A gRPC call whose messages are JSON. A unary response is the whole body. Each response of a
 * stream is one line. A response is a protobuf message, a {@link MessageBatch} or a {@link
 * StreamedMessage}.
 */
final class JsonCall extends ServiceCall {
    private static final Status OUT_OF_MEMORY =
            Status.RESOURCE_EXHAUSTED.withDescription(
                    "the member has too little memory for a response of this size");

    private final boolean streaming;
    private final JsonResponseWriter out;
    private final Runnable onClosed;
    private final IntConsumer onDemand;

    /**
     * The number of responses that the client has not read. Updated by the responding thread and
     * the event loop.
     */
    private final AtomicInteger unreadResponses = new AtomicInteger();

    /** Used by the responding threads, one at a time. */
    private @Nullable Object unaryResponse;

    /**
     * @param onDemand receives the service's demand for further requests
     * @param onClosed runs on the thread that closes the call
     */
    JsonCall(
            MethodDescriptor<Object, Object> method,
            CallContext context,
            JsonResponseWriter out,
            IntConsumer onDemand,
            Runnable onClosed) {
        super(method, context);
        this.out = out;
        this.onClosed = onClosed;
        this.onDemand = onDemand;
        this.streaming = !method.getType().serverSendsOneMessage();
    }

    /** Starts the service. */
    void start(ServerCallHandler<Object, Object> service, Metadata metadata) {
        context.whenEnded(this::onEnded);
        runService(() -> {
            listener = service.startCall(this, metadata);
            listener.onReady();
        });
    }

    @Override
    public void abort(Status status) {
        if (!closed) {
            context.reportAbort(status);
            cancelled = true;
            close(status, new Metadata());
            context.execute(this::notifyEnd);
        }
    }

    @Override
    public void request(int messages) {
        onDemand.accept(messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Object message) {
        if (closed) {
            StreamedMessage.drop(message);
        } else if (!streaming) {
            unaryResponse = message;
        } else if (message instanceof MessageBatch batch) {
            batch.sendMessages(this);
        } else {
            sendLine(message);
        }
    }

    private void sendLine(Object message) {
        String before = "{\"result\":";
        String after = "}" + out.separator();
        if (message instanceof StreamedMessage streamed) {
            unreadResponses.incrementAndGet();
            out.writeLine(before, streamed, after, this::markRead);
            return;
        }
        JsonText text = print(before, (Message) message, after);
        if (text == null) {
            abort(OUT_OF_MEMORY);
            return;
        }
        unreadResponses.incrementAndGet();
        out.writeLine(text, this::markRead);
    }

    private void markRead() {
        if (unreadResponses.decrementAndGet() == 0 && !closed) {
            runService(listener::onReady);
        }
    }

    /**
     * Prints a message as JSON. Returns null if memory runs out, so that the client gets an error
     * instead of waiting forever.
     */
    private static @Nullable JsonText print(String before, Message message, String after) {
        try {
            JsonText text = new JsonText().append(before);
            JsonEncoding.PRINTER.appendTo(message, text);
            return text.append(after);
        } catch (OutOfMemoryError _) {
            return null;
        } catch (IOException impossible) {
            throw new IllegalStateException("cannot print the response as JSON", impossible);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Object response = unaryResponse;
        unaryResponse = null; // It may be large, and the client may read its text slowly.
        if (closed) {
            StreamedMessage.drop(response);
            return;
        }
        closed = true;
        onClosed.run();
        if (!status.isOk()) {
            StreamedMessage.drop(response);
            out.closeWithError(status, trailers, streaming);
        } else if (response instanceof StreamedMessage streamed) {
            out.closeWithBody(streamed);
        } else if (response == null) {
            out.close();
        } else {
            closeWithBody((Message) response);
        }
    }

    private void closeWithBody(Message response) {
        JsonText body = print("", response, "");
        if (body == null) {
            out.closeWithError(OUT_OF_MEMORY, new Metadata(), false);
        } else if (!context.memory().tryKeepResponse(body.bytes())) {
            out.closeWithError(ResponseErrors.NO_MEMORY, new Metadata(), false);
        } else {
            out.closeWithBody(body);
        }
    }

    @Override
    public boolean isReady() {
        return unreadResponses.get() == 0 && !closed;
    }
}
