package io.jangada.node.internal.proposal;

import io.jangada.node.ClusterVersion;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.timer.QuorumClock;
import io.jangada.node.internal.timer.table.TimerTable;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Writes the time into the leader's log: before each batch of commands, and when a timer is due.
 * Each takes one round of the {@link QuorumClock}. The first time waits until every member has a
 * timed state machine. Owned by the driver.
 */
public final class TimeProposer {
    private static final System.Logger LOG = System.getLogger(TimeProposer.class.getName());

    /** Keeps the driver's deadline from overflowing. */
    private static final long SLEEP_MILLIS_MAX = TimeUnit.DAYS.toMillis(365);

    /** What this member does with commands. */
    enum Mode {
        /** Appends or forwards them as they are. */
        PLAIN,
        /** Appends them behind a time that it has read after their arrival. */
        TIMED,
        /** Holds them, since they may need a time that they would not get. */
        WAIT
    }

    private final MemberContext<?> member;
    private final ProtocolRunner runner;
    private final Predicate<Payload> propose;

    private final boolean timed;
    private final TimerTable table;
    private final PeerCodecs codecs;
    private final QuorumClock clock;

    private Mode mode = Mode.PLAIN;
    private boolean inRound;

    /** When the mode has changed, or the round has begun. */
    private long sinceNanos;

    private boolean warned;

    /** The time that the leader has last read in its term, and when. */
    private long millis = TimerTable.NO_TIME;

    private long readNanos;

    /** The leader's last entry for a due timer. */
    private long firedIndex;

    /** No round for a timer begins before this, since the last one could not fire it. */
    private long retryNanos;

    TimeProposer(MemberContext<?> member, ProtocolRunner runner, Predicate<Payload> propose) {
        this.member = member;
        this.runner = runner;
        this.propose = propose;
        this.timed = member.applier().entries().timers().isTimed();
        this.table = member.applier().entries().timers().table();
        this.codecs = member.inbox().codecs();
        this.retryNanos = timed ? member.clock().now() : 0;
        this.clock =
                new QuorumClock(
                        member.config().self(),
                        member.transport()::isUnreachable,
                        member.config().tick(),
                        member.electionTimeoutNanos() / 2,
                        retryNanos);
    }

    boolean isTimed() {
        return timed;
    }

    Mode mode() {
        return mode;
    }

    /**
     * Call it before commands are appended: in each turn if {@link #isTimed}, or else in reviews.
     */
    void updateMode() {
        if (timed) {
            clock.observeLogged(table.millis(), member.clock().now());
        }
        Mode next = chooseMode();
        if (next != mode) {
            mode = next;
            inRound = false;
            sinceNanos = member.clock().now();
        }
    }

    private Mode chooseMode() {
        boolean leads = runner.leader().isSelf();
        boolean replays = leads && !isCaughtUpLeader();
        if (!timed) {
            // If the log has a time, this member stops there. It must append nothing before that.
            return replays && codecs.hasTimedPeer() ? Mode.WAIT : Mode.PLAIN;
        }
        if (table.millis() != TimerTable.NO_TIME || millis != TimerTable.NO_TIME) {
            return leads ? Mode.TIMED : Mode.PLAIN;
        }
        if (replays || member.applier().state().clusterVersion() < ClusterVersion.MINIMUM) {
            return Mode.WAIT;
        }
        ServerId untimed = codecs.findUntimed();
        if (untimed == null && leads) {
            return Mode.TIMED;
        }
        int version =
                member.proposals().unsent().stream()
                        .mapToInt(pending -> pending.codecVersion)
                        .max()
                        .orElse(1);
        return codecs.mayNeedTime(untimed, version) ? Mode.WAIT : Mode.PLAIN;
    }

    private boolean isCaughtUpLeader() {
        return runner.leader().isSelfAndCaughtUp(member.applier().lastApplied());
    }

    /** Whether forwarded commands must pass {@link ProposalCoordinator#dispatch}. */
    boolean holdsForwards() {
        return timed || mode == Mode.WAIT;
    }

    /** Whether commands have waited for an election timeout. */
    boolean isOverdue() {
        return (inRound || mode == Mode.WAIT)
                && member.clock().now() - sinceNanos >= member.electionTimeoutNanos();
    }

