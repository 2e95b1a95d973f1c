package io.jangada.transport.internal.handshake;

import io.jangada.node.ClusterVersion;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.handshake.Hello;
import io.jangada.node.internal.lineage.BootClaim;
import io.jangada.node.internal.lineage.BootHistory;
import io.jangada.node.internal.wire.RefusalReason;
import io.jangada.node.runtime.ConnectionType;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.transport.internal.codec.ProtoReader;
import io.jangada.transport.internal.codec.ProtoWriter;
import io.jangada.transport.internal.protocol.PeerProtocol;
import io.jangada.transport.stream.Headers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The headers of every peer call: a {@link Hello}, and what only this transport needs. {@code
 * handshake.proto} describes the fields.
 */
public record HelloHeader(
        Hello hello, ConnectionType type, List<String> peerUrls, long electionTimeoutMillis) {
    static final String HELLO = "jangada-hello-bin";
    private static final String PARTNERS = "jangada-partners-bin";
    private static final String CODECS = "jangada-codecs";

    /** Release 0.7.0 sends this one, and is then refused with advice for the upgrade. */
    private static final int RAISED_PROTOCOL_VERSION = 3;

    /** No honest counter gets this far, and adding to one below it cannot overflow. */
    private static final long COUNTER_MAX = 1L << 62;

    static boolean isCounter(long value) {
        return value >= 0 && value < COUNTER_MAX;
    }

    public Headers encode() {
        VersionSupport versions = hello.versions();
        ProtoWriter out =
                new ProtoWriter()
                        .uint32(1, PeerProtocol.PROTOCOL_VERSION)
                        .fixed64(2, hello.clusterId())
                        .fixed64(3, hello.from().value())
                        .fixed64(4, hello.to())
                        .fixed64(5, hello.incarnation())
                        .string(6, hello.initialCluster())
                        .uint32(7, type.code())
                        .uint64(8, hello.belongsAt() + 1)
                        .repeatedString(9, peerUrls)
                        .uint64(10, electionTimeoutMillis)
                        .string(20, versions.release())
                        .uint32(21, versions.lowest())
                        .uint32(22, versions.highest())
                        .uint32(23, versions.allowed())
                        .uint32(24, hello.clusterVersion())
                        .bool(25, hello.hasLeader());
        BootClaim claim = hello.claim();
        if (claim != null) {
            out.message(
                    30,
                    new ProtoWriter()
                            .uint64(1, claim.history().epoch())
                            .repeatedFixed64(2, claim.history().ids())
                            .uint64(3, claim.readmission())
                            .bool(4, claim.refused())
                            .bool(5, claim.emptyLog())
                            .bool(6, claim.soleVoter())
                            .toBytes());
        }
        Headers headers = new Headers();
        headers.put(HELLO, out.toBytes());
        List<Long> pairs = new ArrayList<>();
        hello.partners()
                .forEach((id, incarnation) -> pairs.addAll(List.of(id.value(), incarnation)));
        if (!pairs.isEmpty()) {
            headers.put(PARTNERS, new ProtoWriter().repeatedFixed64(1, pairs).toBytes());
        }
        if (!hello.codec().equals(CodecSupport.DEFAULT)) {
            headers.put(CODECS, hello.codec().format());
        }
        return headers;
    }

    /** Returns null if {@link #decode} knows the hello's protocol version. */
    static @Nullable RefusalReason checkProtocol(Headers headers) throws Malformed {
        int protocol = reader(headers).uint32(1);
        return protocol == PeerProtocol.PROTOCOL_VERSION || protocol == RAISED_PROTOCOL_VERSION
                ? null
                : RefusalReason.Code.PROTOCOL_VERSION.with(
                        PeerProtocol.PROTOCOL_VERSION, Integer.toUnsignedString(protocol));
    }

    private static ProtoReader reader(Headers headers) throws Malformed {
        Bytes bytes = headers.get(HELLO);
        if (bytes == null) {
            throw new Malformed("the call has no hello header");
        }
        ProtoReader in = new ProtoReader(bytes);
        try {
            var _ = in.uint32(1); // The first read validates the message.
        } catch (Malformed _) {
            throw new Malformed("the hello header cannot be parsed");
        }
        return in;
    }

    /**
     * @throws Malformed with the description of the refusal
     */
    public static HelloHeader decode(Headers headers) throws Malformed {
        ProtoReader in = reader(headers);
        String codecs = headers.text(CODECS);
        CodecSupport codec = codecs == null ? CodecSupport.DEFAULT : CodecSupport.parse(codecs);
        if (codec == null) {
            throw new Malformed("the codecs header cannot be parsed");
        }
        require(in.fixed64(3) != 0, "the hello has no member id");
        long incarnation = in.fixed64(5);
        require(incarnation != 0, "the hello has no incarnation");
        ConnectionType type = ConnectionType.ofCode(in.uint32(7));
        if (type == null) {
            throw new Malformed("connection type " + in.uint32(7) + " is unknown");
        }
        Hello hello =
                new Hello(
                        in.fixed64(2),
                        in.string(6),
                        new ServerId(in.fixed64(3)),
                        in.fixed64(4),
                        incarnation,
                        in.uint64(8) - 1,
                        decodeVersions(in),
                        Math.max(ClusterVersion.INITIAL, in.uint32(24)),
                        codec,
                        decodeClaim(in.message(30), incarnation),
                        decodePartners(headers.get(PARTNERS)),
                        in.bool(25));
        return new HelloHeader(hello, type, in.repeatedString(9), in.uint64(10));
    }

    /** Returns null for a hello that is malformed or of another protocol version. */
    public static @Nullable HelloHeader decodeOrNull(Headers headers) {
        try {
            return checkProtocol(headers) == null ? decode(headers) : null;
        } catch (Malformed _) {
            return null;
        }
    }

    /** Whether the two differ at most in the commit index, which grows with each write. */
    public boolean repeats(HelloHeader earlier) {
        Hello updated = earlier.hello.withBelongsAt(hello.belongsAt());
        return equals(
                new HelloHeader(
                        updated, earlier.type, earlier.peerUrls, earlier.electionTimeoutMillis));
    }

    /** A hello without the fields is from a release that knows only the initial version. */
    private static VersionSupport decodeVersions(ProtoReader in) throws Malformed {
        String release = in.string(20);
        int highest = in.uint32(22);
        int applied = in.uint32(24);
        if (highest == 0 && applied == 0) {
            return new VersionSupport(
                    "", ClusterVersion.INITIAL, ClusterVersion.INITIAL, ClusterVersion.INITIAL);
        }
        String invalid = "the hello has an invalid release name or invalid cluster versions";
        require(applied >= ClusterVersion.INITIAL && applied <= highest, invalid);
        try {
            return new VersionSupport(release, in.uint32(21), highest, in.uint32(23));
        } catch (IllegalArgumentException ignored) {
            throw new Malformed(invalid);
        }
    }

    private static @Nullable BootClaim decodeClaim(@Nullable ProtoReader in, long incarnation)
            throws Malformed {
        if (in == null) {
            return null;
        }
        long epoch = in.uint64(1);
        List<Long> ids = in.repeatedFixed64(2);
        require(
                isCounter(epoch)
                        && isCounter(in.uint64(3))
                        && !ids.isEmpty()
                        && ids.size() <= Math.min(BootHistory.BOOTS_MAX, epoch),
                "the hello has an invalid boot history");
        return new BootClaim(
                incarnation,
                new BootHistory(epoch, ids),
                in.uint64(3),
                in.bool(4),
                in.bool(5),
                in.bool(6));
    }

    private static Map<ServerId, Long> decodePartners(@Nullable Bytes bytes) throws Malformed {
        List<Long> pairs = bytes == null ? List.of() : new ProtoReader(bytes).repeatedFixed64(1);
        Map<ServerId, Long> partners = new TreeMap<>();
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            if (pairs.get(i) != 0) {
                partners.put(new ServerId(pairs.get(i)), pairs.get(i + 1));
            }
        }
        return partners;
    }

    private static void require(boolean valid, String otherwise) throws Malformed {
        if (!valid) {
            throw new Malformed(otherwise);
        }
    }
}
