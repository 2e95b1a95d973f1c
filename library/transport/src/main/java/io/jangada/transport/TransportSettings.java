package io.jangada.transport;

import io.jangada.node.storage.Identity;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.check.Check;
import io.jangada.transport.internal.protocol.PeerProtocol;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration of a {@link GrpcTransport}: this member's identity, its listen addresses and
 * its initial peers. The constructors throw {@link IllegalStateException} for invalid values.
 *
 * @param self this member's id
 * @param listen the addresses on which to listen for peers; at least one, and either all or none
 *     with TLS
 * @param peers the addresses of every other member, tried in turn; host names are looked up on each
 *     attempt
 * @param clusterId the cluster's id; members of different clusters refuse each other
 * @param incarnation the random id chosen when this member's data directory was created; never 0
 * @param initialCluster the initial membership as canonical text of at most 4,096 characters, which
 *     must be identical on all members
 * @param tls the TLS configuration; null if no address uses TLS
 */
public record TransportSettings(
        ServerId self,
        List<Address> listen,
        SortedMap<ServerId, List<Address>> peers,
        long clusterId,
        long incarnation,
        String initialCluster,
        @Nullable PeerTls tls,
        TransportLimits limits) {

    public TransportSettings {
        listen = List.copyOf(listen);
        TreeMap<ServerId, List<Address>> copy = new TreeMap<>();
        peers.forEach((peer, addresses) -> copy.put(peer, List.copyOf(addresses)));
        peers = Collections.unmodifiableSortedMap(copy);
        Check.that(!listen.isEmpty(), "listen must contain at least one address");
        Check.that(
                listen.stream().map(Address::tls).distinct().count() == 1,
                "the peer listen addresses must either all use TLS or all be plaintext, were "
                        + listen);
        Check.that(
                !listen.getFirst().tls() || tls != null,
                "listening for peers with TLS requires certificates, but tls was null");
        Check.that(!peers.containsKey(self), "peers must not contain this member, " + self);
        Check.that(
                peers.values().stream().noneMatch(List::isEmpty),
                "every peer must have at least one address");
        Check.that(incarnation != 0, "incarnation must not be 0");
        Check.that(
                initialCluster.length() <= PeerProtocol.INITIAL_CLUSTER_BYTES_MAX / 4,
                "initialCluster must have at most 4096 characters, had " + initialCluster.length());
    }

    /** Creates settings without TLS. */
    public TransportSettings(
            ServerId self,
            List<Address> listen,
            SortedMap<ServerId, List<Address>> peers,
            long clusterId,
            long incarnation,
            String initialCluster,
            TransportLimits limits) {
        this(self, listen, peers, clusterId, incarnation, initialCluster, null, limits);
    }

    /**
     * Returns settings with the default limits and without TLS, for the member whose data directory
     * has this {@code identity}. It listens on its own addresses in {@code all}, which this call
     * resolves and so may block.
     */
    public static TransportSettings of(Identity identity, Addresses all, String initialCluster) {
        ServerId self = identity.memberId();
        SortedMap<ServerId, List<Address>> peers = new TreeMap<>(all.sockets());
        List<Address> own = peers.remove(self);
        return new TransportSettings(
                self,
                own == null ? List.of() : own.stream().map(Address::resolved).toList(),
                peers,
                identity.clusterId(),
                identity.incarnation(),
                initialCluster,
                TransportLimits.DEFAULT);
    }
}
