package io.jangada.node.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;

class ProgressCodecTest {
    @Test
    void decodesWhatItEncodes() {
        for (ProgressMessage message :
                List.of(
                        new ProgressMessage.Request(3, 9),
                        new ProgressMessage.Report(3, 9, 0, true, ProgressMessage.Activity.IDLE),
                        new ProgressMessage.Report(
                                3, 9, Long.MAX_VALUE, false, ProgressMessage.Activity.IDLE))) {
            Frame frame = ProgressCodec.encode(1, message);
            assertThat(decode(frame.message(), frame.payloads())).isEqualTo(message);
        }
    }

    @Test
    void leavesSnapshotAndRepairMessagesAlone() {
        Frame repair = RepairCodec.encode(1, 3, new RepairMessage.EntryRequest(1, 2, 3));
        assertThat(decode(repair.message(), repair.payloads())).isNull();
        assertThat(decode(new Message.FetchSnapshot(3, 1, 3, 0), List.of())).isNull();
        assertThat(decode(new Message.SnapshotChunk(3, 1, 3, 0, Sizes.NONE), List.of())).isNull();
    }

    @Test
    void rejectsTruncatedReport() {
        Frame frame =
                ProgressCodec.encode(
                        1,
                        new ProgressMessage.Report(3, 9, 7, false, ProgressMessage.Activity.IDLE));
        Payload whole = frame.payloads().getFirst();
        for (int size = 0; size < whole.size(); size++) {
            Payload cut = new Payload(whole.kind(), whole.bytes().slice(0, size));
            assertThat(decode(frame.message(), List.of(cut))).isNull();
        }
    }

    private static @Nullable ProgressMessage decode(Message carrier, List<Payload> payloads) {
        PeerMessage decoded = PeerCodec.decode(new Frame(1, carrier, payloads));
        return decoded instanceof PeerMessage.Progress(var progress) ? progress : null;
    }
}
