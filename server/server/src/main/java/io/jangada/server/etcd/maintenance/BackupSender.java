package io.jangada.server.etcd.maintenance;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.util.concurrent.Uninterruptibles;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.SnapshotResponse;
import io.jangada.backup.BackupFormat;
import io.jangada.backup.BackupStream;
import io.jangada.database.StoreImage;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.node.ImageOutcome;
import io.jangada.server.etcd.maintenance.BackupEncoder.EncodedBackup;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.BackupDiskLimit;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.transport.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Streams backups to clients. Each backup reads a snapshot taken at its start, while writes
 * continue. It is sent as fast as the client reads, within a {@link BackupDiskLimit}.
 */
final class BackupSender {
    private static final System.Logger LOG = System.getLogger(BackupSender.class.getName());

    /**
     * How often a backup that is measured, or waits for its client, checks whether it may go on.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** The record that is being sent, and the next one before and after its encoding. */
    private static final int RECORDS_HELD = 3;

    /** The chunk that is read ahead, and the encoding of the one that is being sent. */
    private static final int CHUNK_COST_BYTES =
            (1 + CallMemory.RESPONSE_COPIES) * BackupStream.BLOB_BYTES;

    private static final Field REMAINING_BYTES =
            new Field(
                    SnapshotResponse.getDescriptor(),
                    SnapshotResponse.REMAINING_BYTES_FIELD_NUMBER);
    private static final Field BLOB =
            new Field(SnapshotResponse.getDescriptor(), SnapshotResponse.BLOB_FIELD_NUMBER);
    private static final SnapshotResponse VERSION =
            SnapshotResponse.newBuilder().setVersion(ReportedVersions.STORAGE).build();

    private final Consumer<Consumer<ImageOutcome>> snapshots;
    private final BackupEncoder encoder;
    private final BackupLimits limits;
    private final UnaryOperator<String> logLine;

    /** The number of backups in progress. Atomic, because calls start on many event loops. */
    private final AtomicInteger inProgress = new AtomicInteger();

    /**
     * Limits on backups.
     *
     * @param backupsMax the most concurrent backups
     * @param stallCheckInterval the interval at which a client's progress is checked
     * @param chunksPerIntervalMin the fewest chunks that a client must read per interval
     */
    record BackupLimits(
            IntSupplier backupsMax,
            Duration stallCheckInterval,
            int chunksPerIntervalMin,
            BackupDiskLimit disk) {
        /**
         * Two backups, or one of a store with oversized keys, each read at a MiB a minute or more.
         */
        static BackupLimits standard(BackupDiskLimit disk, BooleanSupplier oversizedKeys) {
            return new BackupLimits(
                    () -> oversizedKeys.getAsBoolean() ? 1 : 2,
                    Duration.ofSeconds(60),
                    (1 << 20) / BackupStream.BLOB_BYTES,
                    disk);
        }
    }

    /**
     * @param snapshots requests a snapshot and passes the outcome to its argument, once
     * @param logLine adds the member and its term to an event
     */
    BackupSender(
            Consumer<Consumer<ImageOutcome>> snapshots,
            BackupEncoder encoder,
            BackupLimits limits,
            UnaryOperator<String> logLine) {
        this.snapshots = snapshots;
        this.encoder = encoder;
        this.limits = limits;
        this.logLine = logLine;
    }

    /** Starts a backup. Called on the connection's event loop. */
    void send(BackupFormat format, ResponseStream<Object> out) {
        if (inProgress.incrementAndGet() > limits.backupsMax.getAsInt()) {
            inProgress.decrementAndGet();
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
            return;
        }
        BackupTransfer transfer = new BackupTransfer(format, out);
        snapshots.accept(outcome -> {
            BooleanSupplier overLimit = limits.disk.track();
            Thread.ofPlatform()
                    .name("jangada-backup")
                    .daemon()
                    .start(() -> transfer.run(outcome, overLimit));
        });
    }

    /**
     * One backup, on a thread that waits for the client. It reads on the blocking executor, which
     * bounds the memory of all scans.
     */
    private final class BackupTransfer {
        private final CallContext call = CallContext.current();
        private final Reservation records = call.memory().newReservation(MemoryKind.RESPONSES);
        private final BackupFormat choice;
        private final ResponseStream<Object> out;
        private final Semaphore wakes = new Semaphore(0);
        private final AtomicLong sentChunks = new AtomicLong();

