package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Image;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.internal.apply.SnapshotGuard;
import io.jangada.node.internal.budget.MemberBudget;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.storage.QuietListener;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Payload;
import io.jangada.node.support.HeapDisk;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.Codec;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The snapshot worker writes, serves, downloads and abandons snapshot files as the driver requests.
 */
final class SnapshotWorkerTest {
    private static final ServerId S1 = new ServerId(1);
    private static final ServerId S2 = new ServerId(2);
    private static final ServerId S3 = new ServerId(3);
    private static final Members THREE = Members.of(S1, S2, S3);
    private static final long FETCH_TIMEOUT = 1_000;
    private static final SnapshotPolicy POLICY =
            new SnapshotPolicy(1 << 20, 100, 1 << 20, 0, 0, 1L << 40, FETCH_TIMEOUT);

    /** Chunks of 4 KiB. */
    private static final Limits LIMITS =
            new Limits(256 << 10, 16 << 10, 1 << 17, 1 << 20, 1 << 16, 4 << 10, 64, 4 << 10);

    /** A state that spans several chunks. */
    private static final String STATE = "0123456789abcdef".repeat(1_000) + "end";

    private final WorkerFixture writer = new WorkerFixture(S1);
    private final WorkerFixture downloader = new WorkerFixture(S2);
    private long now;

    /** The total time spent in fsync. */
    private long fsyncNanos;

    /** One member's snapshot worker, with the events that its driver would receive. */
    private final class WorkerFixture {
        final HeapDisk disk = new HeapDisk();
        final SnapshotWorker worker;
        final List<DriverInbox.Event> events = new ArrayList<>();

        /** The payloads of the last {@link #serve}. */
        List<Payload> lastPayloads = List.of();

        private final DriverInbox inbox =
                new DriverInbox(100, 1 << 20, 150, () -> {}, MemoryShare.UNLIMITED);

        WorkerFixture(ServerId self) {
            this(self, POLICY);
        }

        WorkerFixture(ServerId self, SnapshotPolicy policy) {
            this.worker =
                    new SnapshotWorker(
                            wal(self, disk).snapshots(),
                            new SnapshotGuard(inbox, () -> {}),
                            policy,
                            () -> now,
                            inbox,
                            () -> {},
                            null,
                            MemberBudget.UNSHARED);
        }

        void doWork() {
            boolean worked = true;
            while (worked) {
                worked = worker.doWork();
                events.addAll(inbox.drain());
            }
        }

        Snapshot write(long index) {
            return write(index, STATE);
        }

        Snapshot write(long index, String state) {
            Snapshot snapshot = new Snapshot(index, 1, THREE);
            worker.write(
                    snapshot,
                    Codec.encode(THREE),
                    new CloseTrackingImage(index + ":" + state),
                    false);
            doWork();
            assertThat(events).contains(new DriverInbox.SnapshotWritten(index));
            return snapshot;
        }

        /** Removes and returns the messages that the worker wants sent. */
        List<DriverInbox.SendRequested> sent() {
            List<DriverInbox.SendRequested> sent = new ArrayList<>();
            for (DriverInbox.Event event : events) {
                if (event instanceof DriverInbox.SendRequested frame) {
                    sent.add(frame);
                }
            }
            events.removeAll(sent);
            return sent;
        }

        Message.SnapshotChunk serve(Message.FetchSnapshot request) {
            worker.onChunkRequest(S3, request);
            doWork();
            DriverInbox.SendRequested response = sent().getFirst();
            lastPayloads = response.payloads();
            return (Message.SnapshotChunk) response.message();
        }
    }

    /** A snapshot that counts as open until it is closed, and fails if it is closed twice. */
    private final class CloseTrackingImage implements Image {
        private final Image whole;
        private boolean open = true;

        CloseTrackingImage(String state) {
            whole = Image.of(Bytes.utf8(state));
            openSnapshots++;
        }

        @Override
        public @Nullable Bytes next() {
            return whole.next();
        }

        @Override
        public void close() {
            assertThat(open).as("closed once").isTrue();
            open = false;
            openSnapshots--;
        }
    }

    private int openSnapshots;

    private WriteAheadLog wal(ServerId self, HeapDisk disk) {
        Identity identity = Identity.expected(7, self, self.value(), "test");
        if (!(Recovery.open(disk, identity, false, LIMITS)
                instanceof RecoveryResult.Recovered found)) {
            throw new AssertionError("a new directory opens");
        }
        found.wal().start(new QuietListener(), () -> now);
        return found.wal();
    }

