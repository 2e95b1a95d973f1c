package io.jangada.node.internal.snapshot;

import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.storage.Snapshots;
import io.jangada.node.internal.storage.Snapshots.Outcome;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * A download into a snapshot file. It fetches the manifest, then the missing chunks, and finally
 * verifies and publishes the file. Chunks that are on disk outlive this object and the process, so
 * a download can resume.
 */
final class SnapshotDownload extends Download {

    private enum DownloadPhase {
        REQUESTING_MANIFEST,
        SCANNING_PARTIAL_FILE,
        FETCHING_CHUNKS,
        VERIFYING
    }

    private final Snapshots files;

    private @Nullable Manifest manifest;
    private DownloadPhase phase = DownloadPhase.REQUESTING_MANIFEST;
    private @Nullable DownloadState finalState;

    /** Whether the state machine is durable, so that two snapshots of one index may differ. */
    private final boolean durable;

    SnapshotDownload(Snapshots files, ChunkScheduler scheduler, boolean durable) {
        super(scheduler);
        this.durable = durable;
        this.files = files;
    }

    private int inFlightMax() {
        return durable ? ChunkScheduler.DURABLE_IN_FLIGHT_MAX : ChunkScheduler.IN_FLIGHT_MAX;
    }

    @Override
    DownloadProgress progress() {
        Manifest wanted = manifest;
        return wanted == null || phase != DownloadPhase.FETCHING_CHUNKS
                ? DownloadProgress.NONE
                : new DownloadProgress(files.received(), wanted.bytes());
    }

    @Override
    boolean isStuck(long now) {
        return (phase == DownloadPhase.REQUESTING_MANIFEST
                        || phase == DownloadPhase.FETCHING_CHUNKS)
                && scheduler.isStuck(now);
    }

    @Override
    DownloadState advance(long now, boolean mayRequest) {
        if (finalState != null) {
            return finalState;
        }
        return switch (phase) {
            case REQUESTING_MANIFEST ->
                    request(List.of(ChunkScheduler.MANIFEST_OFFSET), now, mayRequest);
            case SCANNING_PARTIAL_FILE -> advanceFiles(DownloadPhase.FETCHING_CHUNKS);
            case FETCHING_CHUNKS -> requestMissingChunks(now, mayRequest);
            case VERIFYING -> advanceFiles(DownloadPhase.REQUESTING_MANIFEST);
        };
    }

    private DownloadState request(List<Long> offsets, long now, boolean mayRequest) {
        scheduler.expire(now);
        if (scheduler.hasNoSources()) {
            return DownloadState.ABORTED;
        }
        if (mayRequest) {
            scheduler.request(offsets, inFlightMax(), now);
        }
        return DownloadState.WAITING;
    }

    /** Does one piece of local file work: scanning a partial file, or verifying a complete one. */
    private DownloadState advanceFiles(DownloadPhase next) {
        return switch (files.doWork()) {
            case MORE -> DownloadState.BUSY;
            case DONE -> {
                Snapshot snapshot = scheduler.snapshot;
                boolean exists =
                        files.manifest(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm())
                                != null;
                phase = next;
                scheduler.recordProgress();
                yield exists ? DownloadState.DONE : DownloadState.BUSY;
            }
            case NO_SPACE -> DownloadState.DISK_FULL;
            case BAD, FAILED -> DownloadState.ABORTED;
        };
    }

    private DownloadState requestMissingChunks(long now, boolean mayRequest) {
        Manifest wanted = manifest;
        if (wanted == null) {
            return DownloadState.ABORTED;
        }
        List<Long> offsets = new ArrayList<>();
        int number = files.missing(0);
        while (number >= 0 && offsets.size() < inFlightMax()) {
            offsets.add((long) number * wanted.chunkBytes());
            number = files.missing(number + 1);
        }
        if (!offsets.isEmpty()) {
            return request(offsets, now, mayRequest);
        }
        phase = DownloadPhase.VERIFYING;
        return files.finish() == Outcome.MORE ? DownloadState.BUSY : DownloadState.ABORTED;
    }

    @Override
    void onResponse(ServerId from, long offset, List<Payload> payloads) {
        if (!scheduler.onResponse(offset)) {
            return;
        }
        Bytes bytes = payloads.isEmpty() ? null : payloads.getFirst().bytes();
        boolean valid =
                bytes != null
                        && (offset == ChunkScheduler.MANIFEST_OFFSET
                                ? acceptManifest(bytes)
                                : phase == DownloadPhase.FETCHING_CHUNKS
                                        && storeChunk(offset, bytes));
        if (!valid) {
            scheduler.removeSource(from);
        }
    }

    private boolean acceptManifest(Bytes encoded) {
        Manifest decoded = Manifest.decode(encoded);
        if (decoded == null || !scheduler.isFor(decoded.index(), decoded.term())) {
            return false;
        }
        if (phase == DownloadPhase.REQUESTING_MANIFEST) {
            manifest = decoded;
            switch (files.receive(encoded)) {
                case DONE -> phase = DownloadPhase.FETCHING_CHUNKS;
                case MORE -> phase = DownloadPhase.SCANNING_PARTIAL_FILE;
                case NO_SPACE -> finalState = DownloadState.DISK_FULL;
                case BAD, FAILED -> finalState = DownloadState.ABORTED;
            }
        }
        return true;
    }

    private boolean storeChunk(long offset, Bytes bytes) {
        Manifest wanted = manifest;
        if (wanted == null) {
            return false;
        }
        Outcome outcome = files.put((int) (offset / wanted.chunkBytes()), bytes);
        if (outcome == Outcome.NO_SPACE) {
            finalState = DownloadState.DISK_FULL;
        } else if (outcome == Outcome.FAILED) {
            finalState = DownloadState.ABORTED;
        } else if (outcome == Outcome.BAD && durable) {
            // The manifest's source may be gone for good. The next offer starts with a new one.
            finalState = DownloadState.ABORTED;
        }
        return outcome != Outcome.BAD;
    }
}
