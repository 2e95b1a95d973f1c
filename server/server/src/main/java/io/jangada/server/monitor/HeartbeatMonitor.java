package io.jangada.server.monitor;

import io.jangada.node.Frame;
import io.jangada.node.Transport;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;

/**
 * A {@link Transport} decorator that counts the heartbeats that a leader sends late, a sign of
 * overload or a slow disk.
 */
public final class HeartbeatMonitor implements Transport {
    private final Transport transport;
    private final long lateAfterNanos;
    private final LongAdder lateHeartbeats = new LongAdder();

    /** When each peer was last sent a heartbeat in {@link #term}. Owned by the sending thread. */
    private final Map<ServerId, Long> lastSentNanos = new HashMap<>();

    private long term;

    /**
     * Wraps {@code transport}.
     *
     * @param heartbeatNanos the heartbeat interval; as in etcd, a heartbeat is late after twice
     *     this time
     */
    public HeartbeatMonitor(Transport transport, long heartbeatNanos) {
        this.transport = transport;
        this.lateAfterNanos = 2 * heartbeatNanos;
    }

    long lateHeartbeats() {
        return lateHeartbeats.sum();
    }

    @Override
    public boolean send(ServerId to, Frame frame) {
        if (frame.message() instanceof Message.Heartbeat heartbeat) {
            recordHeartbeat(to, heartbeat.term(), System.nanoTime());
        }
        return transport.send(to, frame);
    }

    void recordHeartbeat(ServerId to, long leaderTerm, long nowNanos) {
        if (leaderTerm != term) {
            term = leaderTerm;
            lastSentNanos.clear();
        }
        Long previousNanos = lastSentNanos.put(to, nowNanos);
        if (previousNanos != null && nowNanos - previousNanos > lateAfterNanos) {
            lateHeartbeats.increment();
        }
    }

    @Override
    public void start(Receiver receiver) {
        transport.start(receiver);
    }

    @Override
    public void members(Members committed, long index, Members latest) {
        transport.members(committed, index, latest);
    }

    @Override
    public void committed(long index, boolean settled) {
        transport.committed(index, settled);
    }

    @Override
    public boolean hasAddress(ServerId member, Members next) {
        return transport.hasAddress(member, next);
    }

    @Override
    public void leader(@Nullable ServerId leader) {
        transport.leader(leader);
    }

    @Override
    public void flush() {
        transport.flush();
    }

    @Override
    public long receivedChunks(ServerId peer) {
        return transport.receivedChunks(peer);
    }

    @Override
    public long electionTimeoutMillis(ServerId peer) {
        return transport.electionTimeoutMillis(peer);
    }

    @Override
    public @Nullable ScheduledExecutorService eventLoop() {
        return transport.eventLoop();
    }

    @Override
    public boolean detectsSilentPeers() {
        return transport.detectsSilentPeers();
    }

    @Override
    public boolean isUnreachable(ServerId peer) {
        return transport.isUnreachable(peer);
    }

    @Override
    public void close() {
        transport.close();
    }
}
