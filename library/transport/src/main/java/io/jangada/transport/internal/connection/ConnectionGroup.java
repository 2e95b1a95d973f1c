package io.jangada.transport.internal.connection;

import io.jangada.node.Frame;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * The outbound connections of one type to all peers. They share an event loop, so that one wake-up
 * sends to all of them.
 */
public final class ConnectionGroup {
    private final Function<ServerId, OutboundConnection> factory;
    private final Executor loop;
    private final Runnable drain = this::drain;

    /** Whether a frame was queued since the last flush. Most turns of the driver queue none. */
    private volatile boolean unflushed;

    // Replaced under the lock of the transport, read by every sender.
    private volatile SortedMap<ServerId, OutboundConnection> connections = new TreeMap<>();

    /** The argument of the last {@link #updatePeers}. */
    private SortedMap<ServerId, List<Address>> lastPeers = new TreeMap<>();

    /** The factory must create connections whose sockets are on {@code loop}. */
    public ConnectionGroup(Function<ServerId, OutboundConnection> factory, Executor loop) {
        this.factory = factory;
        this.loop = loop;
    }

    public @Nullable OutboundConnection get(ServerId peer) {
        return connections.get(peer);
    }

    /**
     * Connects to exactly these peers at these addresses, and closes all other connections. Calls
     * must not overlap.
     */
    public void updatePeers(SortedMap<ServerId, List<Address>> peers) {
        if (peers.equals(lastPeers)) {
            return; // The usual case when only the leader has changed.
        }
        lastPeers = peers;
        TreeMap<ServerId, OutboundConnection> next = new TreeMap<>();
        peers.forEach((peer, addresses) -> {
            OutboundConnection connection = connections.get(peer);
            if (connection == null) {
                connection = factory.apply(peer);
            }
            connection.updateAddresses(addresses);
            next.put(peer, connection);
        });
        SortedMap<ServerId, OutboundConnection> before = connections;
        connections = next;
        before.forEach((peer, connection) -> {
            if (!next.containsKey(peer)) {
                connection.close();
            }
        });
    }

    /** Queues a frame, and returns false if it was dropped. */
    public boolean send(ServerId peer, Frame frame) {
        OutboundConnection connection = connections.get(peer);
        if (connection == null || !connection.send(frame)) {
            return false;
        }
        unflushed = true;
        return true;
    }

    /** Queues a drain on the event loop if any connection has frames and no drain scheduled. */
    public void flush() {
        if (!unflushed) {
            return;
        }
        unflushed = false;
        boolean needsDrain = false;
        for (OutboundConnection connection : connections.values()) {
            needsDrain |= connection.flush();
        }
        if (needsDrain) {
            try {
                loop.execute(drain);
            } catch (RejectedExecutionException ignored) {
                // The transport was closed meanwhile.
            }
        }
    }

    private void drain() {
        connections.values().forEach(OutboundConnection::drain);
    }

    public void close() {
        connections.values().forEach(OutboundConnection::close);
    }

    /** Returns whether all connections have ended by a deadline on {@link System#nanoTime}. */
    public boolean awaitClosed(long deadlineNanos) throws InterruptedException {
        for (OutboundConnection connection : connections.values()) {
            if (!connection.awaitClosed(deadlineNanos - System.nanoTime())) {
                return false;
            }
        }
        return true;
    }
}
