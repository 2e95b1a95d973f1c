package io.jangada.server.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.stream.ClosedStreamException;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.server.streaming.JsonEncoding;
import io.jangada.server.streaming.PieceWriter;
import io.jangada.server.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A gRPC call whose messages are JSON. A unary response is the whole body. Each response of a
 * stream is one line. A response is a protobuf message or a {@link StreamedMessage}.
 */
final class JsonCall<Q extends Message, A> extends ServerCall<Q, A> {
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    /** etcd rejects a byte order mark too, and Gson can loop forever after several of them. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private static final Pattern ESCAPED = Pattern.compile("\\\\.");
    private static final Set<String> LINE_ENDS = Set.of("\\n", "\\r");

    private static final Status OUT_OF_MEMORY =
            Status.RESOURCE_EXHAUSTED.withDescription(
                    "the member has too little memory for a response of this size");

    /** Never modified. */
    private static final Metadata NO_TRAILERS = new Metadata();

    private final MethodDescriptor<Q, A> method;
    private final boolean streaming;
    private final JsonResponseSink out;
    private final int messageBytesMax;
    private final IntConsumer onDemand;
    private final ScheduledExecutorService loop;

    /**
     * The number of responses that the client has not read. Updated by the responding thread and
     * the event loop.
     */
    private final AtomicInteger unreadResponses = new AtomicInteger();

    // Used by the responding threads, one at a time.
    private @Nullable A unaryResponse;
    private boolean statusSent;

    /** Completes when all that was sent so far is written. Only a streamed message delays it. */
    private CompletableFuture<?> written = CompletableFuture.completedFuture(Status.OK);

    private volatile boolean closed;
    private volatile ServerCall.@Nullable Listener<Q> listener;

    /**
     * @param messageBytesMax the size limit for a request in protobuf encoding
     * @param onDemand receives the service's demand for further requests
     */
    JsonCall(
            MethodDescriptor<Q, A> method,
            JsonResponseSink out,
            int messageBytesMax,
            IntConsumer onDemand,
            ScheduledExecutorService loop) {
        this.loop = loop;
        this.method = method;
        this.out = out;
        this.messageBytesMax = messageBytesMax;
        this.onDemand = onDemand;
        this.streaming = !method.getType().serverSendsOneMessage();
    }

    /** Connects the service's listener to the call. */
    void start(ServerCall.Listener<Q> serviceListener) {
        listener = serviceListener;
        var _ =
                out.stream()
                        .whenComplete()
                        .handle((_, failure) -> {
                            if (failure == null) {
                                serviceListener.onComplete();
                            } else {
                                closed = true;
                                serviceListener.onCancel();
                            }
                            return null;
                        });
        serviceListener.onReady();
    }

