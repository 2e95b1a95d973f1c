package io.jangada.backup.archive.upload;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;

/**
 * The callers that wait until an entry can be restored. The uploader stores the entry, and the
 * upkeep then reads back all that a restore needs. Thread-safe.
 */
final class SaveRequests {
    private static final int REQUESTS_MAX = 64;

    /** A target that damages each replacement too is beyond repair. */
    private static final int DAMAGES_MAX = 3;

    /**
     * What the names of the files promise.
     *
     * @param byLeader only the leader can replace a damaged file by a full backup
     */
    record Upload(BackupUploader.SavedMoment saved, boolean byLeader) {}

    static final class Request {
        final long index;

        /** How many {@link TakeoverProbe}s had begun before the request. */
        final long probes;

        final CompletableFuture<BackupUploader.SavedMoment> result = new CompletableFuture<>();

        /** Null while the request is the uploader's, and set while it is the upkeep's. */
        private volatile @Nullable Upload upload;

        private int damages;

        private Request(long index, long probes) {
            this.index = index;
            this.probes = probes;
        }

        Upload upload() {
            return Objects.requireNonNull(upload);
        }

        /** Returns the request to the uploader, if that can replace the file. */
        void onDamage(String defect) {
            if (!upload().byLeader()) {
                fail(List.of(this), defect + "; run this command at the leader, which replaces it");
            } else if (++damages == DAMAGES_MAX) {
                fail(List.of(this), defect + "; the target also damages new files");
            }
            upload = null;
        }
    }

    private final Queue<Request> waiting = new ArrayBlockingQueue<>(REQUESTS_MAX);

    CompletableFuture<BackupUploader.SavedMoment> add(long index, long probes) {
        Request request = new Request(index, probes);
        waiting.removeIf(each -> each.result.isDone());
        if (!waiting.offer(request)) {
            fail(List.of(request), REQUESTS_MAX + " requests are waiting already");
        }
        return request.result;
    }

    List<Request> pending() {
        waiting.removeIf(each -> each.result.isDone());
        return List.copyOf(waiting);
    }

    List<Request> toUpload() {
        return pending().stream().filter(each -> each.upload == null).toList();
    }

    /** The first request whose files have yet to be read back, or null. */
    @Nullable Request toVerify() {
        return pending().stream().filter(each -> each.upload != null).findFirst().orElse(null);
    }

    static void onUploaded(List<Request> requests, Upload upload) {
        for (Request request : requests) {
            if (upload.saved().moment().index() >= request.index) {
                request.upload = upload;
            }
        }
    }

    static void fail(List<Request> requests, String cause) {
        requests.forEach(each -> each.result.completeExceptionally(new IOException(cause)));
    }
}
