package io.jangada.node.internal.proposal;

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
 * Writes the time into the leader's log: before each batch of commands, and when a timer is due. It
 * does nothing unless the state machine is timed. Owned by the driver.
 */
public final class TimeProposer {
    private static final System.Logger LOG = System.getLogger(TimeProposer.class.getName());

    /** Keeps the driver's deadline from overflowing. */
    private static final long SLEEP_MILLIS_MAX = TimeUnit.DAYS.toMillis(365);

    private final MemberContext<?> member;
    private final ProtocolRunner runner;
    private final Predicate<Payload> propose;
    private final boolean timed;
    private final TimerTable table;
    private final QuorumClock clock;

    /** Whether commands or a timer wait in this turn, for the cluster version or for the clocks. */
    private boolean waiting;

    private long waitingSinceNanos;
    private boolean warned;

    /** The time that the leader has last read, and when. */
    private long millis;

    private long readNanos;

    /** The leader's last entry for a due timer. */
    private long firedIndex;

    /** The driver need not wake before this, since the last attempt has failed. */
    private long retryNanos;

    TimeProposer(MemberContext<?> member, ProtocolRunner runner, Predicate<Payload> propose) {
        this.member = member;
        this.runner = runner;
        this.propose = propose;
        this.timed = member.applier().entries().timers().isTimed();
        this.table = member.applier().entries().timers().table();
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

    /**
     * Reads the time if commands or a timer need it, and fires the timer. Call it in each turn,
     * before any command is appended. Returns whether it has sent anything.
     */
    boolean poll(boolean hasCommands) {
        if (!timed) {
            return false;
        }
        long loggedMillis = table.millis();
        long now = member.clock().now();
        clock.observeLogged(loggedMillis, now);
        boolean raised = isVersionRaised();
        boolean needed =
                runner.leader().isSelf()
                        ? hasCommands || nanosUntilDeadline(now) <= 0
                        : hasCommands && !raised;
        if (!needed) {
            waiting = false;
            return false;
        }
        waitingSinceNanos = waiting ? waitingSinceNanos : now;
        waiting = true;
        boolean sent = raised && readTime(now);
        if (!waiting && millis >= table.nextDeadlineMillis() && mayFire()) {
            sent |= !member.isDiskFull() && fire();
        }
        boolean failed = waiting || nanosUntilDeadline(now) <= 0;
        retryNanos = failed ? now + member.config().tick() : now;
        warnOfVersion();
        return sent;
    }

    private boolean readTime(long now) {
        long wallMillis = member.clock().wallMillis();
        Members members = runner.protocol().core().members();
        millis = clock.read(members, now, wallMillis, table.nextDeadlineMillis());
        boolean requested = clock.tryRequest(now, wallMillis);
        if (requested) {
            long term = runner.protocol().core().durableTerm();
            for (ServerId peer : members.all()) {
                if (!peer.equals(member.config().self())) {
                    member.sender().send(peer, new PeerMessage.ClockRequest(term, clock.round()));
                }
            }
        }
        readNanos = now;
        waiting = millis == TimerTable.NO_TIME;
        millis = waiting ? millis : Math.max(millis, table.millis());
        return requested;
    }

    private boolean fire() {
        boolean appended = propose.test(timeEntry());
        if (appended) {
            firedIndex = runner.protocol().core().status().lastLogIndex();
        }
        return appended;
    }

    /** The table shows what is still due only once the earlier times are applied. */
    private boolean mayFire() {
        long applied = member.applier().lastApplied();
        return runner.leader().isSelfAndCaughtUp(applied) && applied >= firedIndex;
    }

    private long nanosUntilDeadline(long now) {
        if (!mayFire() || table.nextDeadlineMillis() == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        // A replay may have taken the log's time beyond the last reading.
        if (millis < table.millis()
                || clock.awaitsDeadline()
                || clock.isOutdated(now, member.clock().wallMillis())) {
            return 0;
        }
        long sleepMillis = Math.min(table.nextDeadlineMillis() - millis, SLEEP_MILLIS_MAX);
        return TimeUnit.MILLISECONDS.toNanos(Math.max(sleepMillis, 0)) - (now - readNanos);
    }

    /** The time until the driver must call {@link #poll}; {@link Long#MAX_VALUE} if never. */
    public long nanosUntilDue(long now) {
        return timed
                ? Math.max(waiting ? 0 : nanosUntilDeadline(now), retryNanos - now)
                : Long.MAX_VALUE;
    }

    private boolean isVersionRaised() {
        return member.applier().state().clusterVersion() >= TimerTable.CLUSTER_VERSION;
    }

    /** Whether this member may append or forward commands. */
    boolean admitsCommands() {
        return !timed || (isVersionRaised() && !waiting);
    }

    /** Whether forwarded commands should wait for the time. After that, they are dropped. */
    boolean holdsCommands() {
        return waiting && member.clock().now() - waitingSinceNanos < member.electionTimeoutNanos();
    }

    private void warnOfVersion() {
        if (!warned
                && !isVersionRaised()
                && !holdsCommands()
                && runner.leader().id() != null
                && member.applier().lastApplied()
                        >= runner.protocol().core().status().lastLogIndex()) {
            warned = true;
            member.log().log(
                    LOG,
                    Level.WARNING,
                    "commands wait for cluster version 4, which a TimedStateMachine needs; start,"
                            + " upgrade or remove the members that do not allow it");
        }
    }

    /** Returns what a leader appends for {@code commands}. The core takes all of it or nothing. */
    List<Payload> stamp(List<Payload> commands) {
        if (!timed || !runner.leader().isSelf()) {
            return commands;
        }
        List<Payload> stamped = new ArrayList<>(1 + commands.size());
        stamped.add(timeEntry());
        stamped.addAll(commands);
        return stamped;
    }

    private Payload timeEntry() {
        return EntryCodec.encode(new NodeCommand.AdvanceTime(TimerTable.CLUSTER_VERSION, millis));
    }

    public void onClockRequest(ServerId from, PeerMessage.ClockRequest request) {
        long own = clock.ownMillis(member.clock().now(), member.clock().wallMillis());
        member.sender()
                .send(from, new PeerMessage.ClockResponse(request.term(), request.round(), own));
    }

    public void onClockResponse(ServerId from, PeerMessage.ClockResponse response) {
        clock.onResponse(from, response.round(), response.millis(), member.clock().now());
    }

    void onLeaderChanged() {
        clock.endRound();
        firedIndex = 0;
        warned = false;
    }
}
