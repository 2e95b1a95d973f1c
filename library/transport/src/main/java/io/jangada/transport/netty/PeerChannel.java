package io.jangada.transport.netty;

import io.jangada.raft.Bytes;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.protocol.PeerProtocol;
import io.jangada.transport.stream.Headers;
import io.jangada.transport.stream.OutboundStream;
import io.jangada.transport.stream.PeerConnection;
import io.jangada.transport.stream.Status;
import io.jangada.transport.stream.StreamListener;
import io.jangada.transport.stream.StreamMessage;
import io.jangada.transport.stream.StreamOpener;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A connection to a port, and the calls that wait for a stream on it. It connects when a call finds
 * no connection, trying the host's addresses in turn. After a GOAWAY, the old connection stays
 * until its calls have ended. Its public methods may be called on any thread; its state belongs to
 * its event loop.
 */
public final class PeerChannel implements PeerConnection {
    static final int WAITING_CALLS_MAX = 10_000;
    static final int DRAINING_CONNECTIONS_MAX = 8;

    final ConnectionExecutor executor;

    private final Address address;
    private final String authority;
    private final @Nullable TlsHandlers tls;
    private final SocketExtension extension;
    private final Duration connectTimeout;
    private final int responseBytesMax;
    private final EventLoop loop;

    /** Checks the certificate files and computes the TLS handshake, off the Raft thread. */
    private final Executor tlsExecutor;

    private final SequencedSet<PeerClientStream> waiting = new LinkedHashSet<>();
    private final Deque<SocketAddress> untried = new ArrayDeque<>();
    private final Set<PeerClientHandler> draining = new LinkedHashSet<>();
    private final CountDownLatch terminated = new CountDownLatch(1);

    private @Nullable PeerClientHandler handler;
    private boolean started;
    private int calls;
    private boolean closesWhenIdle;

    /** Why no call can start any more; null while calls can. */
    private @Nullable Status failure;

    PeerChannel(
            Address address,
            @Nullable PeerTls files,
            Duration connectTimeout,
            int responseBytesMax,
            EventLoop loop,
            Executor tlsExecutor,
            SocketExtension extension) {
        this.extension = extension;
        this.address = address;
        this.authority = HostLookup.authority(address);
        this.tls = files == null ? null : JdkTlsHandlers.forCaller(files);
        this.tlsExecutor = tlsExecutor;
        this.connectTimeout = connectTimeout;
        this.responseBytesMax = responseBytesMax;
        this.loop = loop;
        this.executor = new ConnectionExecutor(() -> loop);
    }

    @Override
    public OutboundStream open(StreamOpener opener) {
        PeerClientStream stream =
                newStream(
                        PeerProtocol.FRAMES,
                        opener.buildHello(),
                        PeerProtocol.BATCH_HEADER_BYTES,
                        opener);
        executor.execute(() -> enqueue(stream, 0));
        return stream;
    }

    @Override
    public void call(
            String method,
            Headers headers,
            Bytes request,
            long timeoutNanos,
            StreamListener listener) {
        PeerClientStream stream = newStream(method, headers, responseBytesMax, listener);
        stream.write(new StreamMessage.Encoded(request));
        stream.halfClose();
        executor.execute(() -> enqueue(stream, Math.max(1, timeoutNanos)));
    }

    /** Starts a call with any number of requests and responses. A timeout of 0 is none. */
    public PeerClientStream start(
            String method, Headers headers, long timeoutNanos, StreamListener listener) {
        PeerClientStream stream = newStream(method, headers, responseBytesMax, listener);
        executor.execute(() -> enqueue(stream, timeoutNanos));
        return stream;
    }

    private PeerClientStream newStream(
            String method, Headers headers, int messageBytesMax, StreamListener listener) {
        return new PeerClientStream(
                this,
                PeerHeaders.request(tls != null, authority, method, headers),
                messageBytesMax,
                listener);
    }

    private void enqueue(PeerClientStream call, long timeoutNanos) {
        calls++;
        if (timeoutNanos > 0) {
            call.setTimeout(timeoutNanos);
        }
        if (failure != null) {
            call.onFailure(failure);
        } else if (waiting.size() == WAITING_CALLS_MAX) {
            call.onFailure(
                    Status.RESOURCE_EXHAUSTED.withDescription(
                            WAITING_CALLS_MAX + " calls are waiting for the peer"));
        } else {
            waiting.add(call);
            connectIfNeeded();
            openWaitingCalls();
        }
    }

    private void connectIfNeeded() {
        if (!started && !waiting.isEmpty()) {
            started = true;
            var _ =
                    HostLookup.resolve(address)
                            .thenAccept(all -> executor.execute(() -> connect(all)));
        }
    }

    void dequeue(PeerClientStream call) {
        waiting.remove(call);
        if (--calls == 0 && closesWhenIdle) {
            executor.executeLater(this::close);
        }
    }

    /** Closes the connection when its calls have ended. */
    public void closeWhenIdle() {
        executor.execute(() -> {
            closesWhenIdle = true;
            if (calls == 0) {
                close();
            }
        });
    }

