package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;

/** The callers that wait until an entry can be restored. Thread-safe. */
final class SaveRequests {
    private static final int REQUESTS_MAX = 64;

    /**
     * @param probes how many {@link TakeoverProbe}s had begun before the request
     */
    record Request(long index, long probes, CompletableFuture<BackupUploader.SavedMoment> result) {}

    private final Queue<Request> waiting = new ArrayBlockingQueue<>(REQUESTS_MAX);

    CompletableFuture<BackupUploader.SavedMoment> add(long index, long probes) {
        Request request = new Request(index, probes, new CompletableFuture<>());
        waiting.removeIf(each -> each.result().isDone());
        if (!waiting.offer(request)) {
            fail(List.of(request), REQUESTS_MAX + " requests are waiting already");
        }
        return request.result();
    }

    List<Request> pending() {
        waiting.removeIf(each -> each.result().isDone());
        return List.copyOf(waiting);
    }

    static void complete(List<Request> requests, Timeline timeline, @Nullable Moment newest) {
        for (Request request : requests) {
            if (newest != null && newest.index() >= request.index()) {
                request.result().complete(new BackupUploader.SavedMoment(timeline, newest));
            }
        }
    }

    static void fail(List<Request> requests, String cause) {
        requests.forEach(each -> each.result().completeExceptionally(new IOException(cause)));
    }
}
