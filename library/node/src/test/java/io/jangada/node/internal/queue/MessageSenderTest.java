package io.jangada.node.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.Transport;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.internal.storage.QuietListener;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.internal.wal.Lane;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Payload;
import io.jangada.node.support.HeapDisk;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Sizes;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Sends entries from a WAL that caches nothing, so that they are read from disk. */
class MessageSenderTest {
    private static final ServerId SELF = new ServerId(1);
    private static final ServerId PEER = new ServerId(2);
    private static final Config CONFIG =
            Config.of(SELF, Members.of(SELF, PEER), Settings.of(30, 150));

    private final List<Frame> sent = new ArrayList<>();
    private final DriverInbox inbox =
            new DriverInbox(16, 1 << 20, 150, () -> {}, MemoryShare.UNLIMITED);
    private final WriteAheadLog wal = wal(64);
    private final MessageSender sender =
            new MessageSender(new CollectingTransport(), wal, inbox, CONFIG);

    @Test
    void readsUncachedEntriesAndSendsThem() {
        append(1, 1, "a", "b");
        append(2, 3, "c");

        assertThat(sender.send(PEER, message(1, 1, 3))).isTrue();
        assertThat(sent).isEmpty();
        assertThat(read()).isTrue();
        assertThat(texts()).containsExactly("abc");
    }

    @Test
    void dropsEntriesOverwrittenDuringRead() {
        append(1, 1, "a", "b");
        append(2, 3, "c");
        assertThat(sender.send(PEER, message(1, 1, 3))).isTrue();
        overwrite(2, "x", "y");

        assertThat(read()).as("the message is lost").isFalse();
        assertThat(sent).isEmpty();
    }

    @Test
    void laterMessagesDoNotOvertakeDiskRead() {
        append(1, 1, "a", "b");
        append(2, 3, "c");
        sender.send(PEER, message(1, 1, 2));
        sender.send(PEER, new Message.AppendEntries(1, 2, 1, 2, Entries.none(3)));
        sender.send(PEER, message(1, 3, 3));
        assertThat(sent).isEmpty();
        assertThat(read()).isTrue();

        assertThat(texts()).containsExactly("ab", "c");
    }

    @Test
    void doesNotSendDiscardedMessageAfterRead() {
        append(1, 1, "a", "b");
        append(2, 3, "c");
        sender.send(PEER, message(1, 1, 2));
        sender.discardQueued(PEER);
        assertThat(sender.send(PEER, message(1, 1, 3))).isTrue();

        assertThat(read()).isTrue();
        assertThat(texts()).containsExactly("abc");
    }

    /**
     * A read slot that becomes free goes to the oldest queued message, even of the same follower.
     */
    @Test
    void startsReadsInQueueOrder() {
        WriteAheadLog narrow = wal(1);
        MessageSender one = new MessageSender(new CollectingTransport(), narrow, inbox, CONFIG);
        narrow.append(1, entries(1, 1, 3), payloads("a", "b", "c"), false);
        doWork(narrow, Lane.APPEND);
        narrow.append(2, entries(1, 4, 1), payloads("d"), false);
        doWork(narrow, Lane.APPEND);

        assertThat(one.send(PEER, message(1, 1, 1))).isTrue();
        assertThat(one.send(PEER, message(1, 2, 2))).as("it waits").isTrue();
        doWork(narrow, Lane.FETCH);
        assertThat(one.send(PEER, message(1, 3, 3))).isTrue();
        assertThat(sent).isEmpty();
        for (int round = 0; round < 3; round++) {
            for (DriverInbox.Event event : inbox.drain()) {
                assertThat(one.onFetched((DriverInbox.FetchedToSend) event)).isTrue();
            }
            one.flush();
            doWork(narrow, Lane.FETCH);
        }
        assertThat(texts()).containsExactly("a", "b", "c");
    }

    /** The two messages compete for the single read slot. */
    @Test
    void completesTwoMultiSegmentReads() {
        WriteAheadLog narrow = wal(1);
        MessageSender both = new MessageSender(new CollectingTransport(), narrow, inbox, CONFIG);
        int[] sizes = {100_000, 100_000, 100_000, 100_000};
        Entries large = Entries.of(1, 1, Sizes.of(sizes));
        String text = "x".repeat(100_000);
        narrow.append(1, large, payloads(text, text, text, text), false);
        for (int segment = 0; segment < 3; segment++) {
            doWork(narrow, Lane.APPEND);
            doWork(narrow, Lane.PREPARE);
        }
        narrow.append(2, entries(1, 5, 1), payloads("y"), false);
        Message.AppendEntries message = new Message.AppendEntries(1, 0, 0, 0, large);

        assertThat(both.send(PEER, message)).isTrue();
        assertThat(sent).isEmpty();
        doWork(narrow, Lane.FETCH);
        assertThat(both.send(new ServerId(3), message)).isTrue();
        for (int round = 0; round < 10; round++) {
            for (DriverInbox.Event event : inbox.drain()) {
                assertThat(both.onFetched((DriverInbox.FetchedToSend) event)).isTrue();
            }
            both.flush();
            doWork(narrow, Lane.FETCH);
        }
        assertThat(sent).hasSize(2);
    }

