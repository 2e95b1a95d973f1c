package io.jangada.frontend.http;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.frontend.memory.ClientMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.transport.netty.NettyPlatform;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLEngine;

/** What the requests of one connection share, whatever its protocol. Owned by its event loop. */
final class ClientConnection {
    /** How long after the start of a drain a request that was already sent may still arrive. */
    static final long DRAIN_MILLIS = 200;

    /** The user events that the server fires in a connection's pipeline. */
    enum Event {
        DRAIN,

        /** The socket closes right after this event. */
        EVICT
    }

    final Channel channel;
    final HttpServer server;
    final InetAddress address;
    final ClientMemory memory;
    final StallMonitor stalls;
    final ConnectionTable.Entry entry;
    final ConnectionMeter meter;
    final YoungExchanges youngExchanges;

    /** Whether it does without a table of headers, which only saves time. */
    final boolean compact;

    /** Set before the first request. Other threads also read it. */
    volatile @Nullable SslHandler tls;

    private final Runnable flush = this::flush;
    private @Nullable WriteSlicer slicer;
    private boolean flushScheduled;
    private long writes;
    private long refusedBytes;

    ClientConnection(Channel channel, HttpServer server) {
        ConnectionTable table = server.table;
        this.server = server;
        this.compact = table.exceedsGuarantee();
        this.youngExchanges =
                server.youngExchanges.computeIfAbsent(channel.eventLoop(), YoungExchanges::new);
        this.memory = table.account.newClient();
        this.stalls = new StallMonitor(channel.eventLoop(), memory);
        this.channel = channel;
        this.address = addressOf(channel);
        CallSlot owner = new CallSlot(memory, channel.eventLoop());
        this.entry =
                table.add(
                        server,
                        owner.memory().newReservation(MemoryKind.CONNECTIONS),
                        () -> channel.eventLoop().execute(this::evict));
        this.meter = new ConnectionMeter(this, owner);
        ChannelFuture _ = channel.closeFuture().addListener(_ -> table.remove(entry));
    }

    static InetAddress addressOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    /** Call this only when the protocol is known. */
    WriteSlicer slicer() {
        if (slicer == null) {
            slicer = WriteSlicer.install(channel);
        }
        return slicer;
    }

    /** See {@link RefusalListener#onRejected}. */
    void reportRejection(String reason) {
        SslHandler secured = tls;
        server.refusals.onRejected(
                address,
                secured != null && secured.handshakeFuture().isSuccess()
                        ? secured.engine().getSession()
                        : null,
                reason);
    }

    /** Charges the certificates of a finished handshake, or closes the connection. */
    void chargeCertificates(SSLEngine engine) {
        List<Certificate> chain = ClientCertificates.chainOf(engine.getSession());
        if (chain.isEmpty()) {
            return;
        }
        if (!server.table.certificates.add(chain)) {
            channel.eventLoop().execute(this::evict);
        }
        ChannelFuture _ =
                channel.closeFuture().addListener(_ -> server.table.certificates.remove(chain));
    }

    /** Refuses a call and counts its heap, because it has no reservation. */
    void refuse(HttpExchange exchange) {
        long bytes =
                CallMemory.CALL_BYTES - CallMemory.INCLUDED_BYTES + exchange.headers().heapBytes();
        refusedBytes += bytes;
        exchange.whenEnded(() -> refusedBytes -= bytes);
        server.handler.refuse(exchange);
    }

    /** Returns the heap of the refused calls whose responses are unsent. */
    long refusedBytes() {
        return refusedBytes;
    }

    /** Returns how often a flush was asked for, which every write of a call does. */
    long writes() {
        return writes;
    }

    /** Closes at once. Over HTTP/2, a GOAWAY shows which calls the client can safely retry. */
    void evict() {
        if (channel.isActive()) {
            channel.pipeline().fireUserEventTriggered(Event.EVICT);
            NettyPlatform.closeSocket(channel);
        }
    }

    /**
     * Flushes after the tasks that the event loop already has, so that their responses leave in one
     * system call. Flushing at once would also run the callbacks of other requests inside this one.
     */
    void scheduleFlush() {
        writes++;
        if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(flush);
        }
    }

    /** Runs {@code task} on the event loop after a delay, even if the connection has closed. */
    void runAfter(long millis, Runnable task) {
        Future<?> _ = channel.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    /** Closes without waiting for unsent data. */
    void closeNow() {
        NettyPlatform.closeSocket(channel);
    }

    private void flush() {
        flushScheduled = false;
        channel.flush();
    }
}
