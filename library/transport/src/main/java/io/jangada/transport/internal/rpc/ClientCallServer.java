package io.jangada.transport.internal.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.socket.ClientSockets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/**
 * A client port. A call holds its share of the budget until both the handler and the network are
 * done with it, so a client that cancels or does not read gains nothing.
 */
public final class ClientCallServer implements AutoCloseable {
    /** What a call counts besides its request and response. It covers a chunk that is arriving. */
    public static final int CALL_BYTES = ChunkedMessage.CHUNK_BYTES;

    /** Only at a deadline does gRPC drop a response that the client does not read. */
    public static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);

    private static final int CONNECTION_BYTES = 32 << 10;

    private final ClientSockets sockets = new ClientSockets();
    private final BiFunction<Bytes, PartialResponses, CompletableFuture<Bytes>> handler;
    private final Semaphore freeBytes;
    private final ResponseSpace responseSpace;

    /**
     * Starts listening.
     *
     * @param spillDirectory takes the partial responses that clients read too slowly
     * @param handler runs on the port's event loop, and must not block
     */
    public ClientCallServer(
            Address address,
            @Nullable PeerTls tls,
            int budgetBytes,
            Path spillDirectory,
            BiFunction<Bytes, PartialResponses, CompletableFuture<Bytes>> handler)
            throws IOException {
        this.handler = handler;
        this.responseSpace = new ResponseSpace(spillDirectory);
        this.freeBytes = new Semaphore(bytesForCalls(budgetBytes));
        int connectionsMax = (budgetBytes - bytesForCalls(budgetBytes)) / CONNECTION_BYTES;
        try {
            sockets.listen(
                    address,
                    tls,
                    connectionsMax,
                    ChunkedMessage.CHUNK_BYTES,
                    ServerServiceDefinition.builder(ChunkedMessage.SERVICE)
                            .addMethod(
                                    ChunkedMessage.METHOD,
                                    (call, headers) -> new InboundCall(call).start())
                            .build());
        } catch (IOException | RuntimeException unusable) {
            sockets.close();
            throw new IOException(
                    "cannot listen for clients on %s: %s"
                            .formatted(address, CallFailure.rootMessage(unusable)),
                    unusable);
        }
    }

    /** Returns the part of a budget that is not set aside for connections. */
    public static int bytesForCalls(int budgetBytes) {
        return budgetBytes / 4 * 3;
    }

    public int freeBytes() {
        return freeBytes.availablePermits();
    }

    @Override
    public void close() {
        sockets.close();
    }

    /** The lock orders gRPC's callbacks with the response. A member's thread never takes it. */
    private final class InboundCall extends ServerCall.Listener<Bytes> {
        private final ServerCall<Bytes, Bytes> call;
        private final ChunkedMessage request = new ChunkedMessage();
        private final AtomicInteger heldBytes = new AtomicInteger();
        private @Nullable ResponseStream responses;
        private boolean handling;
        private boolean ended;

        InboundCall(ServerCall<Bytes, Bytes> call) {
            this.call = call;
        }

        synchronized InboundCall start() {
            Deadline deadline = Context.current().getDeadline();
            String surplus = sockets.refusalOf(call);
            if (surplus != null) {
                // With this code, clients of every release disconnect and try another member.
                refuse(Status.UNAVAILABLE.withDescription(surplus));
            } else if (deadline == null
                    || deadline.timeRemaining(TimeUnit.SECONDS) > TIMEOUT_MAX.toSeconds()) {
                refuse(
                        Status.INVALID_ARGUMENT.withDescription(
                                "a call needs a deadline of at most one minute"));
            } else if (reserve(CALL_BYTES)) {
                call.request(Integer.MAX_VALUE);
            } else {
                refuse(full());
            }
            return this;
        }

        private boolean reserve(int bytes) {
            boolean reserved = freeBytes.tryAcquire(bytes);
            heldBytes.addAndGet(reserved ? bytes : 0);
            return reserved;
        }

        private static Status full() {
            return Status.RESOURCE_EXHAUSTED.withDescription(
                    "the client port's memory budget is in use");
        }

        private void refuse(Status status) {
            end();
            Metadata trailers = new Metadata();
            trailers.put(ChunkedMessage.NOT_RUN, "true");
            call.close(status, trailers);
        }

        @Override
        public synchronized void onMessage(Bytes chunk) {
            if (ended) {
                return;
            }
            if (!request.add(chunk)) {
                refuse(
                        Status.INVALID_ARGUMENT.withDescription(
                                "a request has at most 4 MiB, in chunks of 8 KiB"));
            } else if (!reserve(chunk.size())) {
                refuse(full());
            }
        }

        @Override
        public synchronized void onHalfClose() {
            if (!ended) {
                handling = true;
                // As a task of its own, it runs on the loop and outside this call's gRPC context.
                var _ =
                        CompletableFuture.completedFuture(request.take())
                                .thenComposeAsync(this::handle, sockets.loop())
                                .thenApply(this::charge)
                                .whenCompleteAsync(this::respond, sockets.loop());
            }
        }

        private CompletableFuture<Bytes> handle(Bytes whole) {
            ResponseStream stream = new ResponseStream(call, sockets.loop(), responseSpace);
            synchronized (this) {
                responses = stream;
                if (ended) {
                    stream.cancel();
                }
            }
            return handler.apply(whole, stream);
        }

        @Override
        public synchronized void onReady() {
            if (responses != null && !ended) {
                sockets.loop().execute(responses::flush);
            }
        }

        /** Runs on the thread that made the response. A small one uses the call's own share. */
        private Bytes charge(Bytes response) {
            if (!reserve(Math.max(0, response.size() - CALL_BYTES))) {
                throw full().asRuntimeException();
            }
            return response;
        }

        private synchronized void respond(Bytes response, @Nullable Throwable failure) {
            handling = false;
            if (ended) {
                end();
            } else if (failure != null) {
                Objects.requireNonNull(responses).close(Status.fromThrowable(failure));
            } else {
                Objects.requireNonNull(responses).finish(response);
            }
        }

        @Override
        public void onCancel() {
            end();
        }

        @Override
        public void onComplete() {
            end();
        }

        private synchronized void end() {
            ended = true;
            request.clear();
            if (responses != null) {
                responses.cancel();
            }
            if (!handling) {
                freeBytes.release(heldBytes.getAndSet(0));
            }
        }
    }
}
