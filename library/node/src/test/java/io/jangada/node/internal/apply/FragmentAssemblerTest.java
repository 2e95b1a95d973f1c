package io.jangada.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.SeekableImage;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Joining fragments, and carrying incomplete commands through a snapshot. */
final class FragmentAssemblerTest {
    private static final ServerId ONE = new ServerId(1);
    private static final ProposalId ID = new ProposalId(ONE, 9, 5);
    private static final ProposalId OF_OTHER_MEMBER = new ProposalId(new ServerId(2), 9, 5);
    private static final Bytes COMMAND = Bytes.utf8("aabbcc");

    private final FragmentAssembler assembler = new FragmentAssembler();
    private long index;

    private static Fragment fragment(ProposalId id, int number) {
        return new Fragment(id, 6, 2 * number, COMMAND.slice(2 * number, 2 * number + 2));
    }

    /** Adds these fragments of a command, and returns the result of the last. */
    private @Nullable Bytes add(ProposalId id, int... numbers) {
        Bytes command = null;
        for (int number : numbers) {
            assertThat(command).isNull();
            command = assembler.add(++index, fragment(id, number));
        }
        return command;
    }

    @Test
    void payloadFormatIsStable() {
        Payload payload = EntryCodec.encode(fragment(ID, 1));
        assertThat(HexFormat.of().formatHex(payload.bytes().toArray()))
                .isEqualTo(
                        "0000000000000001"
                                + "0000000000000009"
                                + "fffffffffffffffb"
                                + "00000006"
                                + "00000002"
                                + "6262");
        assertThat(EntryCodec.decode(payload)).isEqualTo(fragment(ID, 1));
    }

    @Test
    void rejectsMalformedPayloads() {
        Bytes part = Bytes.utf8("aa");
        assertThat(
                        List.of(
                                new Fragment(ID, 6, 0, Bytes.EMPTY),
                                new Fragment(ID, 6, -1, part),
                                new Fragment(ID, 6, 5, part),
                                new Fragment(ID, Integer.MAX_VALUE, Integer.MAX_VALUE, part),
                                new Fragment(new ProposalId(ONE, 9, Long.MIN_VALUE), 6, 0, part)))
                .allSatisfy(fragment ->
                        assertThat(EntryCodec.decode(EntryCodec.encode(fragment)))
                                .isInstanceOf(EntryContent.MalformedFragment.class));
    }

    @Test
    void dropsRepeatedFragmentsAndThoseAfterAGap() {
        assertThat(add(ID, 1, 0, 2, 1, 0, 1, 2)).isEqualTo(COMMAND);
        assertThat(assembler.held()).isEmpty();
    }

    @Test
    void membersDoNotDisturbEachOther() {
        assertThat(add(ID, 0, 1)).isNull();
        assertThat(add(OF_OTHER_MEMBER, 0, 1, 2)).isEqualTo(COMMAND);
        assembler.onCommand(new ProposalId(new ServerId(2), 9, 6));
        assertThat(add(ID, 2)).isEqualTo(COMMAND);
    }

    @Test
    void earlierProposalsLeaveTheIncompleteCommand() {
        ProposalId earlier = new ProposalId(ONE, 9, 4);
        assertThat(add(ID, 0, 1)).isNull();
        assertThat(add(earlier, 0, 1, 2)).isNull();
        assembler.onCommand(earlier);
        assertThat(add(ID, 2)).isEqualTo(COMMAND);
    }

    @Test
    void laterProposalOrOtherBootDiscardsTheIncompleteCommand() {
        for (ProposalId next : List.of(new ProposalId(ONE, 9, 6), new ProposalId(ONE, 3, 1))) {
            assertThat(add(ID, 0, 1)).isNull();
            assertThat(add(next, 0, 1, 2)).isEqualTo(COMMAND);
            assertThat(add(ID, 2, 0, 1)).isNull();
            assembler.onCommand(next);
            assertThat(assembler.held()).isEmpty();
        }
    }

    @Test
    void discardsCommandOfSilentProposer() {
        assertThat(add(ID, 0, 1)).isNull();
        assembler.discardIdle(index + FragmentAssembler.IDLE_ENTRIES_MAX);
        assertThat(assembler.held()).hasSize(2);
        assembler.discardIdle(index + FragmentAssembler.IDLE_ENTRIES_MAX + 1);
        assertThat(assembler.held()).isEmpty();
    }

