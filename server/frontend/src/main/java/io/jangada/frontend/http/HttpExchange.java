package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.HeaderList;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import javax.net.ssl.SSLSession;

/**
 * One request and its response, over HTTP/1.1 or HTTP/2. Headers have the form of HTTP/2 in both.
 * Owned by the connection's event loop, unless a method says otherwise.
 *
 * <p>A {@link RequestBody} and a {@link ResponseOutput} watch a client that is slow to send or to
 * read. A short call needs neither, so they are created on demand.
 */
public abstract sealed class HttpExchange extends CallSlot permits Http1Exchange, Http2Exchange {
    public static final String TEXT = "text/plain; charset=utf-8";
    public static final String JSON = "application/json";

    /** See {@link #isYoung}. */
    public static final long YOUNG_MILLIS_MAX = 200;

    private static final HeaderList NO_HEADERS = new HeaderList(false);

    private record EndAction(Runnable action, @Nullable EndAction earlier) {}

    final ClientConnection connection;
    private final EventLoop eventLoop;
    @Nullable RequestBody body;
    private @Nullable ResponseOutput output;
    @Nullable ExchangeListener call;

    private HeaderList headers;
    private final String target;

    // Written under this object's lock.
    private volatile boolean ended;
    private volatile int queuedTasks;
    private @Nullable EndAction lastEndAction;
    private @Nullable Http2Headers extraResponseHeaders;

    /** Whether the response was finished or abandoned, so that nothing more is written. */
    private boolean responseClosed;

    HttpExchange(ClientConnection connection, HeaderList headers) {
        super(connection.memory, connection.channel.eventLoop());
        this.connection = connection;
        this.eventLoop = connection.channel.eventLoop();
        this.headers = headers;
        this.target = String.valueOf(headers.path());
    }

    @Override
    protected final boolean isVital() {
        return VitalRoutes.contains(target);
    }

    /** Returns the request's headers, whose names are in lower case. */
    public final HeaderList headers() {
        return headers;
    }

    /** Frees the request's headers. Only {@link #target} stays. */
    public final void dropHeaders() {
        headers = NO_HEADERS;
    }

    /** Returns the first value of a header, by its name in lower case. */
    public final @Nullable String header(CharSequence name) {
        CharSequence value = headers.get(name);
        return value == null ? null : value.toString();
    }

    public final String method() {
        return String.valueOf(headers.method());
    }

    /** Returns the path and the query as the client sent them. */
    public final String target() {
        return target;
    }

    /** Returns the request's body, which is discarded unless the handler reads it at once. */
    public final RequestBody body() {
        if (body == null) {
            body = new RequestBody(this);
            if (call != null && !responseClosed) {
                call.onBodyOpened(body);
            }
            body.updateTransfer();
        }
        return body;
    }

    final ResponseOutput output() {
        if (output == null) {
            output = new ResponseOutput(this);
        }
        return output;
    }

    /**
     * Returns whether the exchange began so recently that it has no timers yet. That ends within
     * {@link #YOUNG_MILLIS_MAX}, with {@link ExchangeListener#onAged}.
     */
    public boolean isYoung() {
        return false;
    }

    /** Names the way of a request in JSON: {@code json} or {@code console}. */
    public final String jsonTransport() {
        RequestTarget parsed = RequestTarget.parse(target());
        return parsed != null && parsed.path().startsWith("/console/") ? "console" : "json";
    }

    /**
     * Notes that a service's call answers the request, so that the {@link RefusalListener} is not
     * called for it.
     */
    public final void setCall(ExchangeListener listener) {
        call = listener;
        if (ended) {
            listener.onEnded();
        }
    }

    /** See {@link RefusalListener#onRejected}. */
    public final void reportRejection(String reason) {
        connection.reportRejection(reason);
    }

    /** Notes that the request is rejected for overload; see {@link ReadGate}. */
    public void markShed() {}

    public final EventLoop eventLoop() {
        return eventLoop;
    }