    /** Parses and delivers one request. Returns false if it is invalid, which ends the call. */
    boolean deliver(String json) {
        PrototypeMarshaller<Q> marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
        Q prototype = Objects.requireNonNull(marshaller.getMessagePrototype());
        Message request;
        try {
            request = read(json, prototype);
        } catch (InvalidProtocolBufferException malformed) {
            close(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()), new Metadata());
            return false;
        }
        @SuppressWarnings("unchecked")
        Q built = (Q) request;
        if (built.getSerializedSize() > messageBytesMax) {
            rejectTooLarge();
            return false;
        }
        Objects.requireNonNull(listener).onMessage(built);
        return true;
    }

    /**
     * Parses a request. Many tools put line breaks in or after base64, and etcd accepts them. They
     * are removed only if the text does not parse as it is.
     */
    private static Message read(String json, Message prototype)
            throws InvalidProtocolBufferException {
        if (json.startsWith(BYTE_ORDER_MARK)) {
            throw new InvalidProtocolBufferException(
                    "invalid character 'ï' looking for beginning of value");
        }
        JsonValidator.validate(json, prototype.getDescriptorForType());
        try {
            return parse(json, prototype);
        } catch (InvalidProtocolBufferException malformed) {
            String joined =
                    ESCAPED.matcher(json)
                            .replaceAll(found ->
                                    LINE_ENDS.contains(found.group())
                                            ? ""
                                            : Matcher.quoteReplacement(found.group()));
            if (joined.length() == json.length()) {
                throw malformed;
            }
            return parse(joined, prototype);
        }
    }

    private static Message parse(String json, Message prototype)
            throws InvalidProtocolBufferException {
        if (prototype instanceof TxnRequest
                && (json.contains("request_txn") || json.contains("requestTxn"))) {
            return NestedTxnJson.parse(json, PARSER);
        }
        Message.Builder request = prototype.newBuilderForType();
        PARSER.merge(json, request);
        return request.build();
    }

    /** Ends the call because a request exceeds the size limit. */
    void rejectTooLarge() {
        close(
                Status.RESOURCE_EXHAUSTED.withDescription(
                        "the request is larger than the limit of " + messageBytesMax + " bytes"),
                new Metadata());
    }

    @Override
    public void request(int messages) {
        onDemand.accept(messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {
        if (!streaming) {
            unaryResponse = message;
            return;
        }
        String before = "{\"result\":";
        String after = "}" + out.separator();
        if (message instanceof StreamedMessage streamed) {
            unreadResponses.incrementAndGet();
            writeStreamed(before, streamed, after);
            written = written.thenRun(this::markRead);
            return;
        }
        JsonText text = print(before, (Message) message, after);
        if (text == null) {
            close(OUT_OF_MEMORY, new Metadata());
            // Otherwise the service would keep the stream running without a client.
            Objects.requireNonNull(listener).onCancel();
            return;
        }
        unreadResponses.incrementAndGet();
        written =
                written.thenRun(() -> {
                    sendStatus(HttpStatus.OK, text, NO_TRAILERS);
                    out.text().accept(text);
                    var _ = out.stream().whenConsumed().thenRun(this::markRead);
                });
    }

    private void markRead() {
        if (unreadResponses.decrementAndGet() == 0) {
            Objects.requireNonNull(listener).onReady();
        }
    }

    /** Writes a streamed message after the earlier responses. Its length is unknown. */
    private void writeStreamed(String before, StreamedMessage message, String after) {
        PieceWriter.Sink sink =
                (piece, first, last) -> {
                    sendStatus(HttpStatus.OK, JsonResponseSink.UNKNOWN_LENGTH, NO_TRAILERS);
                    return out.pieces().write(piece, first, last);
                };
        written =
                written.thenCompose(_ -> PieceWriter.writeJson(before, message, after, loop, sink))
                        .thenAccept(status -> {
                            if (!status.isOk()) {
                                endIncomplete(status);
                            }
                        });
    }

    /** After a part of a message, only a broken response tells the client that it has failed. */
    private void endIncomplete(Status status) {
        if (statusSent || streaming) {
            out.stream().abort(ClosedStreamException.get());
        } else {
            sendError(status, NO_TRAILERS);
            out.stream().close();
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

    /** Sends the HTTP status once, with the content length unless the response is a stream. */
    private void sendStatus(HttpStatus status, JsonText first, Metadata trailers) {
        sendStatus(status, streaming ? JsonResponseSink.UNKNOWN_LENGTH : first.bytes(), trailers);
    }

    private void sendStatus(HttpStatus status, long bytes, Metadata trailers) {
        if (!statusSent) {
            statusSent = true;
            out.status().write(status, bytes, trailers);
        }
    }

    /** Cancels the call because the client has gone. */
    void cancel() {
        if (!closed) {
            closed = true;
            Objects.requireNonNull(listener).onCancel();
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (closed) {
            return;
        }
        closed = true;
        A response = status.isOk() ? unaryResponse : null;
        unaryResponse = null; // It may be large, and the client may read its text slowly.
        if (response instanceof StreamedMessage streamed) {
            writeStreamed("", streamed, "");
            written = written.thenRun(out.stream()::close);
        } else {
            written = written.thenRun(() -> finish((Message) response, status, trailers));
        }
    }

    private void finish(@Nullable Message response, Status status, Metadata trailers) {
        JsonText body = response != null ? print("", response, "") : new JsonText();
        if (body == null) {
            sendError(OUT_OF_MEMORY, NO_TRAILERS);
        } else if (status.isOk()) {
            sendStatus(HttpStatus.OK, body, NO_TRAILERS);
            out.text().accept(body);
        } else {
            sendError(status, trailers);
        }
        out.stream().close();
    }

    private void sendError(Status status, Metadata trailers) {
        JsonText text =
                new JsonText()
                        .append(
                                streaming
                                        ? JsonErrors.line(status) + out.separator()
                                        : JsonErrors.body(status));
        sendStatus(JsonErrors.httpStatus(status), text, trailers);
        out.text().accept(text);
    }

    @Override
    public boolean isReady() {
        return unreadResponses.get() == 0 && !closed;
    }

    @Override
    public boolean isCancelled() {
        return closed && !out.stream().isOpen();
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