    /** Delivers chunk requests and responses until there are no more. */
    private void exchangeMessages() {
        boolean more = true;
        for (int rounds = 0; more; rounds++) {
            assertThat(rounds).as("the requests come to an end").isLessThan(1_000);
            downloader.doWork();
            List<DriverInbox.SendRequested> requests = downloader.sent();
            for (DriverInbox.SendRequested request : requests) {
                WorkerFixture source = request.to().equals(S1) ? writer : null;
                Message.FetchSnapshot fetch = (Message.FetchSnapshot) request.message();
                if (source == null) {
                    Message.SnapshotChunk gone =
                            new Message.SnapshotChunk(
                                    1, fetch.lastIncludedIndex(), 1, -1, Sizes.NONE);
                    downloader.worker.onChunkResponse(request.to(), gone, List.of());
                } else {
                    source.worker.onChunkRequest(S2, fetch);
                    source.doWork();
                    for (DriverInbox.SendRequested response : source.sent()) {
                        downloader.worker.onChunkResponse(
                                S1,
                                (Message.SnapshotChunk) response.message(),
                                response.payloads());
                    }
                }
            }
            more = !requests.isEmpty();
        }
    }

    @Test
    void pollsOnlyWhileATransferIsInProgress() {
        long second = 1_000_000_000;
        Snapshot snapshot = writer.write(5);
        assertThat(writer.worker.patience(Long.MAX_VALUE)).as("until the scrub").isEqualTo(second);
        assertThat(downloader.worker.patience(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);

        downloader.worker.download(S1, snapshot, List.of(), 0);
        downloader.doWork();
        assertThat(downloader.worker.patience(second)).isEqualTo(50_000_000);
    }

    @Test
    void writesAndClosesSnapshot() {
        writer.write(5);

        assertThat(openSnapshots).isZero();
    }

    @Test
    void rateLimitsWritingAndVerification() {
        long second = 1_000_000_000;
        long bytesPerSecond = 10_000;
        WorkerFixture slow =
                new WorkerFixture(
                        S1, new SnapshotPolicy(1, 1, 1, 0, 0, bytesPerSecond, FETCH_TIMEOUT));
        slow.worker.write(
                new Snapshot(5, 1, THREE),
                Codec.encode(THREE),
                new CloseTrackingImage("5:" + STATE),
                false);
        while (slow.events.isEmpty()) {
            now += second / 100;
            slow.doWork();
        }

        assertThat(now).isGreaterThan(2 * second * STATE.length() / bytesPerSecond - second);
        assertThat(slow.events).containsExactly(new DriverInbox.SnapshotWritten(5));
    }

    @Test
    void skipsSnapshotOlderThanNewest() {
        writer.write(5);
        writer.events.clear();
        writer.worker.write(
                new Snapshot(4, 1, THREE),
                Codec.encode(THREE),
                new CloseTrackingImage("4:" + STATE),
                false);
        writer.doWork();

        assertThat(writer.events).isEmpty();
        assertThat(openSnapshots).isZero();
    }

    @Test
    void servesChunksOrReportsThemMissing() {
        writer.write(5);

        assertThat(
                        writer.serve(
                                        new Message.FetchSnapshot(
                                                1, 5, 1, ChunkScheduler.MANIFEST_OFFSET))
                                .sizes())
                .isNotEqualTo(Sizes.NONE);
        assertThat(writer.serve(new Message.FetchSnapshot(1, 5, 1, 4 << 10)).sizes().total())
                .isEqualTo(4 << 10);
        assertThat(writer.serve(new Message.FetchSnapshot(1, 4, 1, 0)).sizes())
                .as("another index")
                .isEqualTo(Sizes.NONE);
        assertThat(writer.serve(new Message.FetchSnapshot(1, 5, 2, 0)).sizes())
                .as("another term")
                .isEqualTo(Sizes.NONE);
        assertThat(writer.serve(new Message.FetchSnapshot(1, 5, 1, 1 << 30)).sizes())
                .as("past the end")
                .isEqualTo(Sizes.NONE);
    }

    @Test
    void downloadsFromMemberThatHasSnapshot() {
        Snapshot wanted = writer.write(5);
        downloader.worker.download(S1, wanted, List.of(S3, S1), 0);
        exchangeMessages();

        assertThat(downloader.events).containsExactly(new DriverInbox.SnapshotDownloaded(wanted));
        assertThat(
                        downloader
                                .serve(
                                        new Message.FetchSnapshot(
                                                1, 5, 1, ChunkScheduler.MANIFEST_OFFSET))
                                .sizes())
                .as("the receiver now serves the snapshot")
                .isNotEqualTo(Sizes.NONE);
    }

    @Test
    void downloadUsesDiskHalfOfTheTime() {
        long milli = 1_000_000;
        Snapshot wanted = writer.write(5, "0123456789abcdef".repeat(100_000));
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        downloader.disk.onFsync =
                () -> {
                    now += 100 * milli;
                    fsyncNanos += 100 * milli;
                };
        while (downloader.events.isEmpty()) {
            now += milli;
            exchangeMessages();
        }

        assertThat(downloader.events).containsExactly(new DriverInbox.SnapshotDownloaded(wanted));
        assertThat(now).isBetween(2 * fsyncNanos - 1_000 * milli, 2 * fsyncNanos + 1_000 * milli);
        assertThat(fsyncNanos).isGreaterThan(4_000 * milli);
    }

    @Test
    void reportsDownloadProgress() {
        Snapshot wanted = writer.write(5);
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        List<Long> seen = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            downloader.doWork();
            for (DriverInbox.SendRequested request : downloader.sent()) {
                writer.worker.onChunkRequest(S2, (Message.FetchSnapshot) request.message());
                writer.doWork();
                DriverInbox.SendRequested response = writer.sent().getFirst();
                downloader.worker.onChunkResponse(
                        S1, (Message.SnapshotChunk) response.message(), response.payloads());
                downloader.worker.doWork();
                seen.add(downloader.worker.downloadProgress().bytes());
            }
        }

        assertThat(seen).startsWith(0L, 4L << 10, 8L << 10, 12L << 10).isNotEmpty();
        assertThat(downloader.worker.downloadProgress()).isEqualTo(DownloadProgress.NONE);
    }

