package io.jangada.server.etcd.maintenance;

import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.SnapshotResponse;
import io.jangada.backup.BackupFormat;
import io.jangada.backup.BackupStream;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.kv.engine.EngineException;
import io.jangada.node.ImageOutcome;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.maintenance.BackupEncoder.EncodedBackup;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.BackupDiskLimit;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.etcd.state.ServerStateMachine.ServerSnapshot;
import io.jangada.transport.internal.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Streams backups to clients. Each backup reads a snapshot taken at its start, while writes
 * continue. It is sent as fast as the client reads, within a {@link BackupDiskLimit}.
 */
final class BackupSender {
    /** How often a backup that waits for its client checks the disk space that it holds. */
    private static final Duration RESOURCE_CHECK_INTERVAL = Duration.ofMillis(100);

    /** The record that is being sent, and the next, which has shown that the page is full. */
    private static final int RECORDS_HELD = 2;

    /** A chunk of the batch that is read ahead, and the encoding of one that is being sent. */
    private static final int CHUNK_COST_BYTES =
            (1 + CallMemory.RESPONSE_COPIES) * BackupStream.BLOB_BYTES;

    private final Consumer<Consumer<ImageOutcome>> snapshots;
    private final BackupEncoder encoder;
    private final BackupLimits limits;
    private final BackupLog log;

    /** The number of backups in progress. Atomic, because calls start on many event loops. */
    private final AtomicInteger inProgress = new AtomicInteger();

    /**
     * Limits on backups.
     *
     * @param backupsMax the most concurrent backups
     * @param stallCheckInterval the interval at which a client's progress is checked
     * @param chunksPerIntervalMin the fewest chunks that a client must read per interval
     * @param batchChunks the chunks that are read while the previous ones are on their way, and
     *     then sent together
     */
    record BackupLimits(
            IntSupplier backupsMax,
            Duration stallCheckInterval,
            int chunksPerIntervalMin,
            int batchChunks,
            BackupDiskLimit disk) {
        /**
         * Two backups, or one of a store with oversized keys, each read at a MiB a minute or more.
         */
        static BackupLimits standard(BackupDiskLimit disk, BooleanSupplier oversizedKeys) {
            return new BackupLimits(
                    () -> oversizedKeys.getAsBoolean() ? 1 : 2,
                    Duration.ofSeconds(60),
                    32,
                    8,
                    disk);
        }
    }

    /**
     * @param snapshots requests a snapshot and passes the outcome to its argument, once
     */
    BackupSender(
            Consumer<Consumer<ImageOutcome>> snapshots,
            BackupEncoder encoder,
            BackupLimits limits,
            BackupLog log) {
        this.snapshots = snapshots;
        this.encoder = encoder;
        this.limits = limits;
        this.log = log;
    }

    /**
     * Starts a backup. Called on the connection's event loop; the work runs on the blocking
     * executor.
     */
    void send(BackupFormat format, ResponseStream<SnapshotResponse> out) {
        if (inProgress.incrementAndGet() > limits.backupsMax.getAsInt()) {
            inProgress.decrementAndGet();
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
            return;
        }
        BackupTransfer transfer = new BackupTransfer(CallContext.current(), format, out);
        out.setOnCancelHandler(transfer::wake);
        out.setOnReadyHandler(transfer::wake);
        snapshots.accept(transfer::onSnapshot);
    }

    /**
     * One backup in progress. {@link #wake} schedules it on the blocking executor or, if it is
     * already running, makes it run once more. The atomic counter thus ensures that one thread at a
     * time works on it and that no wake-up is lost.
     */
    private final class BackupTransfer {
        private final CallContext call;
        private final Reservation records;
        private final BackupFormat choice;
        private final ResponseStream<SnapshotResponse> out;
        private final AtomicInteger wakes = new AtomicInteger();
        private final ScheduledFuture<?> stallCheck;
        private final ScheduledFuture<?> resourceCheck;

        /** The answer to the request for a snapshot, until the backup has started from it. */
        private volatile @Nullable ImageOutcome outcome;

        /** Frees what the backup holds. This and {@link #overLimit} hold on to the store. */
        private Runnable release = () -> {};

        private BooleanSupplier overLimit = () -> false;

        /** What to send; null until the file is ready. The stall check reads it. */
        private volatile @Nullable BackupStream stream;

        private BackupLog.@Nullable Summary summary;

        private final List<SnapshotResponse> batch = new ArrayList<>();
        private boolean readAll;
        private boolean ended;
        private int wakesAtLastCheck;
        private long chunks;
        private long sentBytes;

        /** The number of chunks sent, as published to the stall check. */
        private volatile long sentChunks;

        private long chunksAtLastCheck = -1; // no check has run yet
        private volatile boolean stalled;

        BackupTransfer(
                CallContext call, BackupFormat choice, ResponseStream<SnapshotResponse> out) {
            this.call = call;
            this.records = call.memory().newReservation(MemoryKind.RESPONSES);
            this.choice = choice;
            this.out = out;
            this.stallCheck = repeat(this::checkForStall, limits.stallCheckInterval);
            this.resourceCheck = repeat(this::wake, RESOURCE_CHECK_INTERVAL);
        }

        private ScheduledFuture<?> repeat(Runnable task, Duration interval) {
            long millis = interval.toMillis();
            return call.eventLoop()
                    .scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
        }

