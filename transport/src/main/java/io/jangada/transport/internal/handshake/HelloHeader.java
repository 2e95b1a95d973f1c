package io.jangada.transport.internal.handshake;

import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.transport.internal.codec.ProtoReader;
import io.jangada.transport.internal.codec.ProtoWriter;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The message {@code Hello} of {@code handshake.proto}, which describes the fields. A decoded
 * instance holds whatever the caller sent; {@link HelloExchange} validates it.
 */
public record HelloHeader(
        int protocolVersion,
        long clusterId,
        long from,
        long to,
        long incarnation,
        String initialCluster,
        int lane,
        long belongs,
        List<String> peerUrls,
        long electionTimeoutMillis,
        Versions versions,
        @Nullable Boots boots) {

    /** The fields 20 to 24. */
    public record Versions(
            String release, int lowest, int highest, int allowed, int clusterVersion) {
        /** What a hello of release 0.4.0 has. */
        static final Versions ABSENT = new Versions("", 0, 0, 0, 0);
    }

    /** The message {@code Boots}. */
    public record Boots(
            long epoch,
            List<Long> ids,
            long readmission,
            boolean refused,
            boolean emptyLog,
            boolean soleVoter) {

        private Bytes encode() {
            return new ProtoWriter()
                    .uint64(1, epoch)
                    .repeatedFixed64(2, ids)
                    .uint64(3, readmission)
                    .bool(4, refused)
                    .bool(5, emptyLog)
                    .bool(6, soleVoter)
                    .toBytes();
        }

        private static Boots decode(ProtoReader in) throws Malformed {
            return new Boots(
                    in.uint64(1),
                    in.repeatedFixed64(2),
                    in.uint64(3),
                    in.bool(4),
                    in.bool(5),
                    in.bool(6));
        }
    }

    public Bytes encode() {
        ProtoWriter out =
                new ProtoWriter()
                        .uint32(1, protocolVersion)
                        .fixed64(2, clusterId)
                        .fixed64(3, from)
                        .fixed64(4, to)
                        .fixed64(5, incarnation)
                        .string(6, initialCluster)
                        .uint32(7, lane)
                        .uint64(8, belongs)
                        .repeatedString(9, peerUrls)
                        .uint64(10, electionTimeoutMillis)
                        .string(20, versions.release())
                        .uint32(21, versions.lowest())
                        .uint32(22, versions.highest())
                        .uint32(23, versions.allowed())
                        .uint32(24, versions.clusterVersion());
        if (boots != null) {
            out.message(30, boots.encode());
        }
        return out.toBytes();
    }

    public static HelloHeader decode(Bytes bytes) throws Malformed {
        ProtoReader in = new ProtoReader(bytes);
        ProtoReader boots = in.message(30);
        return new HelloHeader(
                in.uint32(1),
                in.fixed64(2),
                in.fixed64(3),
                in.fixed64(4),
                in.fixed64(5),
                in.string(6),
                in.uint32(7),
                in.uint64(8),
                in.repeatedString(9),
                in.uint64(10),
                new Versions(
                        in.string(20), in.uint32(21), in.uint32(22), in.uint32(23), in.uint32(24)),
                boots == null ? null : Boots.decode(boots));
    }
}
