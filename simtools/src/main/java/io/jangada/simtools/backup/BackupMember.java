package io.jangada.simtools.backup;

import io.jangada.backup.StoreBackupHeader;
import io.jangada.backup.archive.BackupSource;
import io.jangada.backup.archive.BackupUploader;
import io.jangada.backup.archive.ChangeSpool;
import io.jangada.backup.archive.HashFile;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.embedded.internal.backup.BackupWriter;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** One member's shipped spool and uploader, with the disk and the wall clock of its machine. */
final class BackupMember implements BackupSource {
    MemorySpoolDisk disk = new MemorySpoolDisk();
    long clockErrorMillis;
    boolean isUp;

    /** An isolated member applies nothing and knows no leader, but reaches the target. */
    boolean isIsolated;

    long applied;
    BackupUploader uploader;

    private final BackupCluster cluster;
    private final long incarnation;
    private final Queue<Runnable> jobs = new ArrayDeque<>();
    private ChangeSpool spool;

    BackupMember(BackupCluster cluster, long applied) {
        this.cluster = cluster;
        this.incarnation = cluster.choice.bits();
        this.applied = applied;
        start();
    }

    private Instant wallClock() {
        return cluster.now().plusMillis(clockErrorMillis);
    }

    /** Restarts with a store that lacks the last {@code replayed} entries. */
    void restart(int replayed) {
        applied = Math.clamp(applied - replayed, 0, cluster.log.lastIndex());
        start();
    }

    private void start() {
        spool = new ChangeSpool(disk, clusterId(), cluster.spoolBytes, applied, this::wallClock);
        uploader =
                new BackupUploader(
                        cluster.target,
                        this,
                        spool,
                        cluster.schedule,
                        new BackupUploader.Environment(
                                cluster::nanos,
                                this::wallClock,
                                () -> (int) cluster.choice.bits(),
                                jobs::add));
        isUp = true;
    }

    void kill() {
        isUp = false;
        jobs.clear();
        spool.close();
        cluster.leader = isLeader() ? null : cluster.leader;
    }

    /** Stops cleanly, and returns what the member logs as unsaved. */
    @Nullable String stop() {
        uploader.close();
        kill();
        return uploader.describeUnsaved();
    }

    void turn() {
        catchUp();
        while (isUp && uploader.turn()) {}
    }

    void runJobs() {
        while (!jobs.isEmpty()) {
            jobs.remove().run();
        }
        if (isUp) {
            uploader.upkeep().turn();
        }
    }

    void catchUp() {
        if (!isUp || !knowsLeader()) {
            return;
        }
        while (applied < cluster.log.lastIndex()) {
            CommittedLog.Entry entry = cluster.log.get(++applied);
            if (!entry.command().isEmpty()) {
                spool.append(applied, entry.moment().revision(), entry.command());
            }
            if (cluster.choice.happens(0.3)) {
                spool.commit(applied, entry.moment().revision());
            }
        }
        spool.commit(applied, cluster.revision());
        spool.onCaughtUpTo(wallClock().toEpochMilli());
    }

    void installSnapshot() {
        spool.interrupt();
        applied = cluster.log.lastIndex();
        spool.commit(applied, cluster.revision());
    }

    @Override
    public long clusterId() {
        return cluster.log.clusterId;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    @Override
    public List<Long> memberIncarnations() {
        return cluster.members.stream().map(BackupMember::incarnation).toList();
    }

    @Override
    public boolean isLeader() {
        return equals(cluster.leader);
    }

    @Override
    public boolean knowsLeader() {
        return cluster.leader != null && !isIsolated;
    }

    @Override
    public void awaitCommitted() {
        catchUp();
    }

    @Override
    public Charge charge(long bytes) {
        cluster.chargedBytes += bytes;
        return () -> cluster.chargedBytes -= bytes;
    }

    @Override
    public Snapshot takeSnapshot() {
        catchUp();
        cluster.openSnapshots++;
        return new HeldSnapshot();
    }

    private final class HeldSnapshot implements Snapshot {
        private final long index = applied;
        private final StoreImage store = cluster.log.database.snapshot();
        private boolean closed;

        @Override
        public long index() {
            return index;
        }

        @Override
        public long revision() {
            return store.revision();
        }

        @Override
        public long measure() throws IOException {
            return header().fileBytes();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            BackupWriter.write(header(), reopen(), out);
        }

        @Override
        public byte[] hash() throws IOException {
            return HashFile.hash(reopen(), () -> {});
        }

        private StoreBackupHeader header() throws IOException {
            StoreImage image = reopen();
            long bytes = 0;
            for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                bytes += piece.size();
            }
            return new StoreBackupHeader(
                    clusterId(),
                    image.revision(),
                    image.compactRevision(),
                    image.keys(),
                    bytes,
                    index,
                    "3.6.0",
                    DurableDatabase.ENGINE_CLUSTER_VERSION);
        }

        private StoreImage reopen() throws IOException {
            if (closed) {
                throw new IOException("the snapshot is closed");
            }
            return store.reopen();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                cluster.openSnapshots--;
                store.close();
            }
        }
    }
}