    @Test
    void doesNotDownloadExistingSnapshot() {
        Snapshot wanted = writer.write(5);
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        exchangeMessages();
        downloader.events.clear();
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        downloader.doWork();

        assertThat(downloader.events).containsExactly(new DriverInbox.SnapshotDownloaded(wanted));
    }

    @Test
    void reportsNewerLocalSnapshotWhenOfferedOlderOne() {
        downloader.write(9);
        downloader.events.clear();
        downloader.worker.download(S1, new Snapshot(5, 1, THREE), List.of(S1), 0);
        downloader.doWork();

        assertThat(downloader.events)
                .containsExactly(new DriverInbox.SnapshotDownloaded(new Snapshot(9, 1, THREE)));
    }

    @Test
    void abortsDownloadWithoutSourceUntilOfferedAgain() {
        Snapshot wanted = new Snapshot(5, 1, THREE);
        downloader.worker.download(S1, wanted, List.of(S3, S1), 0);
        exchangeMessages();
        assertThat(downloader.events).isEmpty();

        writer.write(5);
        downloader.worker.download(S1, wanted, List.of(S3, S1), 0);
        exchangeMessages();
        assertThat(downloader.events).containsExactly(new DriverInbox.SnapshotDownloaded(wanted));
    }

    /**
     * A retry would fill the disk for the WAL; yet the member must resume within 10 s once there is
     * space.
     */
    @Test
    void backsOffAfterDownloadRunsOutOfSpace() {
        Snapshot wanted = writer.write(5);
        downloader.disk.full = true;
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        exchangeMessages();
        downloader.disk.full = false;
        now += 4_000_000_000L;
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        exchangeMessages();
        assertThat(downloader.events).isEmpty();

        now += 1_000_000_000L;
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        exchangeMessages();
        assertThat(downloader.events).containsExactly(new DriverInbox.SnapshotDownloaded(wanted));
    }

    /** A second snapshot may arrive before the first is restored; the state machine needs both. */
    @Test
    void restoresSnapshotsInOrder() {
        List<SnapshotChunkQueue> both = new ArrayList<>();
        for (long index = 5; index <= 6; index++) {
            SnapshotChunkQueue one =
                    new SnapshotChunkQueue(writer.write(index), () -> {}, () -> {});
            writer.worker.restore(one);
            writer.doWork();
            both.add(one);
        }
        now += 3_600_000_000_000L;
        Snapshot _ = writer.write(7);
        for (SnapshotChunkQueue one : both) {
            StringBuilder read = new StringBuilder();
            writer.doWork();
            while (!one.isDrained()) {
                read.append(Objects.requireNonNull(one.poll(), "the next piece").text());
                writer.doWork();
            }
            assertThat(read).hasToString(one.index() + ":" + STATE);
        }
    }