    @Test
    void snapshotWithoutFragmentsBeginsWithItsHeader() {
        assertThat(snapshot()).isEqualTo(Bytes.utf8("\0\0\0\21\1" + "\0".repeat(16) + "state"));
    }

    @Test
    void restoresIncompleteCommandsFromChunksOfAnySize() {
        assertThat(add(OF_OTHER_MEMBER, 0)).isNull();
        assertThat(add(ID, 0, 1)).isNull();
        Bytes snapshot = snapshot();
        for (int chunkBytes = 1; chunkBytes <= snapshot.size(); chunkBytes++) {
            FragmentAssembler restored = restore(snapshot, chunkBytes);
            assertThat(restored.held()).isEqualTo(assembler.held());
            assertThat(restored.add(4, fragment(ID, 2))).isEqualTo(COMMAND);
        }
    }

    @Test
    void seekableImageStaysSeekableBehindFragmentsAndHeader() {
        assertThat(add(OF_OTHER_MEMBER, 0)).isNull();
        assertThat(add(ID, 0, 1)).isNull();
        Bytes state = Bytes.utf8("state");
        Image stream = Image.of(state);
        Image machine =
                new SeekableImage() {
                    @Override
                    public long size() {
                        return state.size();
                    }

                    @Override
                    public Bytes read(long offset, int length) {
                        return state.slice((int) offset, (int) offset + length);
                    }

                    @Override
                    public @Nullable Bytes next() {
                        return stream.next();
                    }
                };
        SeekableImage image = (SeekableImage) SnapshotEnvelope.wrap(stateWith(assembler), machine);
        Bytes all = readAll(image);

        assertThat(image.size()).isEqualTo(all.size());
        for (int from = 0; from < all.size(); from++) {
            for (int to = from + 1; to <= all.size(); to += 7) {
                assertThat(image.read(from, to - from)).isEqualTo(all.slice(from, to));
            }
        }
    }

    @Test
    void offlineToolsReadTheStateBehindTheFragments() {
        assertThat(add(ID, 0, 1)).isNull();
        List<String> states = new ArrayList<>();
        Loader restorer =
                SnapshotEnvelope.skipHeader(Loader.whole(state -> states.add(state.text())));
        restorer.take(snapshot());
        restorer.end();
        assertThat(states).containsExactly("state");
    }

    @Test
    void refusesTruncatedSnapshotAndFragmentsOutOfOrder() {
        assertThat(add(ID, 0, 1)).isNull();
        Bytes snapshot = snapshot();
        int fragmentBytes = snapshot.size() - readAll(envelope(new FragmentAssembler())).size();
        for (int end = 0; end <= fragmentBytes; end++) {
            Bytes truncated = snapshot.slice(0, end);
            assertThatThrownBy(() -> restore(truncated, 7))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> restore(snapshot.slice(fragmentBytes / 2, snapshot.size()), 7))
                .hasMessageContaining("index 2 continues no incomplete command");
        assertThatThrownBy(() -> restore(Bytes.owned(new byte[] {(byte) 0x80, 0, 0, 0}), 7))
                .hasMessageContaining("a record has 2147483648 bytes");
    }

    private static NodeState stateWith(FragmentAssembler fragments) {
        NodeState state = new NodeState(VersionSupport.DEFAULT, SnapshotPolicy.DEFAULT);
        state.restoreFragments(fragments);
        return state;
    }

    private static Image envelope(FragmentAssembler fragments) {
        return SnapshotEnvelope.wrap(stateWith(fragments), Image.of(Bytes.utf8("state")));
    }

    private Bytes snapshot() {
        return readAll(envelope(assembler));
    }

    private static Bytes readAll(Image image) {
        ByteBuffer all = ByteBuffer.allocate(1000);
        for (Bytes chunk = image.next(); chunk != null; chunk = image.next()) {
            chunk.writeTo(all);
        }
        return Bytes.copyOf(all.flip());
    }

    private static FragmentAssembler restore(Bytes snapshot, int chunkBytes) {
        List<String> states = new ArrayList<>();
        NodeState own = stateWith(new FragmentAssembler());
        Loader restorer =
                SnapshotEnvelope.unwrap(own, _ -> Loader.whole(state -> states.add(state.text())));
        for (int at = 0; at < snapshot.size(); at += chunkBytes) {
            restorer.take(snapshot.slice(at, Math.min(snapshot.size(), at + chunkBytes)));
        }
        restorer.end();
        assertThat(states).containsExactly("state");
        return own.fragments();
    }
}
