package io.jangada.simtools.standby;

import io.jangada.raft.Bytes;
import io.jangada.standby.source.Spool;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** A spool in memory, which may be small enough to fill. */
final class SimSpool implements Spool {
    private final Consumer<String> coverage;
    private final long bytesMax;
    private final Queue<Bytes> chunks = new ArrayDeque<>();
    private long bytes;

    SimSpool(Consumer<String> coverage, long bytesMax) {
        this.coverage = coverage;
        this.bytesMax = bytesMax;
    }

    @Override
    public boolean hasRoom() {
        return bytes < bytesMax;
    }

    @Override
    public void add(Bytes chunk) {
        chunks.add(chunk);
        bytes += chunk.size();
        coverage.accept(hasRoom() ? "spooled events" : "full spool");
    }

    @Override
    public @Nullable Bytes poll() {
        Bytes chunk = chunks.poll();
        bytes -= chunk == null ? 0 : chunk.size();
        return chunk;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public void close() {
        chunks.clear();
        bytes = 0;
    }
}
