package io.jangada.server.direct;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.jangada.server.admission.AdmissionController;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The fast path for small unary calls, which bypasses Armeria. This class knows the eligible
 * methods and recognises their requests.
 */
public final class UnaryFastPath {
    /** The gRPC prefix of each message: a compression flag and the length. */
    static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private static final AttributeKey<Boolean> INSTALLED =
            AttributeKey.valueOf(UnaryFastPath.class, "OPEN");
    private static final Set<String> CONTENT_TYPES =
            Set.of("application/grpc", "application/grpc+proto");

    /** Headers that clients send with every call and no service reads. */
    private static final Set<String> IGNORED_HEADERS =
            Set.of("content-type", "te", "user-agent", "grpc-accept-encoding");

    private final Map<String, UnaryMethod> methods = new HashMap<>();
    private final AdmissionController admission;

    /** A unary method that the fast path serves. */
    record UnaryMethod(
            String path,
            ServerMethodDefinition<MessageLite, Object> definition,
            Parser<? extends MessageLite> parser) {
        /** Parses the bytes after the gRPC prefix. Returns null if they are not a valid request. */
        @Nullable MessageLite parseRequest(ByteBuf message) {
            int offset = message.readerIndex() + PREFIX_BYTES;
            try {
                return parser.parseFrom(
                        ByteBufUtil.getBytes(message, offset, message.writerIndex() - offset));
            } catch (InvalidProtocolBufferException malformed) {
                return null;
            }
        }
    }

    /**
     * @param service a protobuf service, including its interceptors; the fast path serves its unary
     *     methods
     */
    @SuppressWarnings("unchecked")
    public UnaryFastPath(ServerServiceDefinition service, AdmissionController admission) {
        this.admission = admission;
        for (ServerMethodDefinition<?, ?> each : service.getMethods()) {
            var definition = (ServerMethodDefinition<MessageLite, Object>) each;
            MethodDescriptor<MessageLite, Object> method = definition.getMethodDescriptor();
            if (method.getType() == MethodDescriptor.MethodType.UNARY) {
                var requests = (PrototypeMarshaller<MessageLite>) method.getRequestMarshaller();
                MessageLite prototype = Objects.requireNonNull(requests.getMessagePrototype());
                String path = '/' + method.getFullMethodName();
                methods.put(path, new UnaryMethod(path, definition, prototype.getParserForType()));
            }
        }
    }

    /**
     * Wraps {@code grpc} so that the first call on an HTTP/2 connection enables the fast path for
     * the following calls.
     */
    public HttpService decorate(HttpService grpc) {
        return grpc.decorate((delegate, call, request) -> {
            install(call);
            return delegate.serve(call, request);
        });
    }

    private void install(ServiceRequestContext call) {
        Channel channel = call.log().partial().channel();
        if (channel == null || channel.attr(INSTALLED).setIfAbsent(true) != null) {
            return;
        }
        ChannelHandlerContext handlerContext =
                channel.pipeline().context(Http2ConnectionHandler.class);
        if (handlerContext != null
                && handlerContext.handler() instanceof Http2ConnectionHandler http2) {
            FastPathFrameListener.install(
                    new FastPathConnection(
                            http2,
                            handlerContext,
                            call.blockingTaskExecutor().withoutContext(),
                            call.remoteAddress().getAddress(),
                            call.sslSession()),
                    this,
                    admission);
        }
    }

    /**
     * Returns the method that {@code headers} call, or null unless they are ordinary gRPC headers
     * for an eligible method.
     */
    @Nullable UnaryMethod findMethod(Http2Headers headers) {
        UnaryMethod method = methods.get(String.valueOf(headers.path()));
        return method != null
                        && "POST".equals(String.valueOf(headers.method()))
                        && CONTENT_TYPES.contains(String.valueOf(headers.get("content-type")))
                ? method
                : null;
    }

    /** Returns whether {@code data} is exactly one uncompressed gRPC message with its prefix. */
    static boolean isOneMessage(ByteBuf data) {
        int offset = data.readerIndex();
        int bytes = data.readableBytes() - PREFIX_BYTES;
        return bytes >= 0 && data.getByte(offset) == 0 && data.getInt(offset + 1) == bytes;
    }

    /** Returns the text metadata of a call, or null if a header is unusual for gRPC. */
    static @Nullable Metadata metadata(Http2Headers headers) {
        Metadata metadata = new Metadata();
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            String name = header.getKey().toString();
            if (name.startsWith(":")
                    || IGNORED_HEADERS.contains(name)
                    || name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                continue;
            }
            String value = header.getValue().toString();
            if (name.equals("grpc-encoding") && !value.equals("identity")) {
                return null;
            }
            try {
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
            } catch (IllegalArgumentException invalidKey) {
                return null;
            }
        }
        return metadata;
    }
}
