package io.jangada.kv.internal.record;

import io.jangada.kv.engine.EngineException;

import org.jspecify.annotations.Nullable;

/**
 * Remembers that a thread found a record missing or malformed, so that the store's owner learns of
 * it even if that thread only served a client. Messages name no key, as keys are the users' data.
 */
public final class CorruptionLatch {

    private volatile @Nullable EngineException found;

    /** Records that {@code what} is missing, and returns the exception to throw. */
    public EngineException missing(String what) {
        return record(what + " is missing");
    }

    /** Returns a reader of {@code bytes} that records here if they cannot be decoded. */
    public RecordInput input(byte[] bytes, String what) {
        return new RecordInput(bytes, this, what);
    }

    public EngineException record(String problem) {
        EngineException corruption =
                EngineException.corruption("the store is corrupt: " + problem, null);
        if (found == null) {
            found = corruption;
        }
        return corruption;
    }

    public @Nullable EngineException found() {
        return found;
    }
}
