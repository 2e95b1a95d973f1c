package io.jangada.transport.internal.mux;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.raft.Malformed;
import io.jangada.transport.internal.codec.ConnectionType;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A link from another host, which passes each virtual call to its group. */
final class InboundLink extends LinkEnd {
    final Attributes attributes;

    private final InboundLinks links;
    private final ServerCall<PacketBatch, PacketBatch> stream;
    private final Map<Long, VirtualServerCall<?, ?>> calls = new HashMap<>();

    InboundLink(
            LinkContext context, InboundLinks links, ServerCall<PacketBatch, PacketBatch> stream) {
        super(context, context.newBudget());
        this.links = links;
        this.stream = stream;
        this.attributes = stream.getAttributes();
    }

    void accept(LinkHello hello) {
        // On the other links, one large message may hold the caller's heartbeats up.
        if (hello.type() == ConnectionType.CONTROL) {
            setSilenceTimeout(Duration.ofMillis(hello.electionTimeoutMillis()));
        }
        stream.sendHeaders(context.hello(hello.type()));
        requestNext();
    }

    @Override
    void onPacket(Packet packet) throws Malformed {
        VirtualServerCall<?, ?> call = calls.get(packet.id());
        switch (packet.kind()) {
            case HEARTBEAT -> {}
            case OPEN -> {
                if (call != null) {
                    throw new Malformed("call " + packet.id() + " is already open");
                }
                open(packet.id(), CallHeader.decode(packet));
            }
            case MESSAGE, HALF_CLOSE -> {
                if (call != null) {
                    call.receive(packet);
                }
            }
            case CLOSE -> {
                if (call != null) {
                    call.onCancelled();
                }
            }
            case ACCEPT, UNKNOWN_GROUP, GROUP_STARTED ->
                    throw new Malformed("only the called host may send " + packet.kind());
        }
    }

    private void open(long id, CallHeader header) {
        VirtualServer server = links.serverOf(header.number(), header.text());
        if (server == null) {
            send(Packet.of(Packet.Kind.UNKNOWN_GROUP, id));
            return;
        }
        ServerMethodDefinition<?, ?> method = server.service.getMethod(header.text());
        if (method == null) {
            Status unknown =
                    Status.UNIMPLEMENTED.withDescription("method " + header.text() + " is unknown");
            send(CallHeader.close(id, unknown, new Metadata()));
        } else if (calls.size() == LinkProtocol.CALLS_MAX) {
            send(CallHeader.close(id, LinkProtocol.tooManyCalls(), new Metadata()));
        } else {
            VirtualServerCall<?, ?> call = new VirtualServerCall<>(this, id, server, method);
            calls.put(id, call);
            call.start(header.metadata());
        }
    }

    void remove(long id) {
        calls.remove(id);
    }

    @Override
    boolean isWritable() {
        return stream.isReady();
    }

    @Override
    void write(PacketBatch batch) {
        stream.sendMessage(batch);
    }

    @Override
    void requestNext() {
        stream.request(1);
    }

    @Override
    void onEnded(Status status) {
        links.remove(this);
        List.copyOf(calls.values()).forEach(VirtualServerCall::onCancelled);
        if (!stream.isCancelled()) {
            stream.close(status, new Metadata());
        }
        if (status.getCode() == Status.Code.INVALID_ARGUMENT) {
            context.warnings.warn(
                    "closed the link of the host at %s: %s"
                            .formatted(
                                    attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                                    status.getDescription()));
        }
    }

    ServerCall.Listener<PacketBatch> newListener() {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(PacketBatch batch) {
                context.runOnLoop(() -> receive(batch));
            }

            @Override
            public void onReady() {
                context.runOnLoop(InboundLink.this::queueFlush);
            }

            @Override
            public void onHalfClose() {
                context.queueOnLoop(() -> end(Status.OK));
            }

            @Override
            public void onCancel() {
                context.queueOnLoop(() -> end(Status.CANCELLED));
            }

            @Override
            public void onComplete() {
                onCancel();
            }
        };
    }
}
