package io.jangada.node.internal.driver;

import io.jangada.node.Clock;
import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.Transport;
import io.jangada.node.internal.leadership.LeadershipTransfers;
import io.jangada.node.internal.leadership.SlowDiskDetector;
import io.jangada.node.internal.progress.ApplyMonitor;
import io.jangada.node.internal.progress.FollowerReports;
import io.jangada.node.internal.progress.StuckLeaderRule;
import io.jangada.node.internal.protocol.CampaignGate;
import io.jangada.node.internal.queue.MessageSender;
import io.jangada.node.internal.wire.ProgressCodec;
import io.jangada.node.internal.wire.ProgressMessage;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Input;
import io.jangada.raft.Message;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Connects the rules of the {@code progress} package to the core and the network. Owned by the
 * driver.
 */
final class ProgressCoordinator {
    /** Writes wait while a TimeoutNow is held, and an applied batch need not wake the driver. */
    private static final long HELD_POLL_NANOS = 1_000_000;

    private final long group;
    private final boolean enabled;
    private final Raft raft;
    private final MessageSender sender;
    private final LongSupplier appliedIndex;
    private final BooleanSupplier awaitsRepair;
    private final ApplyMonitor monitor;
    private final FollowerReports reports;
    private final CampaignGate campaigns;
    private final StuckLeaderRule stuckLeader;

    ProgressCoordinator(
            Driver.Dependencies<?> parts,
            MessageSender sender,
            BooleanSupplier awaitsRepair,
            long now) {
        Config config = parts.config();
        long timeoutNanos = config.core().electionTimeoutMin();
        this.group = config.group();
        this.enabled = parts.shortcuts();
        this.raft = parts.raft();
        this.sender = sender;
        this.appliedIndex = parts.applier()::lastApplied;
        this.awaitsRepair = awaitsRepair;
        this.monitor = new ApplyMonitor(timeoutNanos, now);
        this.reports = new FollowerReports(config.core(), enabled, this::send);
        this.campaigns = new CampaignGate(timeoutNanos);
        this.stuckLeader = new StuckLeaderRule(reports, timeoutNanos);
        if (enabled) {
            raft.disableAutomaticPromotion();
        }
    }

    /** False if this member decides by the log alone, like an older release. */
    boolean isEnabled() {
        return enabled;
    }

    ApplyMonitor monitor() {
        return monitor;
    }

    FollowerReports reports() {
        return reports;
    }

    void onLeaderChanged(@Nullable ServerId leader) {
        reports.onLeaderChanged(raft.status().currentTerm());
        if (leader != null) {
            campaigns.onLeaderKnown();
        }
    }

    /** Returns the voters that should replace this leader because its state machine is stuck. */
    List<ServerId> tick(long now) {
        if (!enabled) {
            return List.of();
        }
        Status status = raft.status();
        if (status.leader() != null) {
            campaigns.onLeaderKnown(); // A pre-vote that waited for the disk may have left since.
        }
        long applied = appliedIndex.getAsLong();
        monitor.update(now, readyIndex(status), applied, status.role() == Standing.LEADER);
        reports.poll(now, status.commitIndex(), raft.peers());
        return stuckLeader.update(
                now,
                monitor,
                applied,
                status.commitIndex(),
                LeadershipTransfers.respondingVoters(raft));
    }

    /** A slow disk is the concern of {@link SlowDiskDetector}. */
    private static long readyIndex(Status status) {
        return Math.min(status.commitIndex(), status.durableIndex());
    }

    private boolean isCaughtUp() {
        return !enabled
                || (!monitor.isBehind() && appliedIndex.getAsLong() >= readyIndex(raft.status()));
    }

    /** Handles a progress request or response. Returns false for any other message. */
    boolean tryHandle(ServerId from, Message message, List<Payload> payloads) {
        switch (ProgressCodec.decode(message, payloads)) {
            case ProgressMessage.Request(long term, long sequence) ->
                    send(from, respond(term, sequence));
            case ProgressMessage.Response response -> reports.onResponse(from, response);
            case null -> {
                return false;
            }
        }
        return true;
    }

    private ProgressMessage respond(long term, long sequence) {
        boolean behind = monitor.isBehind() || awaitsRepair.getAsBoolean();
        return enabled
                ? new ProgressMessage.Report(term, sequence, appliedIndex.getAsLong(), behind)
                : new ProgressMessage.Unsupported(term, sequence);
    }

    private void send(ServerId to, ProgressMessage message) {
        Frame frame = ProgressCodec.encode(group, message);
        sender.send(to, frame.message(), frame.payloads());
    }

    /** Returns whether a message of the core may be sent. */
    boolean admitOutgoing(Message message, long now) {
        return !(message instanceof Message.PreVote) || campaigns.admitPreVote(now, isCaughtUp());
    }

    /** Returns false if the message is held for {@link #releaseTimeoutNow}. */
    boolean admitTimeoutNow(ServerId from, Message.TimeoutNow message, long now) {
        if (isCaughtUp()) {
            return true;
        }
        campaigns.holdTimeoutNow(new Input.Receive(from, message), now);
        return false;
    }

    /** Returns a held message to the inbox once this member has caught up. */
    void releaseTimeoutNow(Clock clock, Transport.Receiver inbox) {
        Input.Receive held =
                campaigns.holdsTimeoutNow()
                        ? campaigns.releaseTimeoutNow(clock.now(), isCaughtUp())
                        : null;
        if (held != null) {
            inbox.receive(held.from(), List.of(new Frame(group, held.message(), List.of())));
        }
    }

    long nanosUntilDue() {
        return campaigns.holdsTimeoutNow() ? HELD_POLL_NANOS : Long.MAX_VALUE;
    }
}
