package io.jangada.transport.internal.handshake;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Transport.Receiver;
import io.jangada.node.VersionSupport;
import io.jangada.transport.internal.codec.PeerProtocol;

import org.jspecify.annotations.Nullable;

/** Writes and reads the fields of a hello that concern the cluster version. */
final class HelloVersions {
    /**
     * The protocol version in the hello of a member whose cluster version has risen. Release 0.4.0
     * refuses it with both numbers in the message, and so receives nothing that it cannot read.
     */
    static final int RAISED_PROTOCOL_VERSION = 3;

    private HelloVersions() {}

    /** Returns the versions of the member behind {@code receiver}. */
    static HelloHeader.Versions advertise(Receiver receiver) {
        VersionSupport support = receiver.versionSupport();
        return new HelloHeader.Versions(
                support.release(),
                support.lowest(),
                support.highest(),
                support.allowed(),
                receiver.clusterVersion());
    }

    /** Returns the protocol version of a hello with these versions. */
    static int protocolVersion(HelloHeader.Versions versions) {
        return versions.clusterVersion() > ClusterVersion.INITIAL
                ? RAISED_PROTOCOL_VERSION
                : PeerProtocol.PROTOCOL_VERSION;
    }

    /** Whether the hello is of a protocol that this release speaks. */
    static boolean hasKnownProtocol(HelloHeader hello) {
        return hello.protocolVersion() == PeerProtocol.PROTOCOL_VERSION
                || (hello.protocolVersion() == RAISED_PROTOCOL_VERSION
                        && hello.versions().clusterVersion() > ClusterVersion.INITIAL);
    }

    /** Returns what the sender supports, or null if the fields are invalid. */
    static @Nullable VersionSupport support(HelloHeader.Versions sent) {
        if (sent.highest() == 0 && sent.clusterVersion() == 0) {
            return VersionSupport.UNADVERTISED;
        }
        if (sent.clusterVersion() < ClusterVersion.INITIAL
                || sent.clusterVersion() > sent.highest()) {
            return null;
        }
        try {
            return new VersionSupport(
                    sent.release(), sent.lowest(), sent.highest(), sent.allowed());
        } catch (IllegalArgumentException ignored) {
            return null;
        }
    }
}