    /** A new command arrives while an older message is still being read. */
    @Test
    void newMessageWaitsForMultiSegmentRead() {
        int[] sizes = {100_000, 100_000, 100_000, 100_000};
        String text = "x".repeat(100_000);
        Entries large = Entries.of(1, 1, Sizes.of(sizes));
        wal.append(1, large, payloads(text, text, text, text), false);
        for (int segment = 0; segment < 3; segment++) {
            doWork(Lane.APPEND);
            doWork(Lane.PREPARE);
        }
        wal.append(2, entries(1, 5, 1), payloads("y"), false);
        doWork(Lane.APPEND);
        wal.append(3, entries(1, 6, 1), payloads("z"), false);

        assertThat(sender.send(PEER, new Message.AppendEntries(1, 0, 0, 0, large))).isTrue();
        assertThat(sender.send(PEER, message(1, 6, 6)))
                .as("an entry that is not yet written")
                .isTrue();
        assertThat(read()).as("nothing is lost").isTrue();
        assertThat(sent).as("there is more to read").isEmpty();
        for (int round = 0; round < 4; round++) {
            assertThat(read()).isTrue();
        }
        assertThat(texts()).containsExactly(text.repeat(4), "z");
    }

    private void append(long write, long first, String... texts) {
        wal.append(write, entries(1, first, texts.length), payloads(texts), false);
        doWork(Lane.APPEND);
    }

    /** Overwrites the log from {@code first} on with entries of term 2. */
    private void overwrite(long first, String... texts) {
        wal.append(3, entries(2, first, texts.length), payloads(texts), true);
        doWork(Lane.APPEND);
    }

    private void doWork(Lane lane) {
        doWork(wal, lane);
    }

    private static void doWork(WriteAheadLog wal, Lane lane) {
        while (wal.agent(lane).doWork()) {
            // Runs until there is no more work.
        }
    }

    /** Completes the pending disk reads. Returns false if a message was dropped. */
    private boolean read() {
        boolean all = true;
        doWork(Lane.FETCH);
        for (DriverInbox.Event event : inbox.drain()) {
            if (event instanceof DriverInbox.FetchedToSend fetched) {
                all &= sender.onFetched(fetched);
            }
        }
        return all;
    }

    private List<String> texts() {
        return sent.stream()
                .map(frame ->
                        String.join(
                                "",
                                frame.payloads().stream().map(one -> one.bytes().text()).toList()))
                .toList();
    }

    private static Message.AppendEntries message(long term, long first, long last) {
        long prevTerm = first == 1 ? 0 : 1;
        Entries entries = entries(term, first, (int) (last - first + 1));
        return new Message.AppendEntries(1, first - 1, prevTerm, 0, entries);
    }

    private static Entries entries(long term, long first, int count) {
        int[] sizes = new int[count];
        java.util.Arrays.fill(sizes, 1);
        return Entries.of(first, term, Sizes.of(sizes));
    }

    private static List<Payload> payloads(String... texts) {
        List<Payload> payloads = new ArrayList<>();
        for (String text : texts) {
            payloads.add(new Payload(Payload.Kind.COMMAND, Bytes.utf8(text)));
        }
        return payloads;
    }

    private static WriteAheadLog wal(int fetchesMax) {
        Limits limits = new Limits(256 << 10, 16 << 10, 1 << 17, 1 << 20, 1 << 16, 0, fetchesMax);
        Identity identity = Identity.expected(7, SELF, 5, "test");
        WriteAheadLog wal =
                switch (Recovery.open(new HeapDisk(), identity, false, limits)) {
                    case RecoveryResult.Refused(String reason) -> throw new AssertionError(reason);
                    case RecoveryResult.Recovered recovered -> recovered.wal();
                };
        wal.start(new QuietListener(), () -> 0);
        wal.agent(Lane.PREPARE).doWork();
        return wal;
    }

    private final class CollectingTransport implements Transport {
        @Override
        public void start(Receiver receiver) {}

        @Override
        public boolean send(ServerId to, Frame frame) {
            sent.add(frame);
            return true;
        }

        @Override
        public void close() {}
    }
}