    /**
     * The leader has replaced the snapshot that it first offered, and the other source never
     * responds. Neither the leader's negative response nor its new offer may keep the old download
     * alive.
     */
    @Test
    void switchesToNewerOfferWhenDownloadStalls() {
        downloader.worker.download(S1, new Snapshot(5, 1, THREE), List.of(S3, S1), 0);
        Snapshot next = writer.write(9);
        for (int i = 0; i < 100 && downloader.events.isEmpty(); i++) {
            now += FETCH_TIMEOUT / 4;
            downloader.worker.download(S1, next, List.of(S3, S1), 0);
            downloader.doWork();
            for (DriverInbox.SendRequested request : downloader.sent()) {
                if (request.to().equals(S1)) {
                    writer.worker.onChunkRequest(S2, (Message.FetchSnapshot) request.message());
                    writer.doWork();
                    DriverInbox.SendRequested response = writer.sent().getFirst();
                    downloader.worker.onChunkResponse(
                            S1, (Message.SnapshotChunk) response.message(), response.payloads());
                }
            }
        }

        assertThat(downloader.events).containsExactly(new DriverInbox.SnapshotDownloaded(next));
    }

    /** Verification may take long, and no responses arrive meanwhile. */
    @Test
    void doesNotAbandonCompleteDownloadForNewerOffer() {
        Snapshot wanted = writer.write(5);
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        boolean began = false;
        while (!began || !downloader.worker.downloadProgress().equals(DownloadProgress.NONE)) {
            downloader.doWork();
            for (DriverInbox.SendRequested request : downloader.sent()) {
                Message.SnapshotChunk response =
                        writer.serve((Message.FetchSnapshot) request.message());
                downloader.worker.onChunkResponse(S1, response, writer.lastPayloads);
                downloader.worker.doWork();
            }
            began |= downloader.worker.downloadProgress().bytes() > 0;
        }
        assertThat(downloader.events).doesNotContain(new DriverInbox.SnapshotDownloaded(wanted));
        now += 10 * FETCH_TIMEOUT;
        downloader.worker.download(S1, writer.write(9), List.of(S1), 0);
        downloader.doWork();

        assertThat(downloader.events).contains(new DriverInbox.SnapshotDownloaded(wanted));
    }

    @Test
    void writesOwnSnapshotAfterCatchingUpWithoutDownload() {
        downloader.worker.download(S1, new Snapshot(5, 1, THREE), List.of(S1, S3), 0);
        downloader.doWork();
        assertThat(downloader.sent()).as("the requests are never answered").isNotEmpty();

        downloader.worker.write(
                new Snapshot(4, 1, THREE),
                Codec.encode(THREE),
                new CloseTrackingImage("4:" + STATE),
                false);
        downloader.doWork();
        assertThat(downloader.events).as("older than the offered snapshot").isEmpty();

        downloader.write(6);
        assertThat(openSnapshots).isZero();
    }

    @Test
    void doesNotCloseFullyReadSnapshotTwice() {
        downloader.worker.write(
                new Snapshot(5, 1, THREE),
                Codec.encode(THREE),
                new CloseTrackingImage("5:" + STATE),
                false);
        while (openSnapshots > 0) {
            downloader.worker.doWork();
        }
        Snapshot wanted = writer.write(9);
        downloader.worker.download(S1, wanted, List.of(S1), 0);
        exchangeMessages();

        assertThat(downloader.events).containsExactly(new DriverInbox.SnapshotDownloaded(wanted));
    }

    @Test
    void oldSnapshotsDoNotPileUpWhileOneIsServed() {
        writer.write(5);
        for (int index = 6; index < 16; index++) {
            assertThat(has(5)).as("a peer is still downloading it").isTrue();
            writer.write(index);
        }

        assertThat(IntStream.range(5, 16).filter(this::has)).containsExactly(5, 15);
    }

    private boolean has(int index) {
        Message.FetchSnapshot first = new Message.FetchSnapshot(1, index, 1, 0);
        return !writer.serve(first).sizes().equals(Sizes.NONE);
    }

    @Test
    void closesUnfinishedSnapshotsOnClose() {
        writer.worker.write(
                new Snapshot(5, 1, THREE),
                Codec.encode(THREE),
                new CloseTrackingImage("5:" + STATE),
                false);
        writer.worker.doWork();
        writer.worker.write(
                new Snapshot(6, 1, THREE),
                Codec.encode(THREE),
                new CloseTrackingImage("6:" + STATE),
                false);
        assertThat(openSnapshots).isPositive();
        writer.worker.close();

        assertThat(openSnapshots).isZero();
    }
}
