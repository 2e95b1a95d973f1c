package io.jangada.server.member;

import io.jangada.raft.ServerId;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.DataDirectory;
import io.jangada.server.http.FileDescriptorBudget;
import io.jangada.server.http.ServerTlsConfigurer;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.peer.NettyPeerSockets;
import io.jangada.server.peer.PeerEndpoints;
import io.jangada.transport.Address;
import io.jangada.transport.FormerMemberLookup;
import io.jangada.transport.GrpcTransport;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.TransportSettings;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiPredicate;

/**
 * Creates the gRPC transport to the other members from the configuration and the data directory.
 */
final class PeerTransports {
    private PeerTransports() {}

    static GrpcTransport create(ServerConfig config, DataDirectory data, PeerEndpoints endpoints)
            throws StartupException {
        ServerTlsConfigurer.ignoreServerNames();
        List<Address> listen = new ArrayList<>();
        for (MemberUrl url : config.listenPeerUrls()) {
            listen.add(url.prepareToListen("listen-peer-urls"));
        }
        SortedMap<ServerId, List<Address>> peers = data.bootstrap().addresses().sockets();
        ServerId self = data.storage().identity().memberId();
        peers.remove(self);
        GrpcTransport transport =
                new GrpcTransport(
                        new TransportSettings(
                                self,
                                listen,
                                peers,
                                data.storage().identity().clusterId(),
                                data.storage().identity().incarnation(),
                                data.storage().identity().initialCluster(),
                                config.security().peers(),
                                NodeLimits.fit(TransportLimits.DEFAULT, MemoryBudget.current())
                                        .withConnections(
                                                FileDescriptorBudget.peerConnectionsMax())),
                        data.peers(),
                        data.bootGuard(),
                        () -> new NettyPeerSockets(endpoints));
        FormerMemberLookup.serve(transport, config.cluster().token());
        return transport;
    }

    /**
     * Returns a test for whether a peer has been connected ever since a {@link System#nanoTime}
     * value.
     */
    static BiPredicate<ServerId, Long> connectedSince(GrpcTransport transport) {
        return (member, since) ->
                transport.traffic().stream()
                        .filter(traffic -> traffic.peer().equals(member))
                        .anyMatch(traffic -> traffic.isConnectedSince(since));
    }
}