    /**
     * Called at each tick at which commands {@linkplain Mode#WAIT wait}. Returns whether it has
     * sent anything.
     */
    boolean onCommandsWaiting() {
        if (!timed
                || runner.leader().id() == null
                || member.applier().state().clusterVersion() < ClusterVersion.MINIMUM) {
            return false;
        }
        ServerId untimed = codecs.findUntimed();
        if (untimed == null && !runner.leader().isSelf()) {
            // The leader writes its first time before this entry, which has no effect.
            var _ = propose.test(EntryCodec.emptyEntry(member.config().self(), member.boot()));
            return true;
        }
        if (untimed != null && !warned && isOverdue()) {
            warned = true;
            member.log().log(
                    LOG,
                    Level.WARNING,
                    "commands wait because they may use timers, and member %s has no TimedStateMachine or an older codec; upgrade or remove that member"
                            .formatted(member.inbox().bootGuard().wording().id(untimed)));
        }
        return false;
    }

    /** Begins a round unless one is running, if a batch or a timer needs it. */
    boolean tryStartRound(boolean hasBatch) {
        long now = member.clock().now();
        if (inRound || (!hasBatch && nanosUntilDue(now) > 0)) {
            return false;
        }
        inRound = true;
        sinceNanos = now;
        clock.startRound(now, member.clock().wallMillis());
        return true;
    }

    /** Ends the round if it has a result, and then fires the timers that are due. */
    boolean tryEndRound() {
        if (!inRound) {
            return false;
        }
        long now = member.clock().now();
        Members members = runner.protocol().core().members();
        long read = clock.read(members, now, member.clock().wallMillis());
        if (read == TimerTable.NO_TIME) {
            if (clock.tryRequest(now)) {
                requestClocks(members);
            }
            return false;
        }
        inRound = false;
        millis = Math.max(read, table.millis());
        readNanos = now;
        // The time stands still while the clocks are behind the log.
        long stillNanos = TimeUnit.MILLISECONDS.toNanos(millis - read);
        boolean failed = millis >= table.nextDeadlineMillis() && mayFire() && !tryFire();
        retryNanos = now + Math.min(failed ? Long.MAX_VALUE : stillNanos, member.config().tick());
        return true;
    }

    private void requestClocks(Members members) {
        long term = runner.protocol().core().durableTerm();
        for (ServerId peer : members.all()) {
            if (members.isVoter(peer) && !peer.equals(member.config().self())) {
                member.sender().send(peer, new PeerMessage.ClockRequest(term, clock.round()));
            }
        }
    }

    private boolean tryFire() {
        boolean appended = !member.isDiskFull() && propose.test(timeEntry());
        if (appended) {
            firedIndex = runner.protocol().core().status().lastLogIndex();
        }
        return appended;
    }

    /** The table shows what is still due only once the earlier times are applied. */
    private boolean mayFire() {
        return isCaughtUpLeader() && member.applier().lastApplied() >= firedIndex;
    }

    /** The time until the driver must take a turn; {@link Long#MAX_VALUE} if never. */
    long nanosUntilDue(long now) {
        if (inRound) {
            return clock.nanosUntilRequest(now);
        }
        if (table.nextDeadlineMillis() == Long.MAX_VALUE || !mayFire()) {
            return Long.MAX_VALUE;
        }
        // A replay may have taken the log's time beyond the last reading.
        if (millis < table.millis() || clock.hasStepped(now, member.clock().wallMillis())) {
            return retryNanos - now;
        }
        long sleepMillis = Math.clamp(table.nextDeadlineMillis() - millis, 0, SLEEP_MILLIS_MAX);
        return Math.max(
                readNanos + TimeUnit.MILLISECONDS.toNanos(sleepMillis) - now, retryNanos - now);
    }

    /** Whether this member may append or forward commands. */
    boolean admitsCommands() {
        return mode == Mode.PLAIN || (mode == Mode.TIMED && millis != TimerTable.NO_TIME);
    }

    /** Returns what a leader appends for {@code commands}. The core takes all of it or nothing. */
    List<Payload> stamp(List<Payload> commands) {
        if (mode != Mode.TIMED) {
            return commands;
        }
        List<Payload> stamped = new ArrayList<>(1 + commands.size());
        stamped.add(timeEntry());
        stamped.addAll(commands);
        return stamped;
    }

    private Payload timeEntry() {
        return EntryCodec.encode(new NodeCommand.AdvanceTime(ClusterVersion.MINIMUM, millis));
    }

    public void onClockRequest(ServerId from, PeerMessage.ClockRequest request) {
        long own = clock.ownMillis(member.clock().now(), member.clock().wallMillis());
        member.sender()
                .send(from, new PeerMessage.ClockResponse(request.term(), request.round(), own));
    }

    public void onClockResponse(ServerId from, PeerMessage.ClockResponse response) {
        if (response.term() == runner.protocol().core().durableTerm()) { // A start resets rounds.
            clock.onResponse(from, response.round(), response.millis());
        }
    }

    void onLeaderChanged() {
        inRound = false;
        millis = TimerTable.NO_TIME;
        firedIndex = 0;
        warned = false;
        updateMode();
    }
}
