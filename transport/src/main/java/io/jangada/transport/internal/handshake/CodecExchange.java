package io.jangada.transport.internal.handshake;

import io.jangada.node.Transport.Receiver;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.raft.ServerId;
import io.jangada.transport.internal.codec.Headers;

import org.jspecify.annotations.Nullable;

/** Advertises the application's codecs beside the hello, and compares a caller's. Thread-safe. */
final class CodecExchange {
    private static final String HEADER = "jangada-codecs";

    private volatile @Nullable PeerCodecs codecs;

    void attach(Receiver receiver) {
        PeerCodecs found =
                receiver instanceof PeerCodecs.CodecSource source ? source.codecs() : null;
        if (found != null) {
            found.expectAdvertisements();
        }
        codecs = found;
    }

    private CodecSupport own() {
        PeerCodecs known = codecs;
        return known == null ? CodecSupport.DEFAULT : known.own();
    }

    void advertise(Headers headers) {
        if (!own().equals(CodecSupport.DEFAULT)) {
            headers.put(HEADER, own().format());
        }
    }

    /** Returns null if the header is malformed. */
    static @Nullable CodecSupport supportOf(Headers headers) {
        String text = headers.text(HEADER);
        return text == null ? CodecSupport.DEFAULT : CodecSupport.parse(text);
    }

    /** Describes why the caller's codec does not fit, or returns null if it does. */
    @Nullable String findMismatch(CodecSupport caller) {
        return own().conflictsWith(caller)
                ? "command codec differs: this member has %s, the peer says %s"
                        .formatted(own().name(), caller.name())
                : null;
    }

    void onAccepted(ServerId peer, CodecSupport support) {
        PeerCodecs known = codecs;
        if (known != null) {
            known.onAdvertised(peer, support);
        }
    }

    void onRefused(ServerId peer, CodecSupport support) {
        PeerCodecs known = codecs;
        if (known != null) {
            known.onConflict(peer, support);
        }
    }
}
