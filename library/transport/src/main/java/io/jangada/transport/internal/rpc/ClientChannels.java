package io.jangada.transport.internal.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.socket.ClientSockets;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A client's connections to client ports. Its {@link #loop} owns the state and completes the calls.
 */
public final class ClientChannels implements AutoCloseable {
    private static final int CHANNELS_MAX = 1024;

    /** Silence is counted in checks, so that a pause of the client's own process is none. */
    private static final int SILENT_CHECKS_MAX = 8;

    private final ClientSockets sockets = new ClientSockets();
    private final LinkedHashMap<Address, ReconnectingChannel> channels =
            new LinkedHashMap<>(16, 0.75f, true);
    private final @Nullable PeerTls tls;

    public ClientChannels(@Nullable PeerTls tls) {
        this.tls = tls;
    }

    public ScheduledExecutorService loop() {
        return sockets.loop();
    }

    /**
     * Sends a request that may get {@link PartialResponses}. The future fails with a {@link
     * CallFailure}.
     *
     * @param silenceMax how long the port may send nothing, not even a heartbeat
     */
    public CompletableFuture<Bytes> call(
            Address address,
            Bytes request,
            Duration timeout,
            Duration silenceMax,
            Consumer<Bytes> onPartial) {
        ReconnectingChannel port =
                channels.computeIfAbsent(
                        address,
                        absent ->
                                new ReconnectingChannel(
                                        () -> sockets.connect(absent, tls), System::nanoTime));
        if (channels.size() > CHANNELS_MAX) {
            channels.pollFirstEntry().getValue().shutdown();
        }
        ManagedChannel channel;
        try {
            channel = port.open();
        } catch (CallFailure paused) {
            return CompletableFuture.failedFuture(paused);
        }
        ClientCall<Bytes, Bytes> call =
                channel.newCall(
                        ChunkedMessage.METHOD,
                        CallOptions.DEFAULT
                                .withMaxInboundMessageSize(ChunkedMessage.CHUNK_BYTES)
                                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
        CompletableFuture<Bytes> result = new CompletableFuture<>();
        AtomicInteger silentChecks = new AtomicInteger();
        call.start(
                new ClientCall.Listener<>() {
                    private final ChunkedMessage response = new ChunkedMessage();

                    @Override
                    public void onMessage(Bytes chunk) {
                        silentChecks.set(0);
                        if (chunk.size() == 0) {
                            if (!response.isEmpty()) {
                                onPartial.accept(response.take());
                            }
                        } else if (!response.add(chunk)) {
                            throw new IllegalStateException(
                                    "the response is malformed or too large");
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            result.complete(response.take());
                        } else {
                            result.completeExceptionally(
                                    new CallFailure(
                                            address,
                                            status,
                                            trailers.containsKey(ChunkedMessage.NOT_RUN)));
                        }
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        ChunkedMessage.split(request, call::sendMessage);
        call.halfClose();
        if (silenceMax.compareTo(timeout) < 0) {
            long periodNanos = silenceMax.toNanos() / SILENT_CHECKS_MAX;
            Runnable check =
                    () -> {
                        if (silentChecks.incrementAndGet() > SILENT_CHECKS_MAX) {
                            call.cancel("no response in time", null);
                        }
                    };
            var checks =
                    loop().scheduleWithFixedDelay(
                                    check, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
            var _ = result.whenComplete((response, failure) -> checks.cancel(false));
        }
        return result.whenCompleteAsync(
                (response, failure) -> port.onCallEnded(channel, failure), loop());
    }

    /** Any thread but the loop may call this. */
    @Override
    public void close() {
        sockets.close();
    }
}
