package io.jangada.node.internal.repair;

import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.protocol.StateReplacement;
import io.jangada.node.internal.snapshot.SnapshotInstaller;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.internal.wire.RepairMessage.SnapshotRequest;
import io.jangada.node.internal.wire.RepairMessage.SnapshotResponse;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.Output;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Asks the peers for a snapshot while the log alone cannot bring the state machine up to date. It
 * asks one at a time, because a peer may have to read its whole state to make one. Owned by the
 * driver.
 */
final class SnapshotRequester {
    /** A peer that leaves this many requests in a row without a promise is passed over. */
    private static final int REQUESTS_MAX = 4;

    private final Protocol protocol;
    private final RepairPeers peers;
    private final SnapshotInstaller installer;
    private final WriteAheadLog wal;
    private final long retryNanos;

    private @Nullable ServerId source;
    private int requestsLeft;
    private long askedNanos;
    private volatile boolean promised;

    /**
     * A peer is passed over after this many responses without a usable offer. It doubles each time.
     */
    private long waitsMax = 64;

    private long waits;

    /** See {@link #probe}. */
    private long probeIndex;

    private boolean offered;

    SnapshotRequester(RepairPeers peers, SnapshotInstaller installer) {
        this.protocol = peers.runner().protocol();
        this.peers = peers;
        this.installer = installer;
        this.wal = peers.member().wal();
        this.retryNanos = peers.member().electionTimeoutNanos() / 2;
    }

    /** Whether a peer is preparing or sending the snapshot. Any thread may call this. */
    boolean isPromised() {
        return promised;
    }

    /** Asks for an offer that includes {@code index}, without downloading it; 0 ends that. */
    void probe(long index) {
        probeIndex = index;
    }

    /** A peer offers a snapshot only after it has read all of it. */
    StateReplacement.Source source() {
        if (!promised) {
            return StateReplacement.Source.NONE;
        }
        return offered ? StateReplacement.Source.VERIFIED : StateReplacement.Source.PREPARING;
    }

    private long requestedIndex() {
        return installer.neededIndex() > 0 ? installer.neededIndex() : probeIndex;
    }

    void update(long now) {
        if (requestedIndex() == 0) {
            source = null;
            promised = false;
            return;
        }
        if (source != null && now - askedNanos < retryNanos) {
            return;
        }
        if (source == null || requestsLeft == 0) {
            source = nextSource();
            requestsLeft = REQUESTS_MAX;
            waits = 0;
            promised = false;
        }
        if (source != null) {
            askedNanos = now;
            requestsLeft--;
            peers.send(source, new SnapshotRequest(requestedIndex()));
        }
    }

    private @Nullable ServerId nextSource() {
        List<ServerId> connected = peers.connected();
        if (connected.isEmpty()) {
            return null;
        }
        ServerId leader = protocol.core().status().leader();
        if (source == null) {
            return leader != null && connected.contains(leader) ? leader : connected.getFirst();
        }
        return connected.get((connected.indexOf(source) + 1) % connected.size());
    }

    void onResponse(ServerId from, long term, SnapshotResponse response) {
        if (!from.equals(source) || requestedIndex() == 0) {
            return;
        }
        Snapshot offer = response.offer();
        promised = offer != null || response.preparing();
        offered = offer != null;
        if (offer != null && installer.neededIndex() > 0 && mayDownload(offer, term)) {
            installer.fetch(new Output.FetchSnapshot(from, offer));
        } else if (promised && ++waits > waitsMax) {
            waitsMax *= 2;
            promised = false;
        }
        requestsLeft = promised ? REQUESTS_MAX : 0;
    }

    private boolean mayDownload(Snapshot offer, long senderTerm) {
        long index = offer.lastIncludedIndex();
        return index >= installer.neededIndex()
                && protocol.mayDownload(offer, senderTerm, wal.suspects().mayTrustUpTo(index));
    }
}