        /** What the log says if the backup is given up. */
        private @Nullable String abortReason;

        private long checkedNanos = System.nanoTime();

        /** Owned by the event loop; -1 before the first check for a stall. */
        private long chunksAtLastCheck = -1;

        private volatile boolean stalled;

        BackupTransfer(BackupFormat choice, ResponseStream<Object> out) {
            this.choice = choice;
            this.out = out;
            out.setOnCancelHandler(wakes::release);
            out.setOnReadyHandler(wakes::release);
        }

        void run(ImageOutcome outcome, BooleanSupplier overLimit) {
            try {
                LOG.log(Level.INFO, transfer(outcome, () -> requireWanted(overLimit)));
                out.onCompleted();
            } catch (RuntimeException | OutOfMemoryError thrown) {
                Throwable fault =
                        thrown instanceof CompletionException
                                ? requireNonNull(thrown.getCause())
                                : thrown;
                String reason = requireNonNullElse(abortReason, ExceptionMessages.describe(fault));
                LOG.log(Level.WARNING, logLine.apply("aborted a backup") + ": " + reason);
                out.onError(StoreReaders.statusOf(fault).asRuntimeException());
            }
        }

        /** Returns the line for the log. */
        private String transfer(ImageOutcome outcome, Runnable check) {
            try {
                StoreImage store = StoreHasher.snapshotOf(outcome).store();
                long index = ((ImageOutcome.Taken) outcome).index();
                check.run();
                EncodedBackup backup =
                        read(() -> encoder.encode(choice, index, store, () -> runIfDue(check)));
                long bytes = sendAll(backup.stream(), check);
                String event =
                        "sent a backup of revision " + store.revision() + " at index " + index;
                return logLine.apply(event) + ": " + bytes + " bytes in format " + backup.format();
            } finally {
                inProgress.decrementAndGet();
                if (outcome instanceof ImageOutcome.Taken taken) {
                    taken.image().close();
                }
            }
        }

        private long sendAll(BackupStream file, Runnable check) {
            long millis = limits.stallCheckInterval.toMillis();
            Future<?> stallChecks =
                    call.eventLoop()
                            .scheduleWithFixedDelay(
                                    this::checkForStall, millis, millis, TimeUnit.MILLISECONDS);
            try {
                long bytes = 0;
                for (byte[] blob = read(file::next); blob != null; blob = read(file::next)) {
                    records.forceResize(
                            CHUNK_COST_BYTES
                                    + RECORDS_HELD * HeapCost.ofArray(file.currentRecordBytes()));
                    for (check.run(); !out.isReady(); check.run()) {
                        boolean _ =
                                Uninterruptibles.tryAcquireUninterruptibly(wakes, CHECK_INTERVAL);
                    }
                    wakes.drainPermits();
                    sentChunks.incrementAndGet();
                    out.onNext(
                            new MessageLayout()
                                    .addNumber(REMAINING_BYTES, file.remainingBytes())
                                    .addBytes(BLOB, blob)
                                    .addFields(VERSION));
                    bytes += blob.length;
                }
                return bytes;
            } finally {
                stallChecks.cancel(false);
            }
        }

        private <T extends @Nullable Object> T read(Supplier<T> work) {
            return CompletableFuture.supplyAsync(work, call.blockingExecutor()).join();
        }

        private void checkForStall() {
            long chunks = sentChunks.get();
            if (chunksAtLastCheck >= 0
                    && chunks - chunksAtLastCheck < limits.chunksPerIntervalMin) {
                stalled = true;
            }
            chunksAtLastCheck = chunks;
        }

        /** Measuring reports each record, and a check may ask the file system. */
        private void runIfDue(Runnable check) {
            if (System.nanoTime() - checkedNanos >= CHECK_INTERVAL.toNanos()) {
                check.run();
                checkedNanos = System.nanoTime();
            }
        }

        private void requireWanted(BooleanSupplier overLimit) {
            if (out.isCancelled()) {
                throw abort(Status.CANCELLED, "the client cancelled the call");
            } else if (stalled) {
                throw abort(EtcdError.SNAPSHOT_STUCK.status(), "the client read too slowly");
            } else if (overLimit.getAsBoolean()) {
                throw abort(EtcdError.SNAPSHOT_KEEPS_DISK.status(), BackupDiskLimit.REASON);
            }
        }

        private RuntimeException abort(Status status, String reason) {
            abortReason = reason;
            return status.asRuntimeException();
        }
    }
}
