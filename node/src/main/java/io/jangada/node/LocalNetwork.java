package io.jangada.node;

import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An in-memory network for members in one JVM: it puts each frame straight into the receiver's
 * inbox. Use it for tests, for trying out a state machine, and for members that share a process on
 * purpose.
 *
 * <p>Thread-safe. A frame is dropped if its receiver is not running or has a full inbox. This
 * network does not exchange election timeouts, so with {@link ReadMode#LEASE} all members must be
 * given the same one.
 */
public final class LocalNetwork {
    private final ConcurrentHashMap<ServerId, Transport.Receiver> receivers =
            new ConcurrentHashMap<>();

    /** Returns the transport for the member {@code self}. Closing it disconnects that member. */
    public Transport transport(ServerId self) {
        return new LocalTransport(self);
    }

    private final class LocalTransport implements Transport {
        private final ServerId self;

        private LocalTransport(ServerId self) {
            this.self = self;
        }

        @Override
        public void start(Receiver receiver) {
            synchronized (receivers) {
                receivers.forEach((peer, other) -> {
                    other.advertised(self, receiver.versionSupport());
                    receiver.advertised(peer, other.versionSupport());
                });
                receivers.put(self, receiver);
            }
        }

        @Override
        public boolean send(ServerId to, Frame frame) {
            @Nullable Receiver receiver = receivers.get(to);
            return receiver != null
                    && receivers.containsKey(self)
                    && receiver.receive(self, List.of(frame)) == 0;
        }

        @Override
        public void close() {
            receivers.remove(self);
            receivers.values().forEach(other -> other.lost(self));
        }
    }
}
