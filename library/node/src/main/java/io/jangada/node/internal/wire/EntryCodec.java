package io.jangada.node.internal.wire;

import io.jangada.node.internal.codec.CodecRecord;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Maps an {@link EntryContent} to the payload in the log, and back. Every payload of the kind
 * COMMAND starts with three big-endian longs, which tell the cases apart:
 *
 * <pre>
 * command          member  boot     sequence           command
 * session command  member  boot     sequence + 2^62    {@link SessionCommand}
 * fragment         member  boot     either, negated    command's size (4), offset (4), part
 * node command     0       version  type               body
 * </pre>
 */
public final class EntryCodec {
    /** No member has this id, so release 0.4.0 stops before its state machine sees the entry. */
    private static final long NO_MEMBER = 0;

    private static final long IN_SESSION = 1L << 62;
    private static final int RAISE_VERSION = 1;
    private static final int EXPIRE_SESSIONS = 2;
    private static final int ADVANCE_TIME = 3;
    private static final int RECORD_CODECS = 4;
    private static final int USE_CODEC = 5;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private EntryCodec() {}

    /** Returns the payload of a whole proposal, with a copy of {@code command}. */
    public static Payload encode(ProposalId id, Bytes command) {
        return encode(id.member(), id.boot(), id.sequence(), id.session(), entryOf(command));
    }

    /** Returns a copy of {@code command} behind {@link ProposalId#BYTES} free bytes. */
    public static byte[] entryOf(Bytes command) {
        byte[] entry = new byte[ProposalId.BYTES + command.size()];
        command.writeTo(ByteBuffer.wrap(entry).position(ProposalId.BYTES));
        return entry;
    }

    /**
     * Writes a proposal's id into the free bytes of {@code entry}, which becomes the payload.
     * Taking the parts of the id saves an object for each proposal.
     */
    public static Payload encode(
            ServerId member, long boot, long sequence, boolean session, byte[] entry) {
        LONGS.set(entry, 0, member.value());
        LONGS.set(entry, Long.BYTES, boot);
        LONGS.set(entry, 2 * Long.BYTES, session ? sequence | IN_SESSION : sequence);
        return new Payload(Payload.Kind.COMMAND, Bytes.owned(entry));
    }

    public static Payload encode(Fragment fragment) {
        ProposalId id = fragment.id();
        int bodyBytes = 2 * Integer.BYTES + fragment.part().size();
        ByteBuffer to = start(id.member().value(), id.boot(), -sequenceOf(id), bodyBytes);
        fragment.part().writeTo(to.putInt(fragment.commandBytes()).putInt(fragment.offset()));
        return finish(to);
    }

    public static Payload encode(NodeCommand.RaiseVersion raise) {
        int bodyBytes = Integer.BYTES + Long.BYTES * raise.members().size();
        ByteBuffer to = start(NO_MEMBER, raise.clusterVersion(), RAISE_VERSION, bodyBytes);
        to.putInt(raise.members().size());
        raise.members().forEach(member -> to.putLong(member.value()));
        return finish(to);
    }

    public static Payload encode(NodeCommand.ExpireSessions expiry) {
        int bodyBytes = Long.BYTES * expiry.lastUsedIndexes().size();
        ByteBuffer to = start(NO_MEMBER, expiry.clusterVersion(), EXPIRE_SESSIONS, bodyBytes);
        expiry.lastUsedIndexes().forEach(to::putLong);
        return finish(to);
    }

    public static Payload encode(NodeCommand.AdvanceTime time) {
        ByteBuffer to = start(NO_MEMBER, time.clusterVersion(), ADVANCE_TIME, Long.BYTES);
        return finish(to.putLong(time.millis()));
    }

    public static Payload encode(NodeCommand.RecordCodecs codecs) {
        Bytes body = codecs.record().encode();
        ByteBuffer to = start(NO_MEMBER, codecs.clusterVersion(), RECORD_CODECS, body.size());
        body.writeTo(to);
        return finish(to);
    }

    public static Payload encode(NodeCommand.UseCodec use) {
        ByteBuffer to = start(NO_MEMBER, use.clusterVersion(), USE_CODEC, 2 * Integer.BYTES);
        return finish(to.putInt(use.codecVersion()).putInt(use.count()));
    }

    /**
     * Returns an entry without effect that a follower may forward. Sequence numbers start at 1, so
     * every member drops it as a duplicate.
     */
    public static Payload emptyEntry(ServerId member, long boot) {
        return encode(new ProposalId(member, boot, 0), Bytes.EMPTY);
    }

    private static long sequenceOf(ProposalId id) {
        return id.session() ? id.sequence() | IN_SESSION : id.sequence();
    }

    private static ByteBuffer start(long first, long second, long third, int bodyBytes) {
        return ByteBuffer.allocate(ProposalId.BYTES + bodyBytes)
                .putLong(first)
                .putLong(second)
                .putLong(third);
    }

    @SuppressWarnings("ByteBufferBackingArray") // The buffer is one that start() has allocated.
    private static Payload finish(ByteBuffer written) {
        return new Payload(Payload.Kind.COMMAND, Bytes.owned(written.array()));
    }

    /**
     * Whether a follower may forward the payload: a proposal or a fragment with a whole id, or the
     * version that they need.
     */
    public static boolean isForwardable(Payload payload) {
        return payload.kind() == Payload.Kind.COMMAND
                && payload.size() >= ProposalId.BYTES
                && (payload.bytes().longAt(0) != NO_MEMBER || isUseOfCodec(payload.bytes()));
    }

