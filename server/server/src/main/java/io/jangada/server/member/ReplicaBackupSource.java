package io.jangada.server.member;

import static io.jangada.member.BackgroundJobs.UNTIL_WOKEN;

import io.jangada.backup.BackupFormat;
import io.jangada.backup.BackupStream;
import io.jangada.backup.archive.timeline.HashFile;
import io.jangada.backup.archive.upload.BackupSource;
import io.jangada.frontend.memory.ClientMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.kv.History;
import io.jangada.member.MemberLifecycle;
import io.jangada.node.ImageOutcome;
import io.jangada.node.ReadOutcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;
import io.jangada.server.etcd.maintenance.BackupEncoder;
import io.jangada.server.etcd.state.BackupDiskLimit;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerStateMachine.ServerSnapshot;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Gives the continuous backup what it needs of a running member. */
final class ReplicaBackupSource implements BackupSource {
    private static final long LIMIT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MemberLifecycle<?> lifecycle;
    private final MemberState state;
    private final Replica replica;
    private final BackupDiskLimit limit;
    private final BooleanSupplier hasBeenReady;
    private final ClientMemory memory;
    private volatile Runnable onSnapshotTaken = () -> {};
    private volatile @Nullable OpenSnapshot open;

    ReplicaBackupSource(
            MemberLifecycle<?> lifecycle,
            MemberState state,
            Replica replica,
            BackupDiskLimit limit,
            BooleanSupplier hasBeenReady) {
        this.hasBeenReady = hasBeenReady;
        this.lifecycle = lifecycle;
        this.state = state;
        this.replica = replica;
        this.limit = limit;
        this.memory = state.memory.newClient();
    }

    /**
     * Returns a turn that closes a snapshot which keeps too much compacted history. The thread that
     * writes the snapshot cannot, since it may be stuck in the target.
     */
    LongSupplier snapshotLimit(Runnable wake) {
        onSnapshotTaken = wake;
        return () -> {
            OpenSnapshot snapshot = open;
            if (snapshot != null && snapshot.isOverLimit()) {
                snapshot.abort(BackupDiskLimit.REASON);
            }
            return snapshot == null || snapshot.abortReason != null
                    ? UNTIL_WOKEN
                    : LIMIT_CHECK_NANOS;
        };
    }

    /** Ends a full backup that has outlasted the member's wait for it. */
    void releaseSnapshot() {
        OpenSnapshot snapshot = open;
        if (snapshot != null) {
            snapshot.abort("this member is stopping");
        }
    }

    @Override
    public long clusterId() {
        return replica.clusterId();
    }

    @Override
    public long incarnation() {
        return state.incarnation;
    }

    @Override
    public List<Long> memberIncarnations() {
        return Stream.concat(
                        Stream.of(incarnation()),
                        replica.node().members().all().stream().map(lifecycle::incarnationOf))
                .filter(known -> known != 0)
                .toList();
    }

    @Override
    public List<Bytes> fetchPeerLineages() {
        return LineageRpc.askAll(replica, lifecycle.transport());
    }

    /** The first leader of a cluster moves its store to disk before it is ready. */
    @Override
    public boolean isLeader() {
        return hasBeenReady.getAsBoolean()
                && replica.backupObstacle() == null
                && replica.self().equals(replica.leader());
    }

    @Override
    public @Nullable History history() {
        return replica.store().histories().current();
    }

    @Override
    public long storeBytes() {
        return replica.store().bytes();
    }

    @Override
    public long leaderTerm() {
        Status status = replica.publishedStatus();
        return status.leader() == null ? 0 : status.currentTerm();
    }

    @Override
    public boolean leaderWritesClaims() {
        return replica.backupObstacle() == null;
    }

    @Override
    public void awaitCommitted() throws IOException {
        if (replica.node().read().join() instanceof ReadOutcome.Refused refused) {
            throw new IOException("this member cannot confirm that it is current: " + refused);
        }
    }

    @Override
    public Snapshot takeSnapshot() throws IOException {
        awaitCommitted();
        if (replica.isCorrupt()) {
            throw new IOException("this member has the CORRUPT alarm");
        }
        ImageOutcome outcome = replica.node().snapshot().join();
        if (!(outcome instanceof ImageOutcome.Taken(long index, ServerSnapshot taken))) {
            throw new IOException("this member cannot take a snapshot: " + outcome);
        }
        OpenSnapshot snapshot = new OpenSnapshot(index, taken);
        open = snapshot;
        onSnapshotTaken.run();
        return snapshot;
    }

    @Override
    public Charge charge(long bytes) {
        Reservation reservation = memory.newReservation(MemoryKind.RESPONSES);
        reservation.forceResize(bytes);
        return reservation::close;
    }

    /** The lock is held while the store is read, and not while the target is written. */
    private final class OpenSnapshot implements Snapshot {
        private final long index;
        private final long revision;
        private volatile @Nullable String abortReason;

        // These hold on to the store, and are null once it is released.
        private volatile @Nullable BooleanSupplier overLimit = limit.track();
        private @Nullable ServerSnapshot taken;
        private @Nullable BackupStream stream;

        OpenSnapshot(long index, ServerSnapshot taken) {
            this.index = index;
            this.revision = taken.store().revision();
            this.taken = taken;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long revision() {
            return revision;
        }

        boolean isOverLimit() {
            BooleanSupplier check = overLimit;
            return check != null && check.getAsBoolean();
        }

        @Override
        public synchronized long measure() {
            requireOpen();
            stream =
                    BackupEncoder.of(replica)
                            .encode(
                                    BackupFormat.JANGADA,
                                    index,
                                    Objects.requireNonNull(taken).store(),
                                    this::requireOpen)
                            .stream();
            return stream.remainingBytes() + BackupStream.HASH_BYTES;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            for (byte[] blob = next(); blob != null; blob = next()) {
                out.write(blob);
            }
        }

        @Override
        public synchronized byte[] hash() {
            requireOpen();
            return HashFile.hash(Objects.requireNonNull(taken).store(), this::requireOpen);
        }

        private synchronized byte @Nullable [] next() {
            requireOpen();
            return Objects.requireNonNull(stream).next();
        }

        private void requireOpen() {
            if (abortReason != null) {
                throw new CancellationException(abortReason);
            }
        }

        void abort(String reason) {
            abortReason = Objects.requireNonNullElse(abortReason, reason);
            synchronized (this) {
                if (taken != null) {
                    taken.close();
                }
                taken = null;
                stream = null;
                overLimit = null;
            }
        }

        @Override
        public void close() {
            abort("this member no longer leads");
        }
    }
}
