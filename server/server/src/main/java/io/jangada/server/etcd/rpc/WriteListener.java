package io.jangada.server.etcd.rpc;

import io.jangada.kv.Result;

import java.util.function.Consumer;

/** Receives the outcome of one write, on its call's event loop unless a method says otherwise. */
public interface WriteListener {
    /**
     * Sees the result first and may replace it. The apply thread calls this, so it must be short.
     */
    default Result.Answer admit(Result.Answer result) {
        return result;
    }

    /** Runs even if the call has ended. */
    void onApplied(long index, Result.Answer result);

    void onError(Throwable error);

    /** The function form of {@link WriteListener#onApplied}. */
    interface AppliedCallback {
        void accept(long index, Result.Answer result);
    }

    /** Returns a listener that admits every result. */
    static WriteListener of(Consumer<Throwable> onError, AppliedCallback onApplied) {
        return new WriteListener() {
            @Override
            public void onApplied(long index, Result.Answer result) {
                onApplied.accept(index, result);
            }

            @Override
            public void onError(Throwable error) {
                onError.accept(error);
            }
        };
    }
}
