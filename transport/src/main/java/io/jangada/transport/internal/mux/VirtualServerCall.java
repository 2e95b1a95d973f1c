package io.jangada.transport.internal.mux;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The serving side of a call on a link. A link never stops reading for one call: messages that the
 * service has not requested wait within the host's budget, and beyond it only this call fails.
 */
final class VirtualServerCall<Q, R> extends ServerCall<Q, R> {
    private final InboundLink link;
    private final long id;
    private final VirtualServer server;
    private final ServerMethodDefinition<Q, R> method;

    private ServerCall.@Nullable Listener<Q> listener;

    /** Null while no packet waits. */
    private @Nullable ArrayDeque<Packet> backlog;

    private long backlogBytes;
    private long requested;
    private boolean delivering;
    private boolean ended;
    private volatile boolean cancelled;

    VirtualServerCall(
            InboundLink link, long id, VirtualServer server, ServerMethodDefinition<Q, R> method) {
        this.link = link;
        this.id = id;
        this.server = server;
        this.method = method;
    }

    void start(Metadata headers) {
        server.calls.add(this);
        try {
            listener = method.getServerCallHandler().startCall(this, headers);
        } catch (RuntimeException failure) {
            abort(link.context.onCallFailed(server.group, failure));
        }
    }

    /** Takes a message, or the end of the messages. */
    void receive(Packet packet) {
        if (backlog == null && isRequested(packet)) {
            deliver(packet);
        } else if (link.budget.tryReserve(packet.heapBytes(), backlogBytes)) {
            if (backlog == null) {
                backlog = new ArrayDeque<>();
            }
            backlog.add(packet);
            backlogBytes += packet.heapBytes();
        } else {
            abort(LinkProtocol.queuesFull());
        }
    }

    private boolean isRequested(Packet packet) {
        return requested > 0 || packet.kind() == Packet.Kind.HALF_CLOSE;
    }

    private void deliver(Packet packet) {
        delivering = true;
        if (packet.kind() == Packet.Kind.HALF_CLOSE) {
            notifyListener(ServerCall.Listener::onHalfClose);
        } else {
            requested--;
            notifyListener(requests ->
                    requests.onMessage(getMethodDescriptor().parseRequest(packet.body())));
        }
        delivering = false;
    }

    @Override
    public void request(int messages) {
        link.context.runOnLoop(() -> {
            requested += messages;
            deliverBacklog();
        });
    }

    private void deliverBacklog() {
        while (!delivering && backlog != null && isRequested(backlog.element())) {
            Packet packet = backlog.remove();
            if (backlog.isEmpty()) {
                backlog = null;
            }
            backlogBytes -= packet.heapBytes();
            link.budget.release(packet.heapBytes());
            deliver(packet);
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        link.context.runOnLoop(() -> send(Packet.of(Packet.Kind.ACCEPT, id)));
    }

    @Override
    public void sendMessage(R message) {
        Packet packet = Packet.message(id, getMethodDescriptor().streamResponse(message));
        link.context.runOnLoop(() -> {
            if (packet.bodyBytes() > link.context.bodyBytesMax()) {
                abort(LinkProtocol.tooLarge(packet.bodyBytes(), link.context.bodyBytesMax()));
            } else if (link.budget.tryReserve(packet.heapBytes(), 0)) {
                send(packet);
                link.budget.release(packet.heapBytes()); // The outbox counts it now.
            } else {
                abort(LinkProtocol.queuesFull());
            }
        });
    }

    private void send(Packet packet) {
        if (!ended) {
            link.send(packet);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        link.context.runOnLoop(() -> {
            send(CallHeader.close(id, status, trailers));
            finish(ServerCall.Listener::onComplete);
        });
    }

    /** Ends the call on both hosts. */
    void abort(Status status) {
        send(CallHeader.close(id, status, new Metadata()));
        onCancelled();
    }

    void onCancelled() {
        cancelled = true;
        finish(ServerCall.Listener::onCancel);
    }

    private void finish(Consumer<ServerCall.Listener<Q>> event) {
        if (!ended) {
            ended = true;
            backlog = null;
            link.budget.release(backlogBytes);
            link.remove(id);
            server.calls.remove(this);
            notifyListener(event);
        }
    }

    private void notifyListener(Consumer<ServerCall.Listener<Q>> event) {
        try {
            if (listener != null) {
                event.accept(listener);
            }
        } catch (RuntimeException failure) {
            abort(link.context.onCallFailed(server.group, failure));
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    /** Those of the link, with the caller's address and TLS session. */
    @Override
    public Attributes getAttributes() {
        return link.attributes;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
