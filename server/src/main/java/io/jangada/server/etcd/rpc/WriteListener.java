package io.jangada.server.etcd.rpc;

import io.jangada.kv.Result;

import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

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

    /** Returns a listener that admits every result. */
    static WriteListener of(Consumer<Throwable> onError, ObjLongConsumer<Result.Answer> onApplied) {
        return new WriteListener() {
            @Override
            public void onApplied(long index, Result.Answer result) {
                onApplied.accept(result, index);
            }

            @Override
            public void onError(Throwable error) {
                onError.accept(error);
            }
        };
    }
}