        private void checkForStall() {
            if (stream == null) {
                return; // The client is waiting for the server.
            }
            if (chunksAtLastCheck >= 0
                    && sentChunks - chunksAtLastCheck < limits.chunksPerIntervalMin) {
                stalled = true;
                wake();
            }
            chunksAtLastCheck = sentChunks;
        }

        void onSnapshot(ImageOutcome taken) {
            overLimit = limits.disk.track();
            outcome = taken;
            wake();
        }

        void wake() {
            if (wakes.getAndIncrement() == 0) {
                call.blockingExecutor().execute(this::work);
            }
        }

        private void work() {
            int seenWakes;
            do {
                seenWakes = wakes.get();
                if (!ended) {
                    step();
                }
            } while (wakes.addAndGet(-seenWakes) != 0);
        }

        private void step() {
            try {
                // Wait for the snapshot: it must be closed even if the client left.
                ImageOutcome arrived = outcome;
                if (arrived != null) {
                    outcome = null;
                    start(arrived);
                }
                BackupStream source = stream;
                while (source != null && !abortIfAbandoned()) {
                    if (!readAll && batch.size() < limits.batchChunks) {
                        readChunk(source);
                    } else if (out.isReady()) {
                        sendBatch();
                    } else {
                        break;
                    }
                }
            } catch (CancellationException _) {
                // The backup was aborted while it was measured.
            } catch (StatusRuntimeException refused) {
                abort(refused, String.valueOf(refused.getStatus().getDescription()));
            } catch (EngineException unreadable) {
                abort(
                        StoreReaders.statusOf(unreadable).asRuntimeException(),
                        ExceptionMessages.describe(unreadable));
            } catch (RuntimeException fault) {
                // A bug or an unreadable file must not leave the client waiting forever.
                System.getLogger(BackupSender.class.getName())
                        .log(System.Logger.Level.ERROR, "sending a backup failed", fault);
                String cause = ExceptionMessages.describe(fault);
                abort(
                        Status.INTERNAL
                                .withDescription("the backup failed: " + cause)
                                .asRuntimeException(),
                        cause);
            }
        }

        private void start(ImageOutcome arrived) {
            switch (arrived) {
                case ImageOutcome.Refused(var reason) -> throw EtcdError.of(reason).exception();
                case ImageOutcome.Taken(var index, ServerSnapshot taken) -> {
                    release = taken::close;
                    if (!abortIfAbandoned()) {
                        EncodedBackup backup =
                                encoder.encode(
                                        choice, index, taken.store(), this::requireNotAbandoned);
                        summary =
                                new BackupLog.Summary(
                                        backup.format(), index, taken.store().revision());
                        stream = backup.streams().get();
                    }
                }
                case ImageOutcome.Taken _, ImageOutcome.None _ ->
                        throw new IllegalStateException(
                                "expected a snapshot of the store, got " + arrived);
            }
        }

        /** Called for each record, so it checks only after a wake-up, as the timer causes them. */
        private void requireNotAbandoned() {
            int seenWakes = wakes.get();
            boolean woken = seenWakes != wakesAtLastCheck;
            wakesAtLastCheck = seenWakes;
            if (woken && abortIfAbandoned()) {
                throw new CancellationException();
            }
        }

        /** Ends the backup if it must not go on, and returns whether it has ended. */
        private boolean abortIfAbandoned() {
            if (ended) {
                return true;
            }
            if (out.isCancelled()) {
                end();
                log.aborted("the client cancelled the call");
            } else if (stalled) {
                abort(EtcdError.SNAPSHOT_STUCK.exception(), "the client read too slowly");
            } else if (overLimit.getAsBoolean()) {
                abort(EtcdError.SNAPSHOT_KEEPS_DISK.exception(), BackupDiskLimit.REASON);
            }
            return ended;
        }

        private void readChunk(BackupStream source) {
            Bytes chunk = source.next();
            if (chunk == null) {
                readAll = true;
                return;
            }
            records.forceResize(
                    (long) CHUNK_COST_BYTES * limits.batchChunks
                            + RECORDS_HELD * HeapCost.ofArray(source.currentRecordBytes()));
            sentBytes += chunk.size();
            batch.add(
                    SnapshotResponse.newBuilder()
                            .setRemainingBytes(source.remainingBytes())
                            .setBlob(UnsafeByteOperations.unsafeWrap(chunk.buffer()))
                            .setVersion(ReportedVersions.STORAGE)
                            .build());
        }

        private void sendBatch() {
            chunks += batch.size();
            sentChunks = chunks;
            batch.forEach(out::onNext);
            batch.clear();
            if (readAll) {
                log.sent(Objects.requireNonNull(summary), sentBytes);
                end();
                out.onCompleted();
            }
        }

        private void abort(StatusRuntimeException error, String reason) {
            if (ended) {
                return;
            }
            end();
            log.aborted(reason);
            if (!out.isCancelled()) {
                out.onError(error);
            }
        }

        private void end() {
            ended = true;
            stallCheck.cancel(false);
            resourceCheck.cancel(false);
            stream = null;
            batch.clear();
            inProgress.decrementAndGet();
            release.run();
            release = () -> {};
            overLimit = () -> false;
        }
    }
}
