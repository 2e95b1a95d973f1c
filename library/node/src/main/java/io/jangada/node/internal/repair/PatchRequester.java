package io.jangada.node.internal.repair;

import io.jangada.node.internal.apply.PatchMailbox;
import io.jangada.node.internal.wire.RepairMessage.PatchRequest;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Sends a damaged state machine's request for patches to one peer after another, and stays with a
 * peer while that helps. Owned by the driver.
 */
final class PatchRequester {
    /** Election timeouts without progress after which the member also looks for a snapshot. */
    private static final int UNAIDED_TIMEOUTS = 10;

    private final PatchMailbox mailbox;
    private final RepairPeers peers;
    private final long timeoutNanos;

    private @Nullable Bytes request;
    private long changedAtNanos;
    private long sentAtNanos;
    private int source;

    PatchRequester(RepairPeers peers) {
        this.mailbox = peers.member().applier().patches();
        this.peers = peers;
        this.timeoutNanos = peers.member().electionTimeoutNanos();
    }

    /** Sends the request if it is due, and returns whether the repair is advancing. */
    boolean update(long now) {
        Bytes wanted = mailbox.ownRequest();
        boolean changed = !Objects.equals(wanted, request);
        request = wanted;
        changedAtNanos = changed ? now : changedAtNanos;
        if (wanted == null) {
            return mailbox.isWorking();
        }
        if (changed || now - sentAtNanos >= timeoutNanos / 2) {
            sentAtNanos = now;
            Set<ServerId> others = peers.others();
            List<ServerId> members = peers.connected().stream().filter(others::contains).toList();
            if (!members.isEmpty()) {
                source = (source + (changed ? 0 : 1)) % members.size();
                peers.send(members.get(source), new PatchRequest(wanted));
            }
        }
        return now - changedAtNanos < UNAIDED_TIMEOUTS * timeoutNanos;
    }
}