    public final Executor blockingExecutor() {
        return connection.server.blockingExecutor;
    }

    public final ByteBufAllocator allocator() {
        return connection.channel.alloc();
    }

    /** Returns the loopback address for a client on a Unix domain socket. */
    public final InetAddress clientAddress() {
        return connection.address;
    }

    /** Returns the port that has accepted the connection. */
    public final @Nullable Channel listener() {
        return connection.channel.parent();
    }

    /** Returns null if the connection does not use TLS. */
    public final @Nullable SSLSession sslSession() {
        SslHandler tls = connection.tls;
        return tls == null ? null : tls.engine().getSession();
    }

    /**
     * Runs {@code task} on the event loop, after the tasks that were passed earlier, and at once if
     * that is possible. Thread-safe.
     */
    public final void runInOrder(Runnable task) {
        if (canRunAtOnce()) {
            task.run();
            return;
        }
        addQueuedTasks(1);
        eventLoop()
                .execute(() -> {
                    addQueuedTasks(-1);
                    runGuarded(task);
                });
    }

    /** Returns whether {@link #runInOrder} would run a task at once. Thread-safe. */
    public final boolean canRunAtOnce() {
        return queuedTasks == 0 && eventLoop.inEventLoop();
    }

    private synchronized void addQueuedTasks(int tasks) {
        queuedTasks += tasks;
    }

    /**
     * Reserves a response that can be built again. If this returns false, the caller drops the
     * response, and {@code retry} runs on the event loop when there is room. Thread-safe.
     */
    public final boolean reserveResponseOrRetry(long bytes, Runnable retry) {
        return memory().tryKeepResponse(bytes)
                || memory().resizeOrWait(
                                memory().response(),
                                CallMemory.RESPONSE_COPIES * bytes,
                                _ -> runGuarded(retry));
    }

    /** Marks the response as a stream, whose client may pause; see {@link ResponseOutput}. */
    public final void allowPauses() {
        output().allowPauses();
    }

    /** Adds a header to whichever response follows. */
    public final void addResponseHeader(CharSequence name, String value) {
        if (extraResponseHeaders == null) {
            extraResponseHeaders = new DefaultHttp2Headers();
        }
        extraResponseHeaders.add(name, value);
    }

    /** Sends a whole response whose text is the status. Thread-safe. */
    public final void respond(HttpResponseStatus status) {
        respond(status, TEXT, status.toString());
    }

    /** Sends a whole response, or status 429 if it is long and memory is short. Thread-safe. */
    public final void respond(HttpResponseStatus status, String contentType, String text) {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (!memory().tryKeepResponse(content.length)) {
            respond(HttpResponseStatus.TOO_MANY_REQUESTS);
            return;
        }
        Http2Headers response =
                new DefaultHttp2Headers()
                        .status(status.codeAsText())
                        .add(HttpHeaderNames.CONTENT_TYPE, contentType)
                        .addInt(HttpHeaderNames.CONTENT_LENGTH, content.length);
        runInOrder(() -> {
            writeHeaders(response, false);
            Future<?> _ = writeData(Unpooled.wrappedBuffer(content), true);
        });
    }

    /** Writes the response's headers or, over HTTP/2 and after its data, its trailers. */
    public final void writeHeaders(Http2Headers response, boolean last) {
        if (responseClosed) {
            return;
        }
        if (call == null) {
            connection.server.refusals.onResponse(this, response);
        }
        Http2Headers extra = extraResponseHeaders;
        extraResponseHeaders = null;
        Future<?> written = sendHeaders(extra == null ? response : extra.add(response), last);
        if (last) {
            long bytes = 0;
            for (Map.Entry<CharSequence, CharSequence> field : response) {
                bytes += HeaderList.heapBytesOf(field.getKey(), field.getValue());
            }
            output().track(written, bytes);
        }
        afterWrite(written, last);
    }

