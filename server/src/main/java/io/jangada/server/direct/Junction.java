package io.jangada.server.direct;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;
import io.jangada.server.admission.Doorkeeper;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;

import org.jspecify.annotations.Nullable;

/**
 * Keeps the first frames of a call from Armeria. If one of them has all of the request, and the
 * call is let in, Armeria never hears of it. Else it gets what was kept, and says what is wrong, if
 * anything is. Of the connection's event loop.
 */
final class Junction extends Http2FrameListenerDecorator {
    private final Connection connection;
    private final Shortcut shortcut;
    private final Doorkeeper doorkeeper;
    private final Http2Connection streams;
    private final Http2Connection.PropertyKey kept;
    private final Http2Connection.PropertyKey taken;

    /** Headers of a stream up to this one are trailers, whatever they say. */
    private int newest;

    /**
     * Some clients end a request by an empty frame behind its message. Until then that counts
     * against the connection's window, which so bounds what is kept.
     *
     * @param message with its head; null before it has come
     */
    private record Kept(
            Shortcut.Method method, Http2Headers headers, @Nullable ByteBuf message, int padding) {}

    private Junction(Connection connection, Shortcut shortcut, Doorkeeper doorkeeper) {
        super(connection.http2.decoder().frameListener());
        this.connection = connection;
        this.shortcut = shortcut;
        this.doorkeeper = doorkeeper;
        this.streams = connection.http2.connection();
        this.kept = streams.newKey();
        this.taken = streams.newKey();
        this.newest = streams.remote().lastStreamCreated();
    }

    /** From the next call of {@code connection} on. */
    static void at(Connection connection, Shortcut shortcut, Doorkeeper doorkeeper) {
        Junction junction = new Junction(connection, shortcut, doorkeeper);
        connection.http2.decoder().frameListener(junction);
        junction.streams.addListener(
                new Http2ConnectionAdapter() {
                    @Override
                    public void onStreamClosed(Http2Stream stream) {
                        if (stream.getProperty(junction.taken) instanceof DirectCall call) {
                            call.end();
                        }
                    }
                });
    }

    /** Netty tells of all headers in this form. */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last)
            throws Http2Exception {
        Http2Stream stream = streams.stream(id);
        if (id > newest) {
            newest = id;
            Shortcut.Method method = last ? null : shortcut.method(headers);
            if (method != null) {
                stream.setProperty(kept, new Kept(method, headers, null, 0));
                return;
            }
        } else if (stream.removeProperty(kept) instanceof Kept first) {
            int read = handOver(context, id, first);
            boolean _ = streams.local().flowController().consumeBytes(stream, read);
        }
        super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, last);
    }

    @Override
    public int onDataRead(
            ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        Http2Stream stream = streams.stream(id);
        if (!(stream.removeProperty(kept) instanceof Kept first)) {
            return super.onDataRead(context, id, data, padding, last);
        }
        ByteBuf message = first.message;
        if (message == null && Shortcut.isOneMessage(data)) {
            if (!last) {
                ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data));
                stream.setProperty(kept, new Kept(first.method, first.headers, copy, padding));
                return 0;
            }
            if (takes(stream, first, data)) {
                return data.readableBytes() + padding;
            }
        } else if (message != null && last && !data.isReadable() && takes(stream, first, message)) {
            return message.readableBytes() + first.padding + padding;
        }
        return handOver(context, id, first) + super.onDataRead(context, id, data, padding, last);
    }

    /** Returns how many bytes the client may send again at once. */
    private int handOver(ChannelHandlerContext context, int id, Kept first) throws Http2Exception {
        super.onHeadersRead(context, id, first.headers, 0, false);
        ByteBuf message = first.message;
        return message == null ? 0 : super.onDataRead(context, id, message, first.padding, false);
    }

    private boolean takes(Http2Stream stream, Kept first, ByteBuf data) {
        Metadata metadata = Shortcut.metadata(first.headers);
        MessageLite request = metadata == null ? null : first.method.request(data);
        if (metadata == null || request == null) {
            return false;
        }
        Runnable leave = doorkeeper.enter(first.method.path(), data.readableBytes());
        if (leave == null) {
            return false;
        }
        DirectCall call = new DirectCall(connection, stream.id(), first.method.definition(), leave);
        stream.setProperty(taken, call);
        call.begin(metadata, request);
        if (streams.goAwaySent()) { // the connection ends with its last call, perhaps this one
            connection.http2.flush(connection.place);
        }
        return true;
    }
}
