package io.jangada.transport.internal.mux;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.transport.internal.socket.QueueBudget;
import io.jangada.transport.internal.socket.WaitingStream;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The calling side of a call on a link: a {@link WaitingStream}, or a unary call, which fails with
 * the link's next attempt to connect. Only the Raft thread may call {@link #isReady}.
 */
final class VirtualClientCall<Q, R> extends ClientCall<Q, R> implements LinkEnd.Sender {
    final long id;
    final long group;

    private final VirtualChannel channel;
    private final LinkContext context;
    private final MethodDescriptor<Q, R> method;
    private final @Nullable WaitingStream stream;
    private final @Nullable Executor executor;
    private final @Nullable Deadline deadline;

    /** Null before the start and after the end. */
    private ClientCall.@Nullable Listener<R> listener;

    private volatile @Nullable OutboundLink link;

    /** Null unless the call is open. */
    private @Nullable LinkEnd end;

    /** The packets of a unary call that waits for its link. */
    private @Nullable List<Packet> unsent;

    private @Nullable Future<?> timeout;

    VirtualClientCall(VirtualChannel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        this.id = channel.links.nextCallId();
        this.group = channel.group;
        this.channel = channel;
        this.context = channel.links.context;
        this.method = method;
        this.stream = options.getOption(WaitingStream.OPTION);
        this.executor = options.getExecutor();
        this.deadline = options.getDeadline();
    }

    boolean isStream() {
        return stream != null;
    }

    /** See {@link WaitingStream#onUnreachable}. */
    boolean onUnreachable(long attemptNanos) {
        return stream == null || stream.onUnreachable(attemptNanos);
    }

    @Override
    public void start(ClientCall.Listener<R> responses, Metadata headers) {
        if (!context.runOnLoop(() -> joinLink(responses, headers))) {
            dispatch(() -> responses.onClose(OutboundLinks.CLOSED, new Metadata()));
        }
    }

    private void joinLink(ClientCall.Listener<R> responses, Metadata headers) {
        listener = responses;
        OutboundLink joined =
                channel.register(this, stream == null ? channel.unaryType : stream.type());
        if (joined == null) {
            finish(OutboundLinks.CLOSED);
            return;
        }
        link = joined;
        if (deadline != null) {
            timeout =
                    context.loop.schedule(
                            this::onTimeout,
                            deadline.timeRemaining(TimeUnit.NANOSECONDS),
                            TimeUnit.NANOSECONDS);
        }
        if (stream == null) {
            unsent = new ArrayList<>();
        }
        joined.add(this);
        if (stream == null) {
            send(openPacket(headers));
        }
    }

    private void onTimeout() {
        abort(
                Status.DEADLINE_EXCEEDED.withDescription(
                        "host " + channel.authority() + " did not respond in time"));
    }

    private Packet openPacket(Metadata headers) {
        return new CallHeader(group, method.getFullMethodName(), headers)
                .toPacket(Packet.Kind.OPEN, id);
    }

    void open(LinkEnd connected) {
        end = connected;
        takeUnsent().forEach(connected::send);
        if (stream != null) {
            try {
                connected.send(openPacket(stream.buildHello()));
            } catch (RuntimeException failure) {
                finish(context.onCallFailed(group, failure));
            }
        }
    }

    private List<Packet> takeUnsent() {
        List<Packet> packets = unsent == null ? List.of() : unsent;
        unsent = null;
        packets.forEach(packet -> budget().release(packet.heapBytes()));
        return packets;
    }

    private QueueBudget budget() {
        return Objects.requireNonNull(link).budget;
    }

    /** A call has at most one response, so responses need no flow control. */
    @Override
    public void request(int messages) {}

    @Override
    public boolean isReady() {
        return end != null && end.requestTurn(this);
    }

    @Override
    public void sendMessage(Q message) {
        Packet packet = Packet.message(id, method.streamRequest(message));
        context.runOnLoop(() -> send(packet));
    }

    @Override
    public void halfClose() {
        context.runOnLoop(() -> send(Packet.of(Packet.Kind.HALF_CLOSE, id)));
    }

    private void send(Packet packet) {
        if (listener == null) {
            return;
        }
        if (packet.bodyBytes() > context.bodyBytesMax()) {
            abort(LinkProtocol.tooLarge(packet.bodyBytes(), context.bodyBytesMax()));
        } else if (stream != null) {
            Objects.requireNonNull(end).send(packet); // It has waited for its turn.
        } else if (!budget().tryReserve(packet.heapBytes(), 0)) {
            abort(LinkProtocol.queuesFull());
        } else if (end == null) {
            Objects.requireNonNull(unsent).add(packet);
        } else {
            end.send(packet);
            budget().release(packet.heapBytes()); // The outbox counts it now.
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        context.runOnLoop(() -> abort(Status.CANCELLED.withDescription(message).withCause(cause)));
    }

    @Override
    public Attributes getAttributes() {
        OutboundLink joined = link;
        return joined == null ? Attributes.EMPTY : joined.attributes;
    }

    void onAccepted() {
        notifyListener(responses -> responses.onHeaders(new Metadata()));
    }

    void onMessage(Packet packet) {
        notifyListener(responses -> responses.onMessage(method.parseResponse(packet.body())));
    }

    @Override
    public void onReady() {
        notifyListener(ClientCall.Listener::onReady);
    }

    private void notifyListener(Consumer<ClientCall.Listener<R>> event) {
        ClientCall.Listener<R> responses = listener;
        if (responses != null) {
            dispatch(() -> event.accept(responses));
        }
    }

    private void dispatch(Runnable event) {
        try {
            if (executor == null) {
                event.run();
            } else {
                executor.execute(event);
            }
        } catch (RuntimeException failure) {
            abort(context.onCallFailed(group, failure));
        }
    }

    /** Ends the call on both hosts. */
    private void abort(Status status) {
        if (end != null) {
            end.send(Packet.of(Packet.Kind.CLOSE, id));
        }
        finish(status);
    }

    void finish(Status status) {
        finish(status, new Metadata());
    }

    /** Ends the call on this host. */
    void finish(Status status, Metadata trailers) {
        ClientCall.Listener<R> responses = listener;
        if (responses == null) {
            return;
        }
        listener = null;
        takeUnsent();
        if (end != null) {
            end.cancelTurn(this);
            end = null;
        }
        if (timeout != null) {
            timeout.cancel(false);
        }
        channel.unregister(this);
        OutboundLink joined = link;
        if (joined != null) {
            joined.remove(this);
        }
        dispatch(() -> responses.onClose(status, trailers));
    }
}
