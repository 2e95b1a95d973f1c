package io.jangada.simtools.kubernetes;

import io.jangada.backup.archive.spool.CatchUpProbe;
import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.upload.BackupSource;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.backup.archive.upload.LineageExchange;
import io.jangada.database.StoreImage;
import io.jangada.kv.History;
import io.jangada.node.ImageOutcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;
import io.jangada.simtools.backup.HeldSnapshot;
import io.jangada.simtools.backup.RecordedHistory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The shipped parts of one member's continuous backup. While one of them blocks, the rest of the
 * world runs.
 */
final class SimPodBackup implements BackupSource {
    private static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    /** Unwinds a blocked call. It is an error, so that the uploader does not catch it. */
    private static final class PodEndedError extends Error {
        private static final long serialVersionUID = 1;
    }

    final RecordedHistory history;

    private final SimRelease release;
    private final SimBackupService service;
    private final SimPodMember pod;
    private final Member<?> member;
    private final ChangeSpool spool;
    private final BackupUploader uploader;
    private final Queue<Runnable> jobs = new ArrayDeque<>();

    /** One task for each of the server's threads. A task is absent while it runs. */
    private final Queue<Runnable> idle = new ArrayDeque<>();

    private long nextTurnNanos;
    private boolean isStopping;

    SimPodBackup(
            SimRelease release,
            SimPodMember pod,
            Member<?> member,
            ChangeSpool spool,
            InstantSource wallClock) {
        this.release = release;
        this.service = release.backups;
        this.history = service.historyOf(pod.volume);
        this.pod = pod;
        this.member = member;
        this.spool = spool;
        var environment =
                new BackupUploader.Environment(
                        release::now, wallClock, () -> (int) release.choice.bits(), jobs::add);
        uploader = new BackupUploader(service.target, this, spool, service.schedule, environment);
        idle.add(
                new CatchUpProbe(() -> member.read(ReadMode.READ_INDEX), spool, wallClock)::doWork);
        idle.add(new LineageExchange(this, spool, release::now)::doWork);
        idle.add(this::upload);
        idle.add(this::runJobs);
        idle.add(uploader.upkeep()::doWork);
    }

    void tick() {
        if (release.now() < nextTurnNanos) {
            return;
        }
        nextTurnNanos = release.now() + TURN_NANOS;
        try {
            for (int left = idle.size(); left > 0 && !pod.hasExited; left--) {
                Runnable task = idle.remove();
                service.caller = this;
                task.run();
                idle.add(task);
            }
        } catch (PodEndedError ended) {
            release.count("pod ends during a call");
        }
    }

    private void upload() {
        while (!isStopping && uploader.doWork()) {}
        if (isStopping) {
            uploader.close();
            pod.hasExited = true;
        }
    }

    private void runJobs() {
        while (!jobs.isEmpty()) {
            jobs.remove().run();
        }
    }

    /** Makes the process exit after its last upload. */
    void stop() {
        isStopping = true;
    }

    boolean hasSaved(long index) {
        Moment newest = uploader.status().newest();
        return newest != null && newest.index() >= index;
    }

    void block(Duration timeout, BooleanSupplier isDone) {
        long endNanos = release.now() + timeout.toNanos();
        while (!isDone.getAsBoolean() && release.now() < endNanos) {
            release.tick();
            if (pod.hasExited) {
                throw new PodEndedError();
            }
        }
        service.caller = this;
    }

    private <T> T await(CompletableFuture<T> request) throws IOException {
        block(REQUEST_TIMEOUT, request::isDone);
        if (!request.isDone()) {
            throw new IOException("the request has timed out");
        }
        return request.join();
    }

    @Override
    public long clusterId() {
        return pod.volume.record.clusterId();
    }

    @Override
    public long incarnation() {
        return pod.volume.incarnation;
    }

    @Override
    public List<Long> memberIncarnations() {
        Stream<Long> peers =
                member.members().all().stream()
                        .flatMap(id -> Stream.ofNullable(pod.volume.peers.get(id)));
        return Stream.concat(Stream.of(incarnation()), peers).toList();
    }

    @Override
    public List<Bytes> fetchPeerLineages() {
        return release.members().stream()
                .filter(peer ->
                        pod.reaches(peer)
                                && member.memberVersions().containsKey(peer.status().self()))
                .map(peer -> peer.backup.spool.encodeLineage())
                .toList();
    }

    @Override
    public boolean isLeader() {
        return member.hasCaughtUp() && member.status().self().equals(member.status().leader());
    }

    @Override
    public @Nullable History history() {
        return null;
    }

    @Override
    public long leaderTerm() {
        return member.status().leader() == null ? 0 : member.status().currentTerm();
    }

    @Override
    public boolean leaderWritesClaims() {
        return true;
    }

    @Override
    public void awaitCommitted() throws IOException {
        if (await(member.read(ReadMode.READ_INDEX)) instanceof ReadOutcome.Refused refused) {
            throw new IOException(refused.toString());
        }
    }

    @Override
    public Snapshot takeSnapshot() throws IOException {
        awaitCommitted();
        if (await(member.snapshot()) instanceof ImageOutcome.Taken(long index, StoreImage store)) {
            return new HeldSnapshot(clusterId(), index, store, () -> {});
        }
        throw new IOException("this member cannot take a snapshot");
    }

    @Override
    public Charge charge(long bytes) {
        return () -> {};
    }
}
