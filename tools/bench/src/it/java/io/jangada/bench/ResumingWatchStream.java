package io.jangada.bench;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Watches several keys on one stream. Like etcd's clients, it resumes on the next member when its
 * member becomes unavailable, which one that lags behind the leader does. Thread-safe.
 */
final class ResumingWatchStream implements StreamObserver<WatchResponse> {
    /** The watch id of a progress notification, which holds for all watches of the stream. */
    private static final long ALL_WATCHES = -1;

    private static final Executor AFTER_BACKOFF =
            CompletableFuture.delayedExecutor(25, TimeUnit.MILLISECONDS);

    interface Listener {
        void onEvent(long revision);

        /** A watch or the stream has ended for good. */
        void onFailure(String reason);
    }

    private final List<? extends Channel> members;
    private final List<ByteString> keys;
    private final Listener listener;

    /** For each key, the revision from which its watch resumes; 0 until it has been created. */
    private final long[] nextRevisions;

    private int member;
    private int moves;
    private boolean isServed;
    private boolean isStopped;

    ResumingWatchStream(
            List<? extends Channel> members, int member, List<ByteString> keys, Listener listener) {
        this.members = members;
        this.member = member;
        this.keys = keys;
        this.listener = listener;
        this.nextRevisions = new long[keys.size()];
    }

    synchronized void open() {
        isServed = false;
        StreamObserver<WatchRequest> stream = WatchGrpc.newStub(members.get(member)).watch(this);
        for (int i = 0; i < keys.size(); i++) {
            // The id 0 would leave the choice to the member.
            WatchCreateRequest.Builder create =
                    WatchCreateRequest.newBuilder()
                            .setKey(keys.get(i))
                            .setWatchId(i + 1L)
                            .setStartRevision(nextRevisions[i]);
            stream.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
        }
    }

    synchronized boolean hasCreatedAll() {
        return Arrays.stream(nextRevisions).allMatch(revision -> revision > 0);
    }

    /** Returns how often a member that had served the stream has ended it. */
    synchronized int moves() {
        return moves;
    }

    /** The stream is not resumed after this. It ends with its channel. */
    synchronized void stop() {
        isStopped = true;
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
        isServed = true;
        long next = response.getHeader().getRevision() + 1;
        int index = (int) response.getWatchId() - 1;
        if (response.getCanceled()) {
            listener.onFailure("cancelled: " + response);
        } else if (response.getWatchId() == ALL_WATCHES) {
            Arrays.setAll(nextRevisions, i -> Math.max(nextRevisions[i], next));
        } else if (response.getCreated() && nextRevisions[index] == 0) {
            nextRevisions[index] = next;
        }
        for (var event : response.getEventsList()) {
            nextRevisions[index] = event.getKv().getModRevision() + 1;
            listener.onEvent(event.getKv().getModRevision());
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        if (isStopped || Status.fromThrowable(failure).getCode() != Status.Code.UNAVAILABLE) {
            listener.onFailure(failure.toString());
            return;
        }
        moves += isServed ? 1 : 0;
        member = (member + 1) % members.size();
        AFTER_BACKOFF.execute(this::open);
    }

    @Override
    public void onCompleted() {
        listener.onFailure("completed");
    }
}
