package io.jangada.node.internal.apply;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.buffer.ByteQueue;
import io.jangada.node.internal.buffer.HeaderSplitter;
import io.jangada.node.internal.buffer.PrefixedImage;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Wraps a state machine's snapshot with the member's {@link NodeState}. The header has format 1,
 * which release 0.4.0 reads, at {@link ClusterVersion#INITIAL}, and format 2 above it. {@code
 * node/FORMATS.md} describes both.
 */
public final class SnapshotEnvelope {
    private static final byte PLAIN_FORMAT = 1;
    private static final byte SECTIONED_FORMAT = 2;
    private static final int COUNTER_BYTES = 2 * Long.BYTES;
    private static final int SECTION_HEADER_BYTES = 2 * Integer.BYTES;

    private SnapshotEnvelope() {}

    public static Image wrap(NodeState state, Image machine) {
        Bytes table = state.deduplication().encode();
        List<Bytes> header =
                state.clusterVersion() == ClusterVersion.INITIAL
                        ? List.of(plainHeader(state.trigger, table))
                        : sectionedHeader(table, state);
        List<Bytes> parts = new ArrayList<>();
        addWithLength(header, parts);
        return FragmentSnapshot.wrap(state.fragments(), PrefixedImage.ofParts(parts, machine));
    }

    private static void addWithLength(List<Bytes> content, List<Bytes> to) {
        to.add(encode(content.stream().mapToInt(Bytes::size).sum()));
        to.addAll(content);
    }

    private static Bytes encode(int number) {
        return Bytes.owned(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private static Bytes plainHeader(SnapshotTrigger trigger, Bytes table) {
        ByteBuffer header = ByteBuffer.allocate(1 + COUNTER_BYTES + table.size());
        header.put(PLAIN_FORMAT).putLong(trigger.bytes()).putLong(trigger.entries());
        table.writeTo(header);
        return Bytes.owned(header.array());
    }

    private static List<Bytes> sectionedHeader(Bytes table, NodeState state) {
        SortedMap<Integer, List<Bytes>> sections = state.sections();
        sections.put(NodeState.DEDUPLICATION_SECTION, List.of(table));
        ByteBuffer fields = ByteBuffer.allocate(1 + Integer.BYTES + COUNTER_BYTES);
        fields.put(SECTIONED_FORMAT).putInt(state.clusterVersion());
        fields.putLong(state.trigger.bytes()).putLong(state.trigger.entries());
        List<Bytes> header = new ArrayList<>(List.of(Bytes.owned(fields.array())));
        sections.forEach((tag, content) -> {
            header.add(encode(tag));
            addWithLength(content, header);
        });
        return header;
    }

    /**
     * Returns a restorer that reads the header and passes the rest to the machine's restorer. The
     * header takes effect just before the state machine switches to its new state.
     *
     * @param machine creates that restorer from the cluster version, once the header has been read
     */
    public static Loader unwrap(NodeState state, IntFunction<Loader> machine) {
        state.sessions().prepareRestore();
        return FragmentSnapshot.unwrap(new VersionCheck(state, machine), state::restoreFragments);
    }

    /** Like {@link #unwrap}, for a reader that wants only the state machine's part. */
    public static Loader skipHeader(Loader machine) {
        return unwrap(
                new NodeState(VersionSupport.DEFAULT, SnapshotPolicy.DEFAULT), version -> machine);
    }

    private static void restore(ByteQueue header, NodeState state) {
        byte format = header.size() == 0 ? 0 : header.readByte();
        boolean sectioned = format == SECTIONED_FORMAT;
        int fixedBytes = (sectioned ? Integer.BYTES : 0) + COUNTER_BYTES;
        check(
                (sectioned || format == PLAIN_FORMAT) && header.size() >= fixedBytes,
                "is truncated or has an unknown version");
        int clusterVersion = sectioned ? header.readInt() : ClusterVersion.INITIAL;
        check(
                !sectioned || clusterVersion > ClusterVersion.INITIAL,
                "has the invalid cluster version " + clusterVersion);
        long bytes = header.readLong();
        long entries = header.readLong();
        Map<Integer, ByteQueue> sections =
                sectioned ? readSections(header) : Map.of(NodeState.DEDUPLICATION_SECTION, header);
        state.restore(clusterVersion, sections);
        state.trigger.restore(bytes, entries);
    }

    private static SortedMap<Integer, ByteQueue> readSections(ByteQueue rest) {
        SortedMap<Integer, ByteQueue> sections = new TreeMap<>();
        while (rest.size() > 0) {
            check(rest.size() >= SECTION_HEADER_BYTES, "ends inside a section");
            int tag = rest.readInt();
            int length = rest.readInt();
            check(length >= 0 && length <= rest.size(), "ends inside section " + tag);
            check(sections.put(tag, rest.split(length)) == null, "has section " + tag + " twice");
        }
        return sections;
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new IllegalArgumentException("the snapshot header " + what);
        }
    }

    /**
     * Refuses a snapshot of an unsupported cluster version at its first bytes, before the state
     * machine can fail on a format that it does not know. Every format from 2 on starts alike.
     */
    private static final class VersionCheck implements Loader {
        private static final int FORMAT_OFFSET = Integer.BYTES;
        private static final int VERSION_OFFSET = FORMAT_OFFSET + 1;

        private final ByteBuffer start = ByteBuffer.allocate(VERSION_OFFSET + Integer.BYTES);
        private final NodeState state;
        private final Loader next;
        private int version = ClusterVersion.INITIAL;

        VersionCheck(NodeState state, IntFunction<Loader> machine) {
            this.state = state;
            this.next =
                    new HeaderSplitter(
                            header -> restore(header, state), () -> machine.apply(version));
        }

        @Override
        public void take(Bytes chunk) {
            if (start.hasRemaining()) {
                chunk.slice(0, Math.min(chunk.size(), start.remaining())).writeTo(start);
                if (!start.hasRemaining() && start.get(FORMAT_OFFSET) >= SECTIONED_FORMAT) {
                    version = start.getInt(VERSION_OFFSET);
                    state.requireSupported(version);
                }
            }
            next.take(chunk);
        }

        @Override
        public void end() {
            next.end();
        }
    }
}
