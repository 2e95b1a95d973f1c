package io.jangada.embedded.internal.host;

import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.Transport;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A {@link Transport} decorator that can also send the leader a <em>probe</em>: a forwarded
 * proposal with the sequence number 0. Members of every release replicate and fsync it, and then
 * drop it as a duplicate, so no state machine sees it.
 */
final class ProbingTransport implements Transport {
    /** More than a jumbo frame, so that a link that loses large packets loses the probe. */
    private static final int PADDING_BYTES = 16 << 10;

    /** Not zeros, which recovery would take for a torn write. */
    private static final Bytes PADDING = Bytes.utf8("p".repeat(PADDING_BYTES));

    private final Transport transport;
    private final Config config;
    private volatile @Nullable DriverInbox inbox;

    ProbingTransport(Transport transport, Config config) {
        this.transport = transport;
        this.config = config;
    }

    /** Sends a probe, which may be lost. Any thread. */
    void sendProbe(ServerId leader, long term) {
        DriverInbox driver = inbox;
        if (driver == null) {
            return;
        }
        // A fixed boot, so that all probes of a member share one row of the deduplication table.
        Payload probe = EntryCodec.encode(new ProposalId(config.self(), 0, 0), PADDING);
        Message forward = new Message.Forward(term, Sizes.of(probe.size()));
        if (leader.equals(config.self())) {
            driver.receive(leader, List.of(new Frame(config.group(), forward, List.of(probe))));
        } else {
            driver.report(new DriverInbox.SendRequested(leader, forward, List.of(probe)));
        }
    }

    @Override
    public void start(Receiver receiver) {
        inbox = (DriverInbox) receiver;
        transport.start(receiver);
    }

    @Override
    public boolean send(ServerId to, Frame frame) {
        return transport.send(to, frame);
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
    public long electionTimeoutMillis(ServerId peer) {
        return transport.electionTimeoutMillis(peer);
    }

    @Override
    public @Nullable BootGuard bootGuard() {
        return transport.bootGuard();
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
    public long receivedChunks(ServerId peer) {
        return transport.receivedChunks(peer);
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
