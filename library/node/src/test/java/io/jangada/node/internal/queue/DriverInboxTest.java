package io.jangada.node.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;

import org.junit.jupiter.api.Test;

import java.util.List;

class DriverInboxTest {
    private static final ServerId PEER = new ServerId(2);

    private int wakes;
    private final DriverInbox inbox =
            new DriverInbox(3, 100, 150, () -> wakes++, MemoryShare.UNLIMITED);

    private boolean accepts(Frame frame) {
        return inbox.receive(PEER, List.of(frame)) == 0;
    }

    @Test
    void controlFramesAndInternalEventsOvertakeAppends() {
        Frame append = append(10);
        assertThat(accepts(append)).isTrue();
        assertThat(accepts(heartbeat())).isTrue();
        inbox.report(new DriverInbox.EntriesPersisted(1));

        assertThat(inbox.drain())
                .containsExactly(
                        new DriverInbox.FrameReceived(PEER, heartbeat()),
                        new DriverInbox.EntriesPersisted(1),
                        new DriverInbox.FrameReceived(PEER, append));
        assertThat(inbox.drain()).isEmpty();
        assertThat(wakes).isEqualTo(3);
    }

    @Test
    void appendsAreBoundedByBytes() {
        assertThat(accepts(append(60))).isTrue();
        assertThat(accepts(append(41))).isFalse();
        assertThat(accepts(heartbeat())).isTrue();
        assertThat(inbox.dropped()).isEqualTo(1);

        inbox.drain();
        assertThat(accepts(append(41))).isTrue();
    }

    @Test
    void acceptsOneOversizedAppendWhenEmpty() {
        assertThat(accepts(append(1000))).isTrue();
    }

    @Test
    void eachQueueIsBoundedByCount() {
        for (int i = 0; i < 3; i++) {
            assertThat(accepts(append(0))).isTrue();
            assertThat(accepts(heartbeat())).isTrue();
        }
        assertThat(accepts(append(0))).isFalse();
        assertThat(accepts(heartbeat())).isFalse();
    }

    @Test
    void chunksHaveOwnLimitAndComeAfterAppends() {
        assertThat(accepts(chunk(90))).isTrue();
        assertThat(accepts(chunkRequest())).isTrue();
        assertThat(accepts(append(60))).isTrue();
        assertThat(accepts(append(40))).isTrue();
        assertThat(inbox.drain())
                .extracting(event -> ((DriverInbox.FrameReceived) event).frame())
                .containsExactly(append(60), append(40), chunk(90), chunkRequest());
    }

    @Test
    void chunksAreBoundedByBytesAndCount() {
        assertThat(accepts(chunk(60))).isTrue();
        assertThat(accepts(chunk(41))).isFalse();
        assertThat(inbox.chunkBytes()).isEqualTo(60);
        assertThat(accepts(chunkRequest())).isTrue();
        assertThat(accepts(chunkRequest())).isTrue();
        assertThat(accepts(chunkRequest())).isFalse();
        assertThat(inbox.chunkFrames()).isEqualTo(3);

        inbox.drain();
        assertThat(inbox.chunkBytes()).isZero();
        assertThat(accepts(chunk(1000))).isTrue();
    }

    @Test
    void routineReportWakesADriverThatStartsToWaitAfterIt() {
        inbox.reportRoutine(new DriverInbox.EntriesApplied(1, 10));
        assertThat(wakes).isEqualTo(0);

        inbox.setAwaitsApplier(true);
        assertThat(wakes).isEqualTo(1);
    }

    @Test
    void batchOfFramesWakesOnceAndCountsDrops() {
        List<Frame> batch = List.of(append(1), heartbeat(), append(2), append(3), append(4));
        assertThat(inbox.receive(PEER, batch)).isEqualTo(1);
        assertThat(wakes).isEqualTo(1);
        assertThat(inbox.dropped()).isEqualTo(1);
        assertThat(inbox.drain())
                .extracting(event -> ((DriverInbox.FrameReceived) event).frame())
                .containsExactly(heartbeat(), append(1), append(2), append(3));

        inbox.receive(PEER, List.of(append(1), append(2), append(3)));
        assertThat(inbox.receive(PEER, List.of(append(4)))).isEqualTo(1);
        assertThat(wakes).isEqualTo(2);
    }

    @Test
    void neverDropsInternalEvents() {
        for (int i = 0; i < 50; i++) {
            inbox.report(new DriverInbox.EntriesPersisted(i));
        }
        assertThat(inbox.drain()).hasSize(50);
    }

    private static Frame heartbeat() {
        return new Frame(1, new Message.Heartbeat(1, 0, 0, 1), List.of());
    }

    private static Frame chunkRequest() {
        return new Frame(1, new Message.FetchSnapshot(1, 1, 1, 0), List.of());
    }

    private static Frame chunk(int bytes) {
        Payload payload = new Payload(Payload.Kind.COMMAND, Bytes.owned(new byte[bytes]));
        Message.SnapshotChunk message = new Message.SnapshotChunk(1, 1, 1, 0, Sizes.of(bytes));
        return new Frame(1, message, List.of(payload));
    }

    private static Frame append(int bytes) {
        Payload payload = new Payload(Payload.Kind.COMMAND, Bytes.owned(new byte[bytes]));
        Entries entries = Entries.of(1, 1, Sizes.of(bytes));
        return new Frame(1, new Message.AppendEntries(1, 0, 0, 0, entries), List.of(payload));
    }
}
