package io.jangada.simtools.backup;

import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.backup.archive.upload.BackupSource;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.backup.archive.upload.LineageExchange;
import io.jangada.kv.History;
import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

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
    long storeBytes;
    BackupUploader uploader;

    /** What the member finds under the target's name when it starts; null for the shared one. */
    @Nullable MemoryTarget ownTarget;

    private final BackupCluster cluster;
    private final long incarnation;
    private final Queue<Runnable> jobs = new ArrayDeque<>();
    private ChangeSpool spool;
    private LineageExchange exchange;

    BackupMember(BackupCluster cluster, long applied) {
        this.cluster = cluster;
        this.incarnation = cluster.choice.bits();
        this.applied = applied;
        start();
    }

    /** Starts a member of {@code cluster} from an image of the original's disk. */
    BackupMember(BackupCluster cluster, BackupMember original) {
        this.cluster = cluster;
        this.incarnation = original.incarnation;
        this.applied = original.applied;
        this.disk = original.disk.copy();
        this.clockErrorMillis = original.clockErrorMillis;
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
                        ownTarget == null ? cluster.link : ownTarget,
                        this,
                        spool,
                        cluster.schedule,
                        new BackupUploader.Environment(
                                cluster::nanos,
                                this::wallClock,
                                () -> (int) cluster.choice.bits(),
                                jobs::add));
        exchange = new LineageExchange(this, spool, cluster::nanos);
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

    void doWork() {
        catchUp();
        if (isUp) {
            exchange.doWork();
            while (uploader.doWork()) {}
        }
    }

    void runJobs() {
        while (!jobs.isEmpty()) {
            jobs.remove().run();
        }
        if (isUp) {
            while (uploader.upkeep().doWork()) {}
        }
    }

    void catchUp() {
        if (!isUp || !knowsLeader()) {
            return;
        }
        while (applied < cluster.log.lastIndex()) {
            long revision = cluster.log.get(++applied).moment().revision();
            Bytes command = cluster.log.commands.get((int) applied);
            if (!command.isEmpty()) {
                spool.append(applied, revision, command);
            }
            if (cluster.choice.happens(0.3)) {
                spool.commit(applied, revision);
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
    public List<Bytes> fetchPeerLineages() {
        return cluster.members.stream()
                .filter(peer -> peer.isUp && !peer.isIsolated && !isIsolated)
                .map(peer -> peer.spool.encodeLineage())
                .toList();
    }

    @Override
    public boolean isLeader() {
        return equals(cluster.leader);
    }

    @Override
    public long storeBytes() {
        return storeBytes;
    }

    @Override
    public long leaderTerm() {
        return cluster.leader == null || isIsolated ? 0 : cluster.term;
    }

    @Override
    public boolean leaderWritesClaims() {
        return true;
    }

    @Override
    public @Nullable History history() {
        return cluster.log.database.store().histories().current();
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
        return new HeldSnapshot(
                clusterId(),
                applied,
                cluster.log.database.snapshot(),
                () -> cluster.openSnapshots--);
    }
}
