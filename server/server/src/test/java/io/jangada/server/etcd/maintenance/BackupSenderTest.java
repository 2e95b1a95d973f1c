package io.jangada.server.etcd.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.SnapshotResponse;
import io.jangada.backup.BackupFormat;
import io.jangada.database.Commands;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Key;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.ImageOutcome;
import io.jangada.node.Loader;
import io.jangada.node.Reason;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.BackupDiskLimit;
import io.jangada.server.etcd.state.ServerStateMachine;
import io.jangada.server.support.FakeCallContext;
import io.jangada.testing.Await;
import io.netty.channel.embedded.EmbeddedChannel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Flow control and cleanup of backups and hashes, with a fake client. */
class BackupSenderTest {

    private static final Duration LONG = Duration.ofMinutes(5);

    private final DurableDatabase database =
            new DurableDatabase(new MemoryEngineDirectory(), 1 << 20);
    private final AtomicInteger openSnapshots = new AtomicInteger();

    private final AtomicLong freeBytes = new AtomicLong();
    private long smallStoreBytes = Long.MAX_VALUE;

    @BeforeEach
    void fill() {
        for (int i = 0; i < 60; i++) {
            apply(Put.of(Key.of("k" + i), Value.of("v".repeat(100_000))));
        }
    }

    private void apply(Command command) {
        database.apply(1, Commands.encode(command, Long.MAX_VALUE));
    }

    private void collectGarbage() {
        database.commit(new Position(1, 1));
        while (database.maintain()) {}
    }

    /** Replaces all six megabytes of the store. */
    private void overwriteAndCompact() {
        fill();
        apply(new Compact(database.store().revision()));
    }

    /** Returns a snapshot that is counted until it is closed. */
    private ImageOutcome takeSnapshot() {
        openSnapshots.incrementAndGet();
        Image whole =
                new Image() {
                    @Override
                    public @Nullable Bytes next() {
                        throw new IllegalStateException("a backup must read only the store");
                    }

                    @Override
                    public void close() {
                        openSnapshots.decrementAndGet();
                    }
                };
        return new ImageOutcome.Taken(
                20, new ServerStateMachine.ServerSnapshot(database.snapshot(), whole));
    }

    private BackupSender backups(Duration stallCheckInterval) {
        return backups(callback -> callback.accept(takeSnapshot()), 2, stallCheckInterval);
    }

    private BackupSender backups(
            Consumer<Consumer<ImageOutcome>> snapshots,
            int backupsMax,
            Duration stallCheckInterval) {
        BackupDiskLimit disk =
                new BackupDiskLimit(database::store, freeBytes::get, smallStoreBytes);
        return new BackupSender(
                snapshots,
                new BackupEncoder(7, 1, () -> false, Long.MAX_VALUE),
                new BackupSender.BackupLimits(() -> backupsMax, stallCheckInterval, 2, disk),
                event -> event);
    }

    /** Reads only as many responses as the test allows. */
    private static final class FakeClient implements ResponseStream<Object> {
        private final List<SnapshotResponse> responses = new CopyOnWriteArrayList<>();
        private volatile int allowed;
        private volatile int received;
        private volatile boolean cancelled;
        private volatile @Nullable Status status;
        private volatile Runnable onReady = () -> {};
        private volatile Runnable onCancel = () -> {};
        private volatile SnapshotResponse last = SnapshotResponse.getDefaultInstance();

        /** Waits for the call to end and returns its status. */
        Status awaitStatus() {
            Await.until(() -> status != null);
            return Objects.requireNonNull(status);
        }

        void allow(int more) {
            int all = allowed + more;
            allowed = all;
            onReady.run();
        }

        void cancel() {
            cancelled = true;
            onCancel.run();
        }

        @Override
        public void onNext(Object message) {
            byte[] encoded = MessageEncoder.toProtobuf((MessagePart) message);
            receive(assertDoesNotThrow(() -> SnapshotResponse.parseFrom(encoded)));
        }

        private void receive(SnapshotResponse response) {
            int all = received + 1;
            received = all;
            last = response;
            responses.add(response);
        }

        @Override
        public void onError(Throwable thrown) {
            status = Status.fromThrowable(thrown);
        }

        @Override
        public void onCompleted() {
            status = Status.OK;
        }

        @Override
        public boolean isReady() {
            return received < allowed;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void disableAutoRequest() {}

        @Override
        public void request(int count) {}
    }

    private static FakeClient send(BackupSender backups, int allowed) {
        return send(backups, BackupFormat.AUTO, allowed);
    }

    private static FakeClient send(BackupSender backups, BackupFormat format, int allowed) {
        FakeClient client = new FakeClient();
        client.allowed = allowed;
        new FakeCallContext().runInContext(() -> backups.send(format, client));
        return client;
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "JANGADA"})
    void chargesTheRecordThatItWaitsIn(BackupFormat format) {

        FakeCallContext call = new FakeCallContext();
        FakeClient client = new FakeClient();
        client.allowed = 2;
        call.runInContext(() -> backups(LONG).send(format, client));
        Await.until(() -> client.received == 2);
        assertThat(call.memory().bytes()).isGreaterThan(100_000);
        client.cancel();
    }

