package io.jangada.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.jangada.raft.Bytes;
import io.jangada.raft.Codec;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.transport.wire.MembersReply;
import io.jangada.transport.wire.MembersRequest;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The information needed to join a cluster. A server that was added, but does not know its id yet,
 * fetches it from an existing member.
 *
 * @param initialCluster the cluster's initial membership as text; see {@link TransportSettings}
 * @param members the latest configuration that the responding member knows to be committed
 * @param addresses the peer URLs of those members
 */
public record Joining(long clusterId, String initialCluster, Members members, Addresses addresses) {

    /**
     * Fetches the information from the member at {@code address}, blocking until it responds.
     *
     * @param tls the TLS configuration; required if the address uses TLS
     * @throws IOException if the member is unreachable, declines, does not respond within {@code
     *     timeout}, or sends a malformed response
     */
    public static Joining fetch(Address address, @Nullable PeerTls tls, Duration timeout)
            throws IOException {
        ManagedChannel channel =
                GrpcSockets.channelBuilder(address, tls)
                        .disableServiceConfigLookUp()
                        .proxyDetector(ignored -> null)
                        .build();
        try {
            return of(
                    ClientCalls.blockingUnaryCall(
                            channel,
                            PeerProtocol.MEMBERS,
                            CallOptions.DEFAULT.withDeadlineAfter(
                                    timeout.toMillis(), TimeUnit.MILLISECONDS),
                            MembersRequest.getDefaultInstance()));
        } catch (StatusRuntimeException failed) {
            throw new IOException(RateLimitedLog.sanitize(failed.getMessage() + ""), failed);
        } catch (Malformed malformed) {
            throw new IOException(
                    "the member's response is malformed: " + malformed.what(), malformed);
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * @deprecated Use {@link #fetch}.
     */
    @Deprecated
    public static Joining ask(Address address, @Nullable PeerTls tls, Duration timeout)
            throws IOException {
        return fetch(address, tls, timeout);
    }

    private static Joining of(MembersReply reply) throws Malformed {
        Members members = Codec.decodeMembers(Bytes.copyOf(reply.getMembers().toByteArray()));
        return new Joining(
                reply.getClusterId(), reply.getInitialCluster(), members, Addresses.of(members));
    }
}
