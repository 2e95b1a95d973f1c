package io.jangada.node.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.List;

final class RepairCodecTest {
    private static final Members MEMBERS = Members.of(new ServerId(1), new ServerId(2));

    private static final List<RepairMessage> MESSAGES =
            List.of(
                    new RepairMessage.EntryRequest(5, 9, 2),
                    new RepairMessage.EntryResponse(
                            5,
                            2,
                            Availability.INTACT,
                            List.of(
                                    Payload.NO_OP,
                                    Payload.of(MEMBERS),
                                    new Payload(Payload.Kind.COMMAND, Bytes.utf8("x")))),
                    new RepairMessage.EntryResponse(5, 2, Availability.ABSENT, List.of()),
                    new RepairMessage.SnapshotRequest(7),
                    new RepairMessage.SnapshotResponse(null, true),
                    new RepairMessage.SnapshotResponse(new Snapshot(7, 2, MEMBERS), false));

    private static byte[] bytesOf(RepairMessage message) {
        return RepairCodec.encode(0, 3, message).payloads().getFirst().bytes().toArray();
    }

    private static List<Payload> payload(Bytes bytes) {
        return List.of(new Payload(Payload.Kind.COMMAND, bytes));
    }

    @Test
    void decodesWhatItEncodes() {
        for (RepairMessage message : MESSAGES) {
            Frame frame = RepairCodec.encode(0, 3, message);

            assertThat(PeerCodec.decode(frame)).isInstanceOf(PeerMessage.Repair.class);
            assertThat(frame.message().term()).isEqualTo(3);
            assertThat(RepairCodec.decode(frame.payloads())).isEqualTo(message);
        }
    }

    @Test
    void keepsItsWireFormat() {
        assertThat(HexFormat.of().formatHex(bytesOf(MESSAGES.get(0))))
                .isEqualTo("01" + "0000000000000005" + "0000000000000009" + "0000000000000002");
        assertThat(HexFormat.of().formatHex(bytesOf(MESSAGES.get(2))))
                .isEqualTo("02" + "0000000000000005" + "0000000000000002" + "03");
    }

    @Test
    void neverMistakesATruncatedOrChangedMessageForTheOriginal() {
        for (RepairMessage message : MESSAGES) {
            byte[] bytes = bytesOf(message);
            for (int length = 0; length < bytes.length; length++) {
                assertThat(RepairCodec.decode(payload(Bytes.copyOf(bytes).slice(0, length))))
                        .isNotEqualTo(message);
            }
            bytes[0] = 99;
            assertThat(RepairCodec.decode(payload(Bytes.copyOf(bytes)))).isNull();
        }
    }

    @Test
    void rejectsRequestForTooManyEntriesAndMalformedConfiguration() {
        Payload malformed = new Payload(Payload.Kind.CONFIGURATION, Bytes.utf8("nonsense"));
        for (RepairMessage message :
                List.of(
                        new RepairMessage.EntryRequest(1, 1 + RepairMessage.ENTRIES_MAX, 1),
                        new RepairMessage.EntryRequest(0, 1, 1),
                        new RepairMessage.EntryResponse(1, 1, Availability.INTACT, List.of()),
                        new RepairMessage.EntryResponse(
                                1, 1, Availability.INTACT, List.of(malformed)))) {
            assertThat(RepairCodec.decode(RepairCodec.encode(0, 1, message).payloads())).isNull();
        }
    }
}
