package io.jangada.transport.internal.mux;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.codec.PeerProtocol;

/** The methods and limits of the protocol between hosts. transport/DESIGN.md has the format. */
final class LinkProtocol {
    static final String SERVICE = "jangada.peer.Host";

    static final MethodDescriptor<PacketBatch, PacketBatch> LINK =
            MethodDescriptor.newBuilder(
                            PacketBatch.Marshaller.INSTANCE, PacketBatch.Marshaller.INSTANCE)
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(SERVICE + "/Link")
                    .build();

    /** A virtual call to the host itself, whose group number means nothing. */
    static final MethodDescriptor<Bytes, Bytes> REQUEST =
            PeerProtocol.ASK.toBuilder().setFullMethodName(SERVICE + "/Request").build();

    /** The most calls on one link, open or waiting. */
    static final int CALLS_MAX = 1 << 17;

    /** The most streams on one link whose hello is not answered yet. */
    static final int HANDSHAKES_MAX = 64;

    private LinkProtocol() {}

    static Status tooManyCalls() {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "the link already has " + CALLS_MAX + " calls; try again");
    }

    static Status tooLarge(int bytes, int bytesMax) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "the message has " + bytes + " bytes, and the limit is " + bytesMax);
    }

    static Status queuesFull() {
        return Status.RESOURCE_EXHAUSTED.withDescription("the host's queues are full; try again");
    }

    /** Returns a service that tells a member without a host why it cannot call this port. */
    static ServerServiceDefinition refusePlainMembers() {
        return ServerServiceDefinition.builder(PeerProtocol.SERVICE)
                .addMethod(PeerProtocol.FRAMES, LinkProtocol::refusePlainMember)
                .addMethod(PeerProtocol.MEMBERS, LinkProtocol::refusePlainMember)
                .addMethod(PeerProtocol.FORMER_MEMBER, LinkProtocol::refusePlainMember)
                .build();
    }

    private static <T> ServerCall.Listener<T> refusePlainMember(
            ServerCall<T, T> call, Metadata headers) {
        return refuse(
                call,
                Status.FAILED_PRECONDITION.withDescription(
                        "a RaftHost listens at this address, and only other hosts can be its peers;"
                                + " check the address"));
    }

    static <T> ServerCall.Listener<T> refuse(ServerCall<T, T> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