    /** The store has six megabytes, but only the chunks that the client can take are produced. */
    @Test
    void producesChunksOnlyWhileClientIsReady() {
        FakeClient client = send(backups(LONG), 3);
        Await.until(() -> client.received == 3);
        client.allow(2);
        Await.until(() -> client.received == 5);
        LockSupport.parkNanos(50_000_000);
        assertThat(client.received).isEqualTo(5);
        assertThat(openSnapshots).hasValue(1);
        client.allow(1_000);
        assertThat(client.awaitStatus()).isEqualTo(Status.OK);
        assertThat(client.last.getRemainingBytes()).isZero();
        assertThat(client.last.getBlob().size()).isEqualTo(32);
        assertThat(openSnapshots).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "JANGADA"})
    void compactionDuringABackupChangesNoMessage(BackupFormat format) throws Exception {
        overwriteAndCompact();
        FakeClient direct = send(backups(LONG), format, 1_000);
        assertThat(direct.awaitStatus()).isEqualTo(Status.OK);

        freeBytes.set(Long.MAX_VALUE);

        FakeClient slow = send(backups(LONG), format, 1);
        Await.until(() -> slow.received == 1);

        overwriteAndCompact();
        collectGarbage();
        slow.allow(1_000);
        assertThat(slow.awaitStatus()).isEqualTo(Status.OK);
        assertThat(slow.responses).isEqualTo(direct.responses);
        assertThat(openSnapshots).hasValue(0);
    }

    @Test
    void abortsBackupThatKeepsMoreHistoryOnDiskThanTheStoreHas() {

        freeBytes.set(Long.MAX_VALUE);
        smallStoreBytes = 1;
        FakeClient client = send(backups(LONG), 1);
        Await.until(() -> client.received == 1);
        overwriteAndCompact();
        client.allow(1);
        Await.until(() -> client.received == 2);
        overwriteAndCompact();
        assertThat(client.awaitStatus().getDescription()).contains("on the member's disk");
        assertThat(openSnapshots).hasValue(0);
    }

    @Test
    void backsUpEngineOnFullDiskUntilHistoryIsCompacted() {

        FakeClient client = send(backups(LONG), 1);
        Await.until(() -> client.received == 1);
        overwriteAndCompact();
        assertThat(client.awaitStatus().getDescription()).contains("on the member's disk");
    }

    @Test
    void abortsBackupThatKeepsAReplacedStoreOnAFullDisk() {
        FakeClient client = send(backups(LONG), 1);
        Await.until(() -> client.received == 1);
        Loader restorer = database.restorer();
        try (Image snapshot = database.snapshot()) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                restorer.take(piece);
            }
        }
        restorer.end();
        assertThat(client.awaitStatus().getDescription()).contains("on the member's disk");
    }

    @Test
    void closesSnapshotWhenClientCancels() {
        BackupSender backups = backups(LONG);
        FakeClient client = send(backups, 3);
        Await.until(() -> client.received == 3);
        assertThat(openSnapshots).hasValue(1);
        client.cancel();
        Await.until(() -> openSnapshots.get() == 0);
        for (int i = 0; i < 3; i++) {
            FakeClient next = send(backups, 1_000);
            assertThat(next.awaitStatus()).isEqualTo(Status.OK);
        }
    }

    @Test
    void closesSnapshotThatArrivesAfterCancellation() {
        List<Consumer<ImageOutcome>> snapshotRequests = new ArrayList<>();
        BackupSender backups = backups(snapshotRequests::add, 1, LONG);
        FakeClient client = send(backups, 3);
        client.cancel();
        snapshotRequests.getFirst().accept(takeSnapshot());
        Await.until(() -> openSnapshots.get() == 0);
        assertThat(client.received).isZero();
        FakeClient next = send(backups, 3);
        snapshotRequests.getLast().accept(takeSnapshot());
        Await.until(() -> next.received == 3);
    }

    @Test
    void abortsClientThatReadsNothing() {
        FakeClient client = send(backups(Duration.ofMillis(50)), 3);
        assertThat(client.awaitStatus().getCode()).isEqualTo(Status.Code.ABORTED);
        assertThat(client.awaitStatus().getDescription())
                .isEqualTo(
                        "etcdserver: snapshot stopped: the client has taken too little for too"
                                + " long");
        assertThat(openSnapshots).hasValue(0);
    }

    @Test
    void abortsClientOnlyBelowMinimumRate() {
        EmbeddedChannel time = new EmbeddedChannel();
        time.freezeTime();
        FakeClient client = new FakeClient();
        new FakeCallContext(time.eventLoop())
                .runInContext(() -> backups(LONG).send(BackupFormat.AUTO, client));

        // The minimum is two chunks, and the sender may count one an interval late.
        for (int chunks : new int[] {3, 3, 3, 3, 1, 1}) {
            int expected = client.received + chunks;
            client.allow(chunks);
            Await.until(() -> client.received == expected || client.status != null);
            time.advanceTimeBy(LONG.toNanos(), TimeUnit.NANOSECONDS);
            time.runScheduledPendingTasks();
        }

        assertThat(client.received).isGreaterThan(12);
        assertThat(client.awaitStatus().getCode()).isEqualTo(Status.Code.ABORTED);
        assertThat(openSnapshots).hasValue(0);
    }

    @Test
    void allowsOneBackupWhileTheStoreHasOversizedKeys() {
        AtomicBoolean oversized = new AtomicBoolean();
        var limits =
                BackupSender.BackupLimits.standard(
                        new BackupDiskLimit(database::store, freeBytes::get, 0), oversized::get);
        assertThat(limits.backupsMax().getAsInt()).isEqualTo(2);
        oversized.set(true);
        assertThat(limits.backupsMax().getAsInt()).isOne();
    }

    @Test
    void rejectsThirdConcurrentBackup() {
        BackupSender backups = backups(LONG);
        FakeClient first = send(backups, 1);
        FakeClient second = send(backups, 1);
        FakeClient third = send(backups, 1);
        assertThat(third.awaitStatus().getDescription()).isEqualTo("etcdserver: too many requests");
        first.cancel();
        Await.until(() -> openSnapshots.get() == 1);
        FakeClient fourth = send(backups, 1);
        Await.until(() -> fourth.received == 1);
        assertThat(second.status).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "JANGADA"})
    void measuringCanBeGivenUp(BackupFormat format) {
        BackupEncoder encoder = new BackupEncoder(7, 1, () -> false, Long.MAX_VALUE);
        try (StoreImage snapshot = database.snapshot()) {
            assertThatThrownBy(() ->
                            encoder.encode(
                                    format,
                                    1,
                                    snapshot,
                                    () -> {
                                        throw new CancellationException();
                                    }))
                    .isInstanceOf(CancellationException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void refusesAStoreThatARestoreWouldRefuse(BackupFormat format) {
        try (StoreImage snapshot = database.snapshot()) {
            long bytes = 0;
            StoreImage measured = snapshot.reopen();
            for (Bytes piece = measured.next(); piece != null; piece = measured.next()) {
                bytes += piece.size();
            }
            new BackupEncoder(7, 1, () -> false, bytes).encode(format, 1, snapshot, () -> {});
            BackupEncoder tooSmall = new BackupEncoder(7, 1, () -> false, bytes - 1);
            assertThatThrownBy(() -> tooSmall.encode(format, 1, snapshot, () -> {}))
                    .hasMessageContaining("has " + bytes + " bytes, but a restore takes at most");
        }
    }

    private FakeClient hash(StoreHasher hasher, Executor executor) {
        FakeClient client = new FakeClient();
        hasher.hash(
                0,
                executor,
                client,
                hash -> {
                    client.receive(
                            SnapshotResponse.newBuilder()
                                    .setRemainingBytes(hash.getHash())
                                    .build());
                    client.onCompleted();
                });
        return client;
    }

    @Test
    void hashIgnoresWhetherGarbageIsCollected() {
        StoreHasher hasher = new StoreHasher(callback -> callback.accept(takeSnapshot()));
        overwriteAndCompact();
        FakeClient before = hash(hasher, Runnable::run);
        collectGarbage();
        assertThat(hash(hasher, Runnable::run).responses).hasSize(1).isEqualTo(before.responses);
        fill();
        assertThat(hash(hasher, Runnable::run).responses).isNotEqualTo(before.responses);
    }

    @Test
    void limitsConcurrentHashesAndStopsCancelledOnes() {
        StoreHasher hasher = new StoreHasher(callback -> callback.accept(takeSnapshot()));
        List<Runnable> tasks = new ArrayList<>();
        List<FakeClient> clients = new ArrayList<>();
        for (int i = 0; i < StoreHasher.HASHES_MAX; i++) {
            clients.add(hash(hasher, tasks::add));
        }
        assertThat(hash(hasher, tasks::add).awaitStatus().getDescription())
                .isEqualTo("etcdserver: too many requests");
        clients.forEach(FakeClient::cancel);
        tasks.forEach(Runnable::run);
        assertThat(clients).allMatch(client -> client.received == 0);
        assertThat(openSnapshots).hasValue(0);
        assertThat(hash(hasher, Runnable::run).awaitStatus()).isEqualTo(Status.OK);
    }

    @Test
    void failedEngineSendsBackupAndHashToAnotherMember() {

        collectGarbage();
        database.close();
        StoreHasher hasher = new StoreHasher(callback -> callback.accept(takeSnapshot()));
        assertThat(hash(hasher, Runnable::run).awaitStatus().getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(send(backups(LONG), 1_000).awaitStatus().getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(openSnapshots).hasValue(0);
    }

    @Test
    void reportsThatMemberHasStopped() {
        BackupSender backups =
                backups(
                        callback -> callback.accept(new ImageOutcome.Refused(Reason.STOPPED)),
                        1,
                        LONG);
        for (int i = 0; i < 2; i++) {
            FakeClient client = send(backups, 1);
            assertThat(client.awaitStatus().getDescription())
                    .isEqualTo("etcdserver: server stopped");
        }
    }
}
