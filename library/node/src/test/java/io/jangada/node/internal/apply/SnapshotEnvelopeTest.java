package io.jangada.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;

/** The two formats of the envelope, and the {@link NodeState} that the second one holds. */
class SnapshotEnvelopeTest {
    private static final String COUNTERS = "0000000000000005" + "0000000000000006";
    private static final String ROW = "0000000000000003" + "0000000000000007" + "0000000000000001";
    private static final String TABLE_SECTION = "00000001" + "00000018" + ROW;
    private static final String REMOVED_SECTION =
            "00000002"
                    + "0000001c"
                    + "00000001"
                    + "0000000000000001"
                    + "0000000000000003"
                    + "0000000000000002";
    private static final String BODY = "ff";

    private final NodeState state = new NodeState(VersionSupport.DEFAULT, SnapshotPolicy.DEFAULT);
    private final List<Bytes> bodies = new ArrayList<>();

    private static String envelope(String header) {
        return HexFormat.of().toHexDigits(header.length() / 2) + header + BODY;
    }

    private String write() {
        StringBuilder hex = new StringBuilder();
        Image body = Image.of(Bytes.owned(HexFormat.of().parseHex(BODY)));
        try (Image image = SnapshotEnvelope.wrap(state, body)) {
            for (Bytes chunk = image.next(); chunk != null; chunk = image.next()) {
                for (ByteBuffer bytes = chunk.buffer(); bytes.hasRemaining(); ) {
                    hex.append(HexFormat.of().toHexDigits(bytes.get()));
                }
            }
        }
        return hex.toString();
    }

    /** Restores one byte at a time, so that every chunk boundary occurs. */
    private void restore(String hex) {
        Loader loader = SnapshotEnvelope.unwrap(state, version -> Loader.whole(bodies::add));
        for (byte each : HexFormat.of().parseHex(hex)) {
            loader.take(Bytes.owned(new byte[] {each}));
        }
        loader.end();
    }

    @Test
    void keepsFormatOfRelease040AtInitialVersion() {
        String plain = envelope("01" + COUNTERS + ROW);
        restore(plain);
        state.onConfiguration(Members.of(new ServerId(1), new ServerId(2)));
        state.onConfiguration(Members.of(new ServerId(1)));
        assertThat(write()).isEqualTo(plain);
        assertThat(state.removedMembers().ids()).isEmpty();
    }

    /** Member 3 proposed a command and left before the raise, and member 2 leaves after it. */
    @Test
    void writesSectionsAfterRaise() {
        restore(envelope("01" + COUNTERS + ROW));
        Members both = Members.of(new ServerId(1), new ServerId(2));
        state.apply(new NodeCommand.RaiseVersion(2, both.all()));
        state.onConfiguration(Members.of(new ServerId(1)));
        state.apply(new NodeCommand.RaiseVersion(2, both.all()));
        assertThat(write())
                .isEqualTo(envelope("0200000002" + COUNTERS + TABLE_SECTION + REMOVED_SECTION));
    }

    @Test
    void restoresSections() {
        String sectioned = envelope("0200000002" + COUNTERS + TABLE_SECTION + REMOVED_SECTION);
        restore(sectioned);
        assertThat(state.clusterVersion()).isEqualTo(2);
        assertThat(state.removedMembers().ids()).containsExactly(new ServerId(3), new ServerId(2));
        assertThat(bodies).hasSize(1);
        assertThat(write()).isEqualTo(sectioned);
    }

    @Test
    void namesBothVersionsOfLaterFormat() {
        assertThatThrownBy(() -> restore(envelope("0700000009abcdef")))
                .hasMessageContaining(
                        "at cluster version 9, but its release supports cluster versions 1 to 5");
    }

    @Test
    void rejectsMalformedHeaders() {
        String start = "0200000002" + COUNTERS;
        assertRejected("0200000002", "is truncated");
        assertRejected("0200000001" + COUNTERS, "invalid cluster version 1");
        assertRejected(start + "000000", "ends inside a section");
        assertRejected(start + "000000017fffffff", "ends inside section 1");
        assertRejected(start + "00000001ffffffff", "ends inside section 1");
        assertRejected(start + TABLE_SECTION + TABLE_SECTION, "section 1 twice");
        assertRejected(start + "0000006300000000", "unknown sections [99]");
        assertRejected(start + "000000020000000400000001", "the number of members is 1");
        assertRejected(start + "000000020000000100", "it is truncated");
    }

    private void assertRejected(String header, String why) {
        assertThatThrownBy(() -> restore(envelope(header)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
        assertThat(bodies).isEmpty();
    }

    @Test
    void forgetsOldestRemovedIdBeyondLimit() {
        List<ServerId> earlier =
                LongStream.range(10, 10 + RemovedMembers.IDS_MAX).mapToObj(ServerId::new).toList();
        RemovedMembers full = RemovedMembers.of(List.of(new ServerId(1), new ServerId(2)), earlier);
        List<ServerId> ids = List.copyOf(full.after(List.of(new ServerId(1))).ids());
        assertThat(ids).hasSize(RemovedMembers.IDS_MAX);
        assertThat(List.of(ids.getFirst(), ids.getLast()))
                .containsExactly(new ServerId(11), new ServerId(2));
    }
}
