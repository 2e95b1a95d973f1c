package io.jangada.frontend.gateway;

import static io.jangada.frontend.gateway.JsonRequestReader.WEBSOCKET;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.grpc.Status;
import io.jangada.frontend.admission.ResponseErrors;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.encoding.JsonFieldWriter;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestBody;
import io.jangada.frontend.http.WebSocket;
import io.jangada.frontend.http.codec.HeaderList;
import io.jangada.frontend.streaming.PieceWriter;
import io.jangada.frontend.streaming.StreamedMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A call whose messages are JSON. Over HTTP, a unary response is the whole body, each response of a
 * stream is one line and one chunk, and the first decides the status. Over a WebSocket, each
 * request and each response is one message.
 */
final class JsonCall extends ServiceCall {
    private static final Status OUT_OF_MEMORY =
            Status.RESOURCE_EXHAUSTED.withDescription(
                    "the member has too little memory for a response of this size");

    private final HeaderList metadata;
    private final @Nullable WebSocket socket;

    // What surrounds each response.
    private final String before;
    private final String after;

    private boolean responding;

    /**
     * @param metadata those of the exchange's headers that the call's checks and service may see
     */
    JsonCall(
            HttpExchange exchange,
            @Nullable WebSocket socket,
            ServiceMethod method,
            HeaderList metadata) {
        super(exchange, method);
        this.socket = socket;
        this.metadata = metadata;
        this.before = method.hasSingleResponse() ? "" : "{\"result\":";
        this.after = method.hasSingleResponse() ? "" : socket == null ? "}\n" : "}";
    }

    void start(int messageBytesMax) {
        begin();
        if (isClosed()) {
            return;
        }
        RequestBody body = exchange.body();
        if (socket == null) {
            long length = exchange.headers().getLong(HttpHeaderNames.CONTENT_LENGTH, 0);
            body.read(setReader(new JsonRequestReader(this, body, length, messageBytesMax)));
        } else {
            socket.read(setReader(new JsonRequestReader(this, body, WEBSOCKET, messageBytesMax)));
        }
    }

    @Override
    public HeaderList headers() {
        return metadata;
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public String transport() {
        return socket == null ? exchange.jsonTransport() : "websocket";
    }

    @Override
    public ClientKind clientKind() {
        boolean patroni = String.valueOf(exchange.header("user-agent")).startsWith("Patroni/");
        return patroni && transport().equals("json") ? ClientKind.PATRONI : ClientKind.OTHER;
    }

    @Override
    protected ByteBuf encode(Object response) {
        ByteBuf text;
        try {
            text = print(response);
        } catch (OutOfMemoryError _) {
            throw OUT_OF_MEMORY.asRuntimeException();
        }
        if (method().hasSingleResponse() && !memory().tryKeepResponse(text.readableBytes())) {
            throw ResponseErrors.NO_MEMORY.asRuntimeException();
        }
        return text;
    }

    /** The text grows in pieces, so a large one needs neither a second copy nor a single array. */
    private ByteBuf print(Object response) {
        if (response instanceof MessagePart part) {
            return Unpooled.wrappedBuffer(MessageEncoder.toJson(before, part, after));
        }
        ByteString.Output text = ByteString.newOutput();
        try (Writer out = new OutputStreamWriter(text, UTF_8)) {
            JsonFieldWriter.PRINTER.appendTo((Message) response, out.append(before));
            out.append(after);
        } catch (IOException impossible) {
            throw new UncheckedIOException("cannot print the response as JSON", impossible);
        }
        return Unpooled.wrappedBuffer(
                text.toByteString().asReadOnlyByteBufferList().toArray(ByteBuffer[]::new));
    }

    @Override
    protected Future<?> write(ByteBuf response) {
        writeHeaders(HttpResponseStatus.OK, response);
        return writeText(response, true, true);
    }

    /** After a part of a message, only a broken response tells the client that it has failed. */
    @Override
    protected CompletableFuture<Status> writePieces(StreamedMessage response) {
        PieceWriter.Sink sink =
                (piece, first, last) -> {
                    writeHeaders(HttpResponseStatus.OK, null);
                    return writeText(piece, first, last);
                };
        MessageEncoder encoder = MessageEncoder.json(before, response.layout, after);
        return new PieceWriter(response, encoder, exchange.allocator(), eventLoop(), sink)
                .start()
                .whenComplete((status, _) -> {
                    if (!status.isOk() && (responding || !method().hasSingleResponse())) {
                        exchange.reset();
                    }
                });
    }

    @Override
    protected void writeStatus(Status status) {
        if (status.isOk()) {
            writeHeaders(HttpResponseStatus.OK, null);
        } else {
            String json =
                    method().hasSingleResponse()
                            ? JsonErrors.body(status)
                            : "{\"error\":" + JsonErrors.ofStream(status) + after;
            ByteBuf error = Unpooled.copiedBuffer(json, UTF_8);
            writeHeaders(JsonErrors.httpStatus(status), error);
            Future<?> _ = writeText(error, true, true);
        }
        if (socket == null) {
            Future<?> _ = exchange.writeData(Unpooled.EMPTY_BUFFER, true);
        } else {
            socket.close();
        }
    }

    /** A WebSocket is open before its first request, so it has no status. */
    private void writeHeaders(HttpResponseStatus status, @Nullable ByteBuf firstMessage) {
        if (!responding && socket == null) {
            Http2Headers headers = new DefaultHttp2Headers().status(status.codeAsText());
            headers.add(HttpHeaderNames.CONTENT_TYPE, HttpExchange.JSON);
            if (firstMessage != null && method().hasSingleResponse()) {
                headers.addInt(HttpHeaderNames.CONTENT_LENGTH, firstMessage.readableBytes());
            }
            exchange.writeHeaders(headers, false);
        }
        responding = true;
    }

    private Future<?> writeText(ByteBuf text, boolean first, boolean last) {
        return socket == null
                ? exchange.writeData(text, false)
                : socket.writeText(text, first, last);
    }
}
