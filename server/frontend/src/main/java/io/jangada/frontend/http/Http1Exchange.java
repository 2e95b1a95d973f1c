package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.HeaderList;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;

import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An exchange over HTTP/1.0 or HTTP/1.1. It ends when its response is written. */
final class Http1Exchange extends HttpExchange {
    /** The start of a target that is a whole URL. Its host counts (RFC 9112, section 3.2.2). */
    private static final Pattern ABSOLUTE_FORM =
            Pattern.compile("(?i)https?://(?:[^/?@]*+@)?([^/?]*+)/?");

    private final HttpRequest request;
    private final Http1Handler http1;
    private boolean keepsConnection;
    private boolean responding;

    Http1Exchange(ClientConnection connection, HttpRequest request, Http1Handler http1) {
        super(connection, convertHeaders(request));
        this.request = request;
        this.http1 = http1;
        this.keepsConnection = HttpUtil.isKeepAlive(request);
        // An exchange over HTTP/1 is never young, so both directions are watched from the start.
        var _ = body();
        connection.slicer().reportTo(output());
    }

    private static HeaderList convertHeaders(HttpRequest request) {
        String target = request.uri();
        String host = request.headers().get(HttpHeaderNames.HOST);
        if (!target.startsWith("/")) {
            Matcher absolute = ABSOLUTE_FORM.matcher(target);
            if (absolute.lookingAt()) {
                host = absolute.group(1);
                target = "/" + target.substring(absolute.end());
                request.headers().set(HttpHeaderNames.HOST, host);
            }
        }
        HeaderList headers = new HeaderList(/* validate= */ false);
        headers.add(":method", request.method().name()).add(":path", target);
        if (host != null) {
            headers.add(":authority", host);
        }
        for (Map.Entry<String, String> header : request.headers()) {
            headers.add(header.getKey().toLowerCase(Locale.ROOT), header.getValue());
        }
        return headers;
    }

    /** Passes a well-formed request to the handler. */
    void begin() {
        if (request.decoderResult().isFailure()) {
            return;
        }
        if (HttpUtil.is100ContinueExpected(request)) {
            ChannelFuture _ =
                    connection.channel.write(
                            new DefaultFullHttpResponse(
                                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            connection.scheduleFlush();
        }
        start();
    }

    /** Ends the connection, because the start of its next request is unknown. */
    void rejectMalformed(Throwable cause) {
        keepsConnection = false;
        body().discard();
        body().receiveEnd();
        if (responding) {
            reset();
            return;
        }
        respond(
                switch (cause) {
                    case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
                    case TooLongHttpHeaderException _ ->
                            HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
                    default -> HttpResponseStatus.BAD_REQUEST;
                });
    }

    boolean keepsConnection() {
        return keepsConnection;
    }

    @Override
    Future<?> sendHeaders(Http2Headers headers, boolean last) {
        responding = true;
        HttpResponse response =
                new DefaultHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.parseLine(headers.status()));
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
                response.headers().add(header.getKey(), header.getValue());
            }
        }
        if (!HttpUtil.isContentLengthSet(response) && !isHead()) {
            // In HTTP/1.0, only the end of the connection can mark the end of the body.
            boolean chunked = request.protocolVersion().isKeepAliveDefault();
            HttpUtil.setTransferEncodingChunked(response, chunked);
            keepsConnection &= chunked;
        }
        keepsConnection &= !http1.isLastRequest();
        if (!keepsConnection) {
            response.headers().set(HttpHeaderNames.CONNECTION, "close");
        } else if (!request.protocolVersion().isKeepAliveDefault()) {
            response.headers().set(HttpHeaderNames.CONNECTION, "keep-alive");
        }
        Future<?> written = connection.channel.write(response);
        return last ? sendData(Unpooled.EMPTY_BUFFER, true) : written;
    }

    @Override
    Future<?> sendData(ByteBuf data, boolean last) {
        return connection.channel.write(
                last ? new DefaultLastHttpContent(data) : new DefaultHttpContent(data));
    }

    @Override
    void onLastWrite(Future<?> written) {
        Future<?> _ =
                written.addListener(_ -> {
                    keepsConnection &= written.isSuccess();
                    end();
                    http1.advance();
                });
    }

    @Override
    void sendReset() {
        connection.closeNow();
    }

    /** The rest of the body has to be read even after the response, to find the next request. */
    @Override
    boolean canReceive() {
        return connection.channel.isActive();
    }

    @Override
    void onBacklogRead(int bytes) {
        http1.advance();
    }

    @Override
    public void upgradeToWebSocket(
            String subprotocol, int frameBytesMax, Consumer<WebSocket> onOpen) {
        if (!AsciiString.contentEquals("13", header(HttpHeaderNames.SEC_WEBSOCKET_VERSION))) {
            addResponseHeader(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13");
            respond(HttpResponseStatus.BAD_REQUEST, TEXT, "the WebSocket version must be 13\n");
            return;
        }
        body().skip(() -> upgrade(subprotocol, frameBytesMax, onOpen));
    }

    private void upgrade(String subprotocol, int frameBytesMax, Consumer<WebSocket> onOpen) {
        RequestBody ofRequest = body();
        WebSocket socket = new WebSocket(this, frameBytesMax);
        body = new RequestBody(this);
        body.read(socket);
        try {
            socket.handshake(request, subprotocol);
        } catch (WebSocketHandshakeException malformed) {
            body = ofRequest;
            respond(HttpResponseStatus.BAD_REQUEST, TEXT, malformed.getMessage() + "\n");
            return;
        }
        responding = true;
        onOpen.accept(socket);
    }
}