    /**
     * Writes a part of the response's body, which is one chunk in HTTP/1.1, and releases {@code
     * data}. The result succeeds when the socket has taken it, and fails if the client has gone.
     */
    public final Future<?> writeData(ByteBuf data, boolean last) {
        if (responseClosed) {
            data.release();
            return eventLoop().newFailedFuture(new ClosedChannelException());
        }
        if (isHead()) {
            data.skipBytes(data.readableBytes());
        }
        int bytes = data.readableBytes();
        Future<?> written = sendData(data, last);
        output().track(written, bytes);
        afterWrite(written, last);
        return written;
    }

    /** Runs {@code action} when the socket has taken a write, and never if the write fails. */
    public static void whenSent(Future<?> write, Runnable action) {
        Future<?> _ =
                write.addListener(_ -> {
                    if (write.isSuccess()) {
                        action.run();
                    }
                });
    }

    final boolean isHead() {
        return AsciiString.contentEquals("HEAD", headers.method());
    }

    final boolean isResponseClosed() {
        return responseClosed;
    }

    final void closeResponse() {
        responseClosed = true;
        if (body != null) {
            body.discard();
        }
    }

    private void afterWrite(Future<?> written, boolean last) {
        connection.scheduleFlush();
        if (last) {
            closeResponse();
            onLastWrite(written);
        }
    }

    /**
     * Switches the connection to the WebSocket protocol, or responds with an error. The exchange
     * then lasts as long as the connection.
     *
     * @param subprotocol the subprotocol to accept if the client offers it
     */
    public void upgradeToWebSocket(
            String subprotocol, int frameBytesMax, Consumer<WebSocket> onOpen) {
        respond(HttpResponseStatus.BAD_REQUEST, TEXT, "a WebSocket requires HTTP/1.1\n");
    }

    /** Drops what is unsent of the response. HTTP/1.1 can do so only by closing the connection. */
    public final void reset() {
        if (!hasEnded()) {
            closeResponse();
            sendReset();
        }
    }

    /** Returns whether the whole response was sent or the client has gone. Thread-safe. */
    public final boolean hasEnded() {
        return ended;
    }

    /** Runs {@code action} when the exchange has ended, before the earlier ones. Thread-safe. */
    public final void whenEnded(Runnable action) {
        synchronized (this) {
            if (!ended) {
                lastEndAction = new EndAction(action, lastEndAction);
                return;
            }
        }
        runGuarded(action);
    }

    abstract Future<?> sendHeaders(Http2Headers response, boolean last);

    abstract Future<?> sendData(ByteBuf data, boolean last);

    abstract void onLastWrite(Future<?> written);

    abstract void sendReset();

    /**
     * Called when the handler has read bytes that had to wait, so that the client may send more.
     */
    abstract void onBacklogRead(int bytes);

    /** Returns whether more of the body can still arrive. */
    abstract boolean canReceive();

    /** See {@link RequestBody#expect}. */
    void widenWindow(int bytes) {}

    final void start() {
        try {
            if (tryTakeSlot(headers.heapBytes())) {
                connection.server.handler.handle(this);
            } else {
                markShed();
                connection.refuse(this);
            }
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
        }
    }

    final void end() {
        closeResponse();
        EndAction last;
        synchronized (this) {
            last = lastEndAction;
            lastEndAction = null;
            ended = true;
        }
        for (EndAction next = last; next != null; next = next.earlier) {
            runGuarded(next.action);
        }
        try {
            if (call != null) {
                call.onEnded();
            }
        } catch (RuntimeException | OutOfMemoryError fault) {
            log(fault);
        }
        if (body != null) {
            body.updateTransfer();
        }
        releaseSlot();
    }

    final void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
        }
    }

    /** A bug in a handler ends its own request, and not the others of an HTTP/2 connection. */
    final void fail(Throwable fault) {
        log(fault);
        reset();
    }

    static void log(Throwable fault) {
        System.getLogger(HttpExchange.class.getName())
                .log(
                        System.Logger.Level.ERROR,
                        "a request failed with an unexpected exception",
                        fault);
    }
}