    private static boolean isUseOfCodec(Bytes bytes) {
        return bytes.size() == ProposalId.BYTES + 2 * Integer.BYTES
                && bytes.longAt(Long.BYTES) == PeerCodecs.CLUSTER_VERSION
                && bytes.longAt(2 * Long.BYTES) == USE_CODEC;
    }

    /**
     * Whether {@code payload} is a proposal, or a fragment of one, from this boot of {@code
     * member}.
     */
    public static boolean isProposedBy(Payload payload, ServerId member, long boot) {
        return isForwardable(payload)
                && payload.bytes().longAt(0) == member.value()
                && payload.bytes().longAt(Long.BYTES) == boot;
    }

    /**
     * Returns a number for the proposal in {@code payload} that no other proposal has, or 0 if it
     * holds none. Boots are random, so a member that was rolled back repeats no number.
     */
    public static long fingerprint(Payload payload) {
        Bytes bytes = payload.bytes();
        return isForwardable(payload) && bytes.longAt(0) != NO_MEMBER
                ? (bytes.longAt(Long.BYTES) + 2 * bytes.longAt(2 * Long.BYTES)) | 1
                : 0;
    }

    /** Decodes a payload from the log. The result shares its bytes. */
    public static EntryContent decode(Payload payload) {
        return switch (payload.kind()) {
            case NO_OP -> new EntryContent.NoOp();
            case CONFIGURATION -> new EntryContent.Configuration(Payload.members(payload.bytes()));
            case COMMAND -> decodeCommand(payload.bytes());
        };
    }

    /** Decodes a whole command, such as one that was joined from its fragments. */
    public static EntryContent.Proposed decode(ProposalId id, Bytes command) {
        return id.session()
                ? new EntryContent.InSession(id, SessionCommand.decode(command))
                : new EntryContent.Command(id, command);
    }

    private static EntryContent decodeCommand(Bytes bytes) {
        long member = bytes.longAt(0);
        if (member == NO_MEMBER) {
            return decodeNodeCommand(bytes.buffer().position(Long.BYTES));
        }
        long boot = bytes.longAt(Long.BYTES);
        long marked = bytes.longAt(2 * Long.BYTES);
        long sequence = marked < 0 ? -marked : marked;
        ProposalId id =
                new ProposalId(
                        new ServerId(member), boot, sequence & ~IN_SESSION, sequence >= IN_SESSION);
        if (marked >= 0) {
            return decode(id, bytes.slice(ProposalId.BYTES, bytes.size()));
        }
        if (bytes.size() <= Fragment.HEADER_BYTES || id.sequence() <= 0) {
            return new EntryContent.MalformedFragment();
        }
        ByteBuffer from = bytes.buffer().position(ProposalId.BYTES);
        int commandBytes = from.getInt();
        int offset = from.getInt();
        return offset >= 0 && (long) offset + from.remaining() <= commandBytes
                ? new Fragment(
                        id, commandBytes, offset, bytes.slice(Fragment.HEADER_BYTES, bytes.size()))
                : new EntryContent.MalformedFragment();
    }

    private static NodeCommand decodeNodeCommand(ByteBuffer from) {
        int version = Math.toIntExact(from.getLong());
        int type = Math.toIntExact(from.getLong());
        return switch (type) {
            case RAISE_VERSION -> decodeRaise(version, from);
            case EXPIRE_SESSIONS ->
                    from.remaining() % Long.BYTES == 0
                            ? new NodeCommand.ExpireSessions(version, readLongs(from))
                            : malformed(version, "expires sessions", from.remaining());
            case ADVANCE_TIME ->
                    from.remaining() == Long.BYTES
                            ? new NodeCommand.AdvanceTime(version, from.getLong())
                            : malformed(version, "advances the time", from.remaining());
            case RECORD_CODECS -> decodeRecord(version, Bytes.copyOf(from));
            case USE_CODEC ->
                    from.remaining() == 2 * Integer.BYTES
                            ? new NodeCommand.UseCodec(version, from.getInt(), from.getInt())
                            : malformed(version, "names a codec's version", from.remaining());
            default ->
                    new NodeCommand.Unreadable(
                            version, "the node command has the unknown type " + type);
        };
    }

    private static NodeCommand decodeRaise(int version, ByteBuffer from) {
        int bodyBytes = from.remaining();
        int count = bodyBytes % Long.BYTES == Integer.BYTES ? from.getInt() : -1;
        List<Long> ids = readLongs(from);
        if (count < 0 || count > ids.size() || ids.contains(NO_MEMBER)) {
            return malformed(version, "raises the cluster version", bodyBytes);
        }
        SortedSet<ServerId> members = new TreeSet<>();
        ids.subList(0, count).forEach(id -> members.add(new ServerId(id)));
        return new NodeCommand.RaiseVersion(version, members);
    }

    private static NodeCommand decodeRecord(int version, Bytes body) {
        try {
            return new NodeCommand.RecordCodecs(version, CodecRecord.decode(body));
        } catch (IllegalArgumentException invalid) {
            return malformed(version, "records the codecs", body.size());
        }
    }

    private static List<Long> readLongs(ByteBuffer from) {
        List<Long> values = new ArrayList<>();
        while (from.remaining() >= Long.BYTES) {
            values.add(from.getLong());
        }
        return values;
    }

    private static NodeCommand malformed(int version, String purpose, int bodyBytes) {
        return new NodeCommand.Unreadable(
                version,
                "the command that " + purpose + " is malformed: it has " + bodyBytes + " bytes");
    }
}
