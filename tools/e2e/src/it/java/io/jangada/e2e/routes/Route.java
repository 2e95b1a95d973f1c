package io.jangada.e2e.routes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Empty;

import java.nio.ByteBuffer;

/**
 * A path on a member's client port, and one way to reach it.
 *
 * @param streamsRequests whether a call may have many requests
 * @param streamsResponses whether a call may stay open, with any number of responses
 */
record Route(
        Transport transport,
        String path,
        Descriptor requestType,
        boolean streamsRequests,
        boolean streamsResponses) {
    enum Transport {
        GRPC,
        JSON,
        WEBSOCKET,
        /** JSON over HTTP/2, as a browser sends it. */
        CONSOLE,
        /** Metrics, health checks and the console's files. */
        PAGE,
        PAGE_HTTP2;

        boolean isHttp2() {
            return this == GRPC || this == CONSOLE || this == PAGE_HTTP2;
        }

        String httpMethod() {
            return this == GRPC || this == JSON || this == CONSOLE ? "POST" : "GET";
        }
    }

    static Route of(Transport transport, String path, MethodDescriptor method) {
        return new Route(
                transport,
                path,
                method.getInputType(),
                method.isClientStreaming(),
                method.isServerStreaming());
    }

    static Route page(Transport transport, String path) {
        return new Route(transport, path, Empty.getDescriptor(), false, false);
    }

    /** Adds what precedes one request on the wire. A WebSocket frame gets a mask of zeros. */
    ByteString frame(ByteString request) {
        ByteBuffer prefix = ByteBuffer.allocate(14);
        int size = request.size();
        if (transport == Transport.GRPC) {
            prefix.put((byte) 0).putInt(size);
        } else if (transport == Transport.WEBSOCKET) {
            prefix.put((byte) 0x81);
            if (size < 126) {
                prefix.put((byte) (0x80 | size));
            } else if (size < 1 << 16) {
                prefix.put((byte) 0xfe).putShort((short) size);
            } else {
                prefix.put((byte) 0xff).putLong(size);
            }
            prefix.putInt(0);
        }
        return ByteString.copyFrom(prefix.flip()).concat(request);
    }

    @Override
    public String toString() {
        return transport + " " + path;
    }
}
