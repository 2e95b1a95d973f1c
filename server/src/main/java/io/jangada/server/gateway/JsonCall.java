package io.jangada.server.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.streaming.JsonEncoding;
import io.jangada.server.streaming.MessageBatch;
import io.jangada.server.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A gRPC call whose messages are JSON. A unary response is the whole body. Each response of a
 * stream is one line. A response is a protobuf message, a {@link MessageBatch} or a {@link
 * StreamedMessage}.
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

    private final MethodDescriptor<Q, A> method;
    private final CallContext context;
    private final boolean streaming;
    private final JsonResponseWriter out;
    private final int messageBytesMax;
    private final IntConsumer onDemand;

    /**
     * The number of responses that the client has not read. Updated by the responding thread and
     * the event loop.
     */
    private final AtomicInteger unreadResponses = new AtomicInteger();

    /** Used by the responding threads, one at a time. */
    private @Nullable A unaryResponse;

    private volatile boolean closed;
    private volatile boolean cancelled;

    /** Owned by the event loop. */
    private Listener<Q> listener = new Listener<>() {};

    /**
     * @param messageBytesMax the size limit for a request in protobuf encoding
     * @param onDemand receives the service's demand for further requests
     */
    JsonCall(
            MethodDescriptor<Q, A> method,
            CallContext context,
            JsonResponseWriter out,
            int messageBytesMax,
            IntConsumer onDemand) {
        this.method = method;
        this.context = context;
        this.out = out;
        this.messageBytesMax = messageBytesMax;
        this.onDemand = onDemand;
        this.streaming = !method.getType().serverSendsOneMessage();
    }

    /** Starts the service. */
    void start(ServerCallHandler<Q, A> service, Metadata metadata) {
        context.whenEnded(this::onEnded);
        runService(() -> {
            listener = service.startCall(this, metadata);
            listener.onReady();
        });
    }

    private void runService(Runnable step) {
        try {
            context.runInContext(step);
        } catch (StatusRuntimeException rejected) {
            abort(rejected.getStatus());
        } catch (RuntimeException | OutOfMemoryError fault) {
            abort(CallContext.logFailure(fault));
        }
    }

    /** Ends the call with {@code status}, unless it is closed. The service sees a cancellation. */
    void abort(Status status) {
        if (!closed) {
            cancelled = true;
            close(status, new Metadata());
            context.eventLoop().execute(this::notifyEnd);
        }
    }

    private void onEnded() {
        if (!closed) {
            closed = true;
            cancelled = true;
        }
        notifyEnd();
    }

    private void notifyEnd() {
        Listener<Q> last = listener;
        listener = new Listener<>() {};
        runService(cancelled ? last::onCancel : last::onComplete);
    }

    void halfClose() {
        if (!closed) {
            runService(listener::onHalfClose);
        }
    }

    /** Parses and delivers one request. Returns false if it is invalid, which ends the call. */
    boolean deliver(String json) {
        PrototypeMarshaller<Q> marshaller = (PrototypeMarshaller<Q>) method.getRequestMarshaller();
        Q prototype = Objects.requireNonNull(marshaller.getMessagePrototype());
        Message request;
        try {
            request = read(json, prototype);
        } catch (InvalidProtocolBufferException malformed) {
            abort(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()));
            return false;
        }
        @SuppressWarnings("unchecked")
        Q built = (Q) request;
        if (built.getSerializedSize() > messageBytesMax) {
            rejectTooLarge();
            return false;
        }
        if (!closed) {
            runService(() -> listener.onMessage(built));
        }
        return !closed;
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
        abort(
                Status.RESOURCE_EXHAUSTED.withDescription(
                        "the request is larger than the limit of " + messageBytesMax + " bytes"));
    }

    @Override
    public void request(int messages) {
        onDemand.accept(messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    @SuppressWarnings("unchecked") // A batch sends messages of the method's response type.
    public void sendMessage(A message) {
        if (closed) {
            drop(message);
        } else if (!streaming) {
            unaryResponse = message;
        } else if (message instanceof MessageBatch batch) {
            batch.sendMessages((ServerCall<Q, Object>) this);
        } else {
            sendLine(message);
        }
    }

    private static void drop(@Nullable Object message) {
        if (message instanceof StreamedMessage streamed) {
            streamed.close();
        }
    }

    private void sendLine(A message) {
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
        A response = unaryResponse;
        unaryResponse = null; // It may be large, and the client may read its text slowly.
        if (closed) {
            drop(response);
            return;
        }
        closed = true;
        if (!status.isOk()) {
            drop(response);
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
        } else {
            out.closeWithBody(body);
        }
    }

    @Override
    public boolean isReady() {
        return unreadResponses.get() == 0 && !closed;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
