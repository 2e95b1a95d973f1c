package io.jangada.server.direct;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * A fast-path call whose service asks for the request late, as when it waits for a token to be
 * applied.
 */
final class FastPathCallTest {
    private final Http2ConnectionHandler http2 =
            new Http2ConnectionHandlerBuilder().frameListener(new Http2FrameAdapter()).build();
    private final EmbeddedChannel channel = new EmbeddedChannel(http2);
    private final List<String> events = new ArrayList<>();
    private final List<ServerCall<MessageLite, Object>> startedCalls = new ArrayList<>();
    private boolean broken;
    private Http2Stream stream;
    private FastPathCall call;

    @BeforeEach
    @SuppressWarnings("unchecked")
    void startCall() throws Http2Exception {
        stream = http2.connection().remote().createStream(1, false);
        MethodDescriptor<?, ?> put = KVGrpc.getPutMethod();
        var method =
                ServerMethodDefinition.create(
                        (MethodDescriptor<MessageLite, Object>) put,
                        (serverCall, _) -> {
                            startedCalls.add(serverCall);
                            return new RecordingListener();
                        });
        FastPathConnection connection =
                new FastPathConnection(
                        http2,
                        channel.pipeline().context(http2),
                        Runnable::run,
                        InetAddress.getLoopbackAddress(),
                        null);
        call = new FastPathCall(connection, 1, method, () -> events.add("left"));
        call.start(new Metadata(), PutRequest.getDefaultInstance());
    }

    private void requestMessages() {
        startedCalls.getFirst().request(2);
        channel.runPendingTasks();
    }

    @Test
    void deliversRequestOnceAndOnlyOnDemand() {
        assertThat(events).isEmpty();
        requestMessages();
        requestMessages();
        assertThat(events).containsExactly("request", "end");
    }

    @Test
    void doesNotDeliverRequestAfterCancellation() {
        call.whenEnded(() -> events.add("over"));
        call.onStreamClosed();
        requestMessages();
        assertThat(events).containsExactly("left", "over", "cancelled");
    }

    @Test
    void serviceExceptionEndsCall() {
        broken = true;
        requestMessages();
        assertThat(events).containsExactly("request", "left");
        assertThat(stream.isHeadersSent()).isTrue();
    }

    private final class RecordingListener extends ServerCall.Listener<MessageLite> {
        @Override
        public void onMessage(MessageLite request) {
            events.add("request");
        }

        @Override
        public void onHalfClose() {
            if (broken) {
                throw new IllegalStateException("on purpose");
            }
            events.add("end");
        }

        @Override
        public void onCancel() {
            events.add("cancelled");
        }
    }
}
