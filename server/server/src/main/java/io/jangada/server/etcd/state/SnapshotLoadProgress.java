package io.jangada.server.etcd.state;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;

/** How far the apply thread has got with loading a snapshot. Thread-safe. */
public final class SnapshotLoadProgress {
    private final AtomicLong loadedBytes = new AtomicLong();
    private volatile long expectedBytes;

    /** Sets the size of the snapshot that the member has found at its start. */
    public void expect(long bytes) {
        expectedBytes = bytes;
    }

    public void add(long bytes) {
        loadedBytes.addAndGet(bytes);
    }

    public void end() {
        loadedBytes.set(0);
        expectedBytes = 0;
    }

    /** Returns null unless a snapshot is being loaded. */
    public @Nullable String describe() {
        long loaded = loadedBytes.get();
        long expected = expectedBytes;
        String total = loaded <= expected ? " of " + (expected >> 20) : "";
        return loaded == 0 ? null : "loaded " + (loaded >> 20) + total + " MiB of a snapshot";
    }
}