    void openWaitingCalls() {
        while (handler != null && handler.canOpenStream() && !waiting.isEmpty()) {
            waiting.removeFirst().open(handler);
        }
    }

    private void connect(List<SocketAddress> all) {
        untried.addAll(all);
        String unknown = "Unable to resolve host " + address.host();
        onDisconnected(
                Status.UNAVAILABLE
                        .withDescription(unknown)
                        .withCause(all.isEmpty() ? new UnknownHostException(unknown) : null));
    }

    /** Runs on {@link #tlsExecutor}. A certificate names no IPv6 zone. */
    private void connectWithTls(SocketAddress remote, TlsHandlers factory) {
        try {
            boolean tcp = address.socketPath() == null;
            String host = tcp ? address.host().replaceFirst("%.*", "") : authority;
            int port = tcp ? address.socket().getPort() : -1;
            SslHandler created =
                    factory.newHandler(ByteBufAllocator.DEFAULT, host, port, tlsExecutor);
            executor.execute(() -> connectTo(remote, created));
        } catch (RuntimeException failed) {
            executor.execute(() -> onDisconnected(PeerErrorHandler.toStatus(failed)));
        }
    }

    private void connectTo(SocketAddress remote, @Nullable SslHandler encryption) {
        Channel socket = failure == null ? openSocket(remote) : null;
        if (socket == null) {
            if (encryption != null) {
                ReferenceCountUtil.release(encryption.engine());
            }
            return;
        }
        IoPacer.install(socket);
        if (encryption != null) {
            socket.pipeline().addLast(encryption);
        }
        PeerClientHandler next = new PeerClientHandler(socket, this);
        handler = next;
        socket.pipeline().addLast(next);
        var _ =
                loop.register(socket)
                        .addListener(registered -> {
                            if (!registered.isSuccess()) {
                                onClosed(next, PeerErrorHandler.toStatus(registered.cause()));
                                return;
                            }
                            var _ =
                                    socket.connect(extension.channelAddress(remote))
                                            .addListener(result -> {
                                                if (!result.isSuccess()) {
                                                    next.recordFailure(
                                                            PeerErrorHandler.toStatus(
                                                                    result.cause()));
                                                    NettyPlatform.closeSocket(socket);
                                                }
                                            });
                        });
    }

    private @Nullable Channel openSocket(SocketAddress remote) {
        try {
            Channel socket = NettyPlatform.newChannel(remote);
            configure(socket);
            return socket;
        } catch (ChannelException noDescriptor) {
            onDisconnected(PeerErrorHandler.toStatus(noDescriptor));
            return null;
        }
    }

    private void configure(Channel socket) {
        socket.config().setConnectTimeoutMillis(Math.toIntExact(connectTimeout.toMillis()));
        if (socket instanceof EpollSocketChannel tcp) {
            try {
                tcp.config().setTcpUserTimeout((int) PortKind.PEER.pingTimeout.toMillis());
            } catch (ChannelException _) {
                // Some sandboxes lack the option. The keep-alive ping then finds a dead peer.
            }
        }
    }

    void onConnected() {
        untried.clear();
        openWaitingCalls();
    }

    /** Leaves the connection to its calls, and returns false if too many are draining already. */
    boolean tryDrain(PeerClientHandler old) {
        if (old == handler && draining.size() < DRAINING_CONNECTIONS_MAX) {
            draining.add(old);
            handler = null;
            started = false;
            connectIfNeeded();
        }
        return draining.contains(old);
    }

    void onClosed(PeerClientHandler closed, Status reason) {
        if (draining.remove(closed)) {
            checkTermination();
        } else if (closed == handler) {
            onDisconnected(reason);
        }
    }

    private void checkTermination() {
        if (failure != null && handler == null && draining.isEmpty()) {
            executor.executeLater(terminated::countDown); // after the calls' listeners
        }
    }

    /** Tries the next address, or else fails the waiting calls with {@code reason}. */
    private void onDisconnected(Status reason) {
        handler = null;
        if (failure != null || untried.isEmpty()) {
            started = false;
            failWaitingCalls(reason);
            checkTermination();
        } else if (tls == null) {
            connectTo(untried.remove(), null);
        } else {
            SocketAddress remote = untried.remove();
            tlsExecutor.execute(() -> connectWithTls(remote, tls));
        }
    }

    private void failWaitingCalls(Status reason) {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().onFailure(reason);
        }
    }

    @Override
    public void close() {
        executor.execute(() -> {
            String reason = "the caller closed the connection";
            Status status = Status.UNAVAILABLE.withDescription(reason);
            failure = status;
            failWaitingCalls(status);
            draining.forEach(old -> old.abort(Http2Error.NO_ERROR, reason));
            if (handler == null) {
                onDisconnected(status);
            } else {
                handler.abort(Http2Error.NO_ERROR, reason);
            }
        });
    }

    @Override
    public boolean awaitClosed(long timeoutNanos) throws InterruptedException {
        return terminated.await(timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
