package io.jangada.node.internal.handshake;

import io.jangada.node.Frame;
import io.jangada.node.Transport;
import io.jangada.node.internal.handshake.InboundConnection.Step;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The connections of a {@code LocalNetwork}. It has no thread: a member says hello when it starts,
 * and a pair that is not connected tries again whenever one of them sends. Thread-safe.
 */
public final class InMemoryLinks {
    private final Map<ServerId, Endpoint> running = new ConcurrentSkipListMap<>();

    public Transport transport(ServerId self) {
        return new Endpoint(self);
    }

    /** Each of the two calls the other, because the one that is refused may send nothing. */
    private synchronized void connect(Endpoint one, Endpoint other) {
        if (one.isRunning() && other.isRunning()) {
            one.call(other);
            other.call(one);
        }
    }

    private final class Endpoint implements Transport {
        private final ServerId self;
        private final MembershipView membership;
        private final Map<ServerId, InboundConnection> inbound = new ConcurrentSkipListMap<>();
        private volatile @Nullable Receiver receiver;
        private volatile @Nullable Handshake handshake;

        Endpoint(ServerId self) {
            this.self = self;
            this.membership = new MembershipView(self, List.of());
        }

        @Override
        public void start(Receiver member) {
            long incarnation =
                    member instanceof Handshake.Source source
                            ? source.bootGuard().identity().incarnation()
                            : 1;
            receiver = member;
            // The network itself is the cluster, so all members give the same cluster id.
            handshake =
                    new Handshake(
                            Identity.expected(1, self, incarnation, ""),
                            membership,
                            member,
                            Handshake.IncarnationRecord.NONE,
                            HandshakeLog.NONE);
            synchronized (InMemoryLinks.this) {
                if (running.putIfAbsent(self, this) != null) {
                    throw new IllegalStateException(
                            "member "
                                    + self
                                    + " is already running on this network; close it first");
                }
                running.values().stream()
                        .filter(peer -> !equals(peer))
                        .forEach(peer -> connect(this, peer));
            }
        }

        private boolean isRunning() {
            return equals(running.get(self));
        }

        private Handshake handshake() {
            return Objects.requireNonNull(handshake);
        }

        private Receiver receiver() {
            return Objects.requireNonNull(receiver);
        }

        private boolean isOpenFrom(ServerId peer) {
            InboundConnection connection = inbound.get(peer);
            return connection != null && !connection.isFenced();
        }

        private void closeFrom(ServerId peer) {
            InboundConnection connection = inbound.remove(peer);
            if (connection != null) {
                connection.close();
            }
        }

        private void call(Endpoint peer) {
            if (peer.isOpenFrom(self)) {
                return;
            }
            peer.closeFrom(self);
            Hello hello = handshake().hello(peer.self);
            HelloRefusal refusal = peer.handshake().answer(hello, /* verified= */ true);
            if (refusal != null) {
                handshake().onRefused(peer.self, refusal);
                return;
            }
            handshake().onAccepted(peer.self);
            peer.receiver().advertised(self, hello.versions());
            peer.inbound.put(self, peer.handshake().connect(hello));
        }

        @Override
        public void members(Members committed, long index, Members latest) {
            membership.updateMembers(committed, index, latest);
        }

        @Override
        public void committed(long index, boolean settled) {
            membership.updateCommitted(index, settled);
        }

        @Override
        public void leader(@Nullable ServerId leader) {
            membership.updateLeader(leader);
        }

        @Override
        public boolean send(ServerId to, Frame frame) {
            Endpoint peer = running.get(to);
            if (peer == null || !isRunning()) {
                return false;
            }
            try {
                if (!peer.isOpenFrom(self) || !isOpenFrom(to)) {
                    connect(this, peer);
                }
                return peer.deliver(self, List.of(frame));
            } catch (UncheckedIOException unrecorded) {
                return false; // A guard whose disk has failed stops its own member.
            }
        }

        private boolean deliver(ServerId from, List<Frame> frames) {
            InboundConnection connection = inbound.get(from);
            Step step = connection == null ? Step.DROP : connection.stepFor(frames);
            if (connection != null && step == Step.RECORD_PARTNER) {
                connection.recordPartner();
            }
            return step != Step.DROP && receiver().receive(from, frames) == 0;
        }

        @Override
        public void close() {
            synchronized (InMemoryLinks.this) {
                if (running.remove(self, this)) {
                    for (Endpoint peer : running.values()) {
                        peer.closeFrom(self);
                        peer.receiver().lost(self);
                    }
                }
            }
        }
    }
}
