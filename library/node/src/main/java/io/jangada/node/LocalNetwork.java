package io.jangada.node;

import io.jangada.node.internal.handshake.InMemoryLinks;
import io.jangada.raft.ServerId;

/**
 * An in-memory network for members in one JVM: it puts each frame straight into the receiver's
 * inbox. Use it for tests, for trying out a state machine, and for members that share a process on
 * purpose.
 *
 * <p>Thread-safe. A frame is dropped if its receiver is not running, has a full inbox, or refuses
 * the sender's data directory as wiped or rolled back. This network does not exchange election
 * timeouts, so with {@link ReadMode#LEASE} all members must be given the same one.
 */
public final class LocalNetwork {
    private final InMemoryLinks links = new InMemoryLinks();

    /** Returns the transport for the member {@code self}. Closing it disconnects that member. */
    public Transport transport(ServerId self) {
        return links.transport(self);
    }
}
