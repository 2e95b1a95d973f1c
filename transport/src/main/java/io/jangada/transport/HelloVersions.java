package io.jangada.transport;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.VersionSupport;
import io.jangada.transport.internal.wire.Hello;

import org.jspecify.annotations.Nullable;

/** Writes and reads the fields of a hello that concern the cluster version. */
final class HelloVersions {
    /**
     * The protocol version in the hello of a member whose cluster version has risen. Release 0.4.0
     * refuses it with both numbers in the message, and so receives nothing that it cannot read.
     */
    static final int RAISED_PROTOCOL_VERSION = 3;

    private HelloVersions() {}

    /** Returns {@code hello} with the versions of the member behind {@code receiver}. */
    static Hello advertise(Hello hello, Receiver receiver) {
        VersionSupport support = receiver.versionSupport();
        int clusterVersion = receiver.clusterVersion();
        return hello.toBuilder()
                .setProtocolVersion(
                        clusterVersion == ClusterVersion.INITIAL
                                ? PeerProtocol.PROTOCOL_VERSION
                                : RAISED_PROTOCOL_VERSION)
                .setRelease(support.release())
                .setLowestClusterVersion(support.lowest())
                .setHighestClusterVersion(support.highest())
                .setAllowedClusterVersion(support.allowed())
                .setClusterVersion(clusterVersion)
                .build();
    }

    /** Whether the hello is of a protocol that this release speaks. */
    static boolean hasKnownProtocol(Hello hello) {
        return hello.getProtocolVersion() == PeerProtocol.PROTOCOL_VERSION
                || (hello.getProtocolVersion() == RAISED_PROTOCOL_VERSION
                        && hello.getClusterVersion() > ClusterVersion.INITIAL);
    }

    /** Returns what the sender supports, or null if the fields are invalid. */
    static @Nullable VersionSupport support(Hello hello) {
        if (hello.getHighestClusterVersion() == 0 && hello.getClusterVersion() == 0) {
            return VersionSupport.UNADVERTISED;
        }
        if (hello.getClusterVersion() < ClusterVersion.INITIAL
                || hello.getClusterVersion() > hello.getHighestClusterVersion()) {
            return null;
        }
        try {
            return new VersionSupport(
                    hello.getRelease(),
                    hello.getLowestClusterVersion(),
                    hello.getHighestClusterVersion(),
                    hello.getAllowedClusterVersion());
        } catch (IllegalArgumentException ignored) {
            return null;
        }
    }
}
