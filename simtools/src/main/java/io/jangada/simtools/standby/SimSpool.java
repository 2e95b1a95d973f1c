package io.jangada.simtools.standby;

import io.jangada.raft.Bytes;
import io.jangada.sim.world.Cluster;
import io.jangada.standby.source.Spool;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;

/** A spool in memory, which may be small enough to fill. */
final class SimSpool implements Spool {
    private final Cluster<?> cluster;
    private final long bytesMax;
    private final Queue<Bytes> chunks = new ArrayDeque<>();
    private long bytes;

    SimSpool(Cluster<?> cluster, long bytesMax) {
        this.cluster = cluster;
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
        cluster.count(hasRoom() ? "spooled events" : "full spool");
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
