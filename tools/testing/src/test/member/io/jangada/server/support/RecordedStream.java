package io.jangada.server.support;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.testing.Await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Keeps the responses of a call, and how and when it ended. */
public final class RecordedStream<A> implements StreamObserver<A> {
    private final List<A> responses = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private volatile long endNanos;

    @Override
    public void onNext(A response) {
        responses.add(response);
    }

    @Override
    public void onError(Throwable failure) {
        endNanos = System.nanoTime();
        end.complete(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        onError(Status.OK.asException());
    }

    public List<A> responses() {
        return responses;
    }

    public boolean hasEnded() {
        return end.isDone();
    }

    public void awaitResponseOrEnd() {
        Await.until(() -> !responses.isEmpty() || hasEnded());
    }

    /** Waits for the end, and returns the text of its status. */
    public String awaitError() {
        return String.valueOf(end.orTimeout(1, TimeUnit.MINUTES).join().getDescription());
    }

    /** The {@link System#nanoTime} of the end. */
    public long endNanos() {
        return endNanos;
    }
}
