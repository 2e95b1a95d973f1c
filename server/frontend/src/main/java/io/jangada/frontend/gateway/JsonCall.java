package io.jangada.frontend.gateway;

import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.frontend.admission.ResponseErrors;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.encoding.JsonFieldWriter;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A gRPC call whose messages are JSON. A unary response is the whole body. Each response of a
 * stream is one line. A response is a protobuf message, a {@link MessagePart}, a {@link
 * MessageBatch} or a {@link StreamedMessage}.
 */
final class JsonCall extends ServiceCall {
    private static final Status OUT_OF_MEMORY =
            Status.RESOURCE_EXHAUSTED.withDescription(
                    "the member has too little memory for a response of this size");

    private final Http2Headers headers;
    private final JsonResponseWriter out;
    private final JsonRequestReader reader;

    /**
     * The number of responses that the client has not read. Updated by the responding thread and
     * the event loop.
     */
    private final AtomicInteger unreadResponses = new AtomicInteger();

    /**
     * @param headers those of the exchange's headers that count as the call's metadata
     */
    JsonCall(
            HttpExchange exchange,
            ServiceMethod method,
            Http2Headers headers,
            JsonResponseWriter out,
            JsonRequestReader reader) {
        super(exchange, method);
        this.headers = headers;
        this.out = out;
        this.reader = reader;
    }

    void start() {
        begin();
    }

    @Override
    public Http2Headers headers() {
        return headers;
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public void readRequests(int messages) {
        reader.addDemand(messages);
    }

    @Override
    protected void sendMessage(Object message) {
        if (message instanceof MessageBatch batch) {
            batch.forEachMessage(this::sendLine);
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
        JsonText text = print(before, message, after);
        if (text == null) {
            abort(OUT_OF_MEMORY);
            return;
        }
        unreadResponses.incrementAndGet();
        out.writeLine(text, this::markRead);
    }

    private void markRead() {
        if (unreadResponses.decrementAndGet() == 0) {
            onReady();
        }
    }

    /**
     * Prints a message as JSON. Returns null if memory runs out, so that the client gets an error
     * instead of waiting forever.
     */
    private static @Nullable JsonText print(String before, Object message, String after) {
        try {
            JsonText text = new JsonText().append(before);
            if (message instanceof MessagePart part) {
                text.appendUtf8(MessageEncoder.toJson(part));
            } else {
                JsonFieldWriter.PRINTER.appendTo((Message) message, text);
            }
            return text.append(after);
        } catch (OutOfMemoryError _) {
            return null;
        } catch (IOException impossible) {
            throw new IllegalStateException("cannot print the response as JSON", impossible);
        }
    }

    @Override
    protected void finish(@Nullable Object response, Status status, Metadata trailers) {
        exchange.runInOrder(reader::close);
        if (!status.isOk()) {
            out.closeWithError(status, trailers, !method().hasSingleResponse());

        } else if (response instanceof StreamedMessage streamed) {
            out.closeWithBody(streamed);
        } else if (response == null) {
            out.close();
        } else {
            closeWithBody(response);
        }
    }

    private void closeWithBody(Object response) {
        JsonText body = print("", response, "");
        if (body == null) {
            out.closeWithError(OUT_OF_MEMORY, NO_TRAILERS, false);
        } else if (!memory().tryKeepResponse(body.bytes())) {
            out.closeWithError(ResponseErrors.NO_MEMORY, NO_TRAILERS, false);
        } else {
            out.closeWithBody(body);
        }
    }

    @Override
    public boolean isReady() {
        return unreadResponses.get() == 0 && !isClosed();
    }
}
