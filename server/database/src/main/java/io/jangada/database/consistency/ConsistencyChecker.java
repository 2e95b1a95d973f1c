package io.jangada.database.consistency;

import io.jangada.database.StoreImage;
import io.jangada.database.consistency.CheckCommand.Disarm;
import io.jangada.database.consistency.CheckCommand.Report;
import io.jangada.database.consistency.CheckCommand.Request;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.kv.engine.EngineException;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One member's part in the consistency checks of a cluster. A request in the log makes every member
 * hash its store as of that entry and report the hash through the log. Each member then decides
 * about its own store.
 *
 * <p>The checker is passive. The apply thread calls {@link #apply} and {@link #restored}, and one
 * other thread calls {@link #doWork} after them and when the time that it returned has passed.
 */
public final class ConsistencyChecker implements AutoCloseable {

    /** The number of checks for which late hashes still count. */
    static final int ROUNDS_MAX = 8;

    /** A peer skips a request while it hashes for an earlier one, so one request is too few. */
    private static final int START_REQUESTS_MAX = 2;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A member waits this many times as long for the others' hashes as its own has taken. */
    private static final int SLOWER_PEER_FACTOR = 3;

    private final ServerId self;
    private final CheckPolicy policy;
    private final CheckInbox inbox = new CheckInbox();

    private volatile StoreTrust trust;
    private volatile SortedSet<ServerId> alarms = Collections.emptySortedSet();

    // The remaining fields belong to the thread that calls turn.
    private final TreeMap<Long, CheckRound> rounds = new TreeMap<>();

    /** As far as the log since the last start or restore shows them. */
    private final TreeMap<ServerId, Alarm> peerAlarms = new TreeMap<>();

    private @Nullable Hashing hashing;

    /** The check that the alarm rests on; 0 without an alarm. */
    private long alarmIndex;

    /** The latest entry that has raised or cleared the alarm. A replay applies older ones again. */
    private long decidedIndex;

    /** The verdict that calls for a rebuild, until the host has started that. */
    private @Nullable CheckResult pendingRebuild;

    private long requestCount;
    private long nextRequestNanos;
    private long lastCheckNanos;
    private long checkedCompactRevision = -1;

    /** Whether the entry at {@code index} has raised or cleared a member's alarm. */
    private record Alarm(long index, boolean raised) {}

    /** The hash that is being computed. */
    private static final class Hashing {
        final CheckRound round;
        final StoreImage snapshot;
        final MessageDigest digest;
        final long startNanos;
        long nextPieceNanos;
        boolean urgent;

        Hashing(CheckRound round, StoreImage snapshot, long startNanos) {
            this.round = round;
            this.snapshot = snapshot.reopenForComparing();
            try {
                this.digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException absent) {
                throw new IllegalStateException("every JVM has SHA-256", absent);
            }
            this.startNanos = startNanos;
            this.nextPieceNanos = startNanos;
        }
    }

    /**
     * @param alarmIndex the last argument of {@link CheckHost#saveAlarm}, or 0
     * @param nowNanos the time on the monotonic clock that {@link #doWork} is given
     */
    public ConsistencyChecker(ServerId self, CheckPolicy policy, long alarmIndex, long nowNanos) {
        this.self = self;
        this.policy = policy;
        this.alarmIndex = alarmIndex;
        this.decidedIndex = alarmIndex;
        this.nextRequestNanos = nowNanos;
        this.lastCheckNanos = nowNanos;
        StoreTrust withoutAlarm = policy.atStart() ? StoreTrust.UNCHECKED : StoreTrust.TRUSTED;
        this.trust = alarmIndex > 0 ? StoreTrust.SUSPECT : withoutAlarm;
        publishAlarms();
    }

    /** Whether {@code command} is for {@link #apply} rather than for the database. */
    public static boolean matches(Bytes command) {
        return !command.isEmpty() && command.at(0) == CheckCommand.TAG;
    }

    /**
     * Returns the command that makes a member serve again until a later check raises its alarm. An
     * outvoted member ignores it.
     *
     * @param member the member's id, or 0 for all members
     */
    public static Bytes disarmCommand(long member) {
        return new Disarm(member).encode();
    }

    /**
     * Applies a command that {@link #matches}. Called on the apply thread.
     *
     * @param snapshots takes a snapshot of the store, during this call
     * @throws MalformedCommand if the command cannot be decoded
     */
    public void apply(long index, Bytes command, Supplier<StoreImage> snapshots) {
        inbox.add(index, CheckCommand.decode(command), snapshots);
    }

    /** Notes that a snapshot has replaced the store. Called on the apply thread. */
    public void restored() {
        inbox.addRestore();
    }

    /** Any thread may call this. */
    public StoreTrust trust() {
        return trust;
    }

    /**
     * Whether this member has the alarm. It must then send no snapshot, because the copy would
     * agree with it in the next check. Any thread may call this.
     */
    public boolean hasAlarm() {
        StoreTrust current = trust;
        return current != StoreTrust.TRUSTED && current != StoreTrust.UNCHECKED;
    }

    /** The members that are known to have the alarm, this one too. Any thread may call this. */
    public SortedSet<ServerId> alarms() {
        return alarms;
    }

    /** Does a bounded amount of work. Returns the nanoseconds until the next call is due. */
    public long doWork(CheckHost host, long nowNanos) {
        Members members = host.members();
        for (CheckInbox.Event event = inbox.poll(); event != null; event = inbox.poll()) {
            switch (event) {
                case CheckInbox.Applied applied -> onApplied(host, applied, nowNanos);
                case CheckInbox.Restored ignored -> onRestored();
            }
        }
        hashNextPiece(host, nowNanos);
        for (CheckRound round : rounds.values()) {
            evaluate(host, round, members, nowNanos);
        }
        peerAlarms.keySet().retainAll(members.all());
        publishAlarms();
        if (pendingRebuild != null && host.tryRebuild(pendingRebuild)) {
            pendingRebuild = null;
        }
        if (hashing == null && nowNanos - nextRequestNanos >= 0 && host.hasCaughtUp()) {
            requestIfDue(host, members, nowNanos);
        }
        return idleNanos(nowNanos);
    }

    private void onApplied(CheckHost host, CheckInbox.Applied applied, long nowNanos) {
        switch (applied.command()) {
            case Request request -> onRequest(applied, request, nowNanos);
            case Report report -> {
                CheckRound round = rounds.get(report.checkIndex());
                // This member's own report may be of a store that has been replaced since.
                if (round != null && !report.member().equals(self)) {
                    round.hashes.put(report.member(), report.hash());
                }
            }
            case Disarm disarm -> {
                for (ServerId member : host.members().all()) {
                    if (disarm.names(member) && !member.equals(self)) {
                        setPeerAlarm(member, applied.index(), false);
                    }
                }
                if (disarm.names(self) && applied.index() >= decidedIndex) {
                    disarm(host, applied.index());
                }
            }
        }
    }

    /** A store that a majority has outvoted is known to be wrong, so it never serves again. */
    private void disarm(CheckHost host, long index) {
        if (trust != StoreTrust.OUTVOTED) {
            decidedIndex = index;
            clearAlarm(host);
        }
    }

    private void onRequest(CheckInbox.Applied applied, Request request, long nowNanos) {
        CheckRound round = new CheckRound(applied.index());
        rounds.put(round.index, round);
        lastCheckNanos = nowNanos;
        StoreImage snapshot = applied.snapshot();
        if (snapshot != null) {
            hashing = new Hashing(round, snapshot, nowNanos);
            checkedCompactRevision = snapshot.compactRevision();
        }
        if (hashing != null) {
            hashing.urgent |= request.urgent();
        }
        if (rounds.size() > ROUNDS_MAX) {
            evictRound();
        }
    }

    /** The oldest check stays until its verdict, or frequent checks would never time out. */
    private void evictRound() {
        CheckRound oldest = rounds.firstEntry().getValue();
        for (CheckRound round : rounds.values()) {
            boolean isHashed = hashing != null && hashing.round == round;
            boolean isAwaited =
                    round == oldest && round.deadlineNanos != null && round.ownVerdict == null;
            if (!isHashed && !isAwaited) {
                rounds.remove(round.index);
                return;
            }
        }
    }

    /** What this member has hashed so far says nothing about its new store. */
    private void onRestored() {
        endHashing();
        rounds.clear();
        peerAlarms.clear();
        pendingRebuild = null;
        if (alarmIndex > 0) {
            trust = StoreTrust.SUSPECT;
        }
    }

    private void hashNextPiece(CheckHost host, long nowNanos) {
        Hashing current = hashing;
        if (current == null) {
            return;
        }
        current.urgent |= trust != StoreTrust.TRUSTED;
        if (!current.urgent && nowNanos - current.nextPieceNanos < 0) {
            return;
        }
        Bytes piece;
        try {
            piece = current.snapshot.next();
        } catch (EngineException unreadable) {
            endHashing(); // The engine reports its failure to the apply thread.
            return;
        }
        if (piece != null) {
            current.digest.update(piece.buffer());
            current.nextPieceNanos =
                    nowNanos + TimeUnit.SECONDS.toNanos(piece.size()) / policy.bytesPerSecond();
            return;
        }
        long digest = ByteBuffer.wrap(current.digest.digest()).getLong();
        var hash =
                new StateHash(
                        current.snapshot.revision(), current.snapshot.compactRevision(), digest);
        endHashing();
        long waitNanos = SLOWER_PEER_FACTOR * (nowNanos - current.startNanos);
        long deadlineNanos = nowNanos + Math.max(waitNanos, policy.timeout().toNanos());
        current.round.hashes.put(self, hash);
        current.round.deadlineNanos = deadlineNanos;
        if (requestCount > 0 && trust != StoreTrust.TRUSTED) {
            nextRequestNanos = deadlineNanos;
        }
        lastCheckNanos = nowNanos;
        host.propose(new Report(current.round.index, self, hash).encode());
    }

    private void endHashing() {
        if (hashing != null) {
            hashing.snapshot.close();
            hashing = null;
            inbox.endHashing();
        }
    }

    private void evaluate(CheckHost host, CheckRound round, Members members, long nowNanos) {
        if (round.deadlineNanos != null && nowNanos - round.deadlineNanos >= 0) {
            round.deadlineNanos = null;
            round.timedOut = true;
        }
        for (ServerId member : round.hashes.keySet()) {
            CheckVerdict verdict = round.verdict(member, members);
            if (verdict == null) {
                continue;
            }
            if (member.equals(self)) {
                onOwnVerdict(host, round, verdict);
            } else if (verdict != CheckVerdict.INCONCLUSIVE) {
                setPeerAlarm(member, round.index, verdict != CheckVerdict.AGREES);
            }
        }
    }

    private void onOwnVerdict(CheckHost host, CheckRound round, CheckVerdict verdict) {
        CheckVerdict before = round.ownVerdict;
        // A majority's verdict stands, even if the configuration changes afterwards.
        if (before == verdict || before == CheckVerdict.AGREES || before == CheckVerdict.OUTVOTED) {
            return;
        }
        round.ownVerdict = verdict;
        if (round.index < decidedIndex) {
            return;
        }
        CheckResult result = round.result(verdict);
        switch (verdict) {
            case AGREES -> {
                decidedIndex = round.index;
                clearAlarm(host);
                trust = StoreTrust.TRUSTED;
            }
            case OUTVOTED -> {
                raiseAlarm(host, round.index, StoreTrust.OUTVOTED);
                pendingRebuild = result;
            }
            case DISPUTED -> {
                raiseAlarm(host, round.index, StoreTrust.DISPUTED);
                pendingRebuild = null;
            }
            case INCONCLUSIVE -> {}
        }
        host.checked(result);
    }

    private void raiseAlarm(CheckHost host, long index, StoreTrust next) {
        trust = next;
        alarmIndex = index;
        decidedIndex = index;
        publishAlarms();
        host.saveAlarm(index);
    }

    private void clearAlarm(CheckHost host) {
        if (alarmIndex > 0) {
            alarmIndex = 0;
            pendingRebuild = null;
            host.saveAlarm(0);
            publishAlarms();
            trust = StoreTrust.TRUSTED;
        }
    }

    /** Raises or clears an alarm, unless a later log entry has already decided about it. */
    private void setPeerAlarm(ServerId member, long index, boolean raised) {
        peerAlarms.merge(
                member,
                new Alarm(index, raised),
                (known, next) -> next.index >= known.index ? next : known);
    }

    private void publishAlarms() {
        SortedSet<ServerId> raised = new TreeSet<>(peerAlarms.keySet());
        raised.removeIf(member -> !Objects.requireNonNull(peerAlarms.get(member)).raised);
        if (alarmIndex > 0) {
            raised.add(self);
        }
        alarms = Collections.unmodifiableSortedSet(raised);
    }

    private void requestIfDue(CheckHost host, Members members, long nowNanos) {
        boolean hasPeers = members.all().size() > 1;
        if (trust == StoreTrust.UNCHECKED && (!hasPeers || requestCount >= START_REQUESTS_MAX)) {
            trust = StoreTrust.TRUSTED;
            if (hasPeers) {
                host.startCheckSkipped();
            }
        }
        boolean urgent = trust != StoreTrust.TRUSTED && trust != StoreTrust.OUTVOTED;
        boolean periodic = hasPeers && host.isLeader() && isPeriodicCheckDue(host, nowNanos);
        if (urgent || periodic) {
            requestCount++;
            lastCheckNanos = nowNanos;
            if (urgent) {
                nextRequestNanos = nowNanos + policy.timeout().toNanos();
            }
            host.propose(new Request(urgent).encode());
        }
    }

    private boolean isPeriodicCheckDue(CheckHost host, long nowNanos) {
        long elapsedNanos = nowNanos - lastCheckNanos;
        return hasElapsed(policy.interval(), elapsedNanos)
                || (hasElapsed(policy.compactionInterval(), elapsedNanos)
                        && host.compactRevision() > checkedCompactRevision);
    }

    private static boolean hasElapsed(Duration interval, long elapsedNanos) {
        return !interval.isZero() && elapsedNanos >= interval.toNanos();
    }

    private long idleNanos(long nowNanos) {
        if (hashing != null) {
            return hashing.urgent ? 0 : Math.max(0, hashing.nextPieceNanos - nowNanos);
        }
        if (trust != StoreTrust.TRUSTED) {
            return POLL_NANOS;
        }
        long idleNanos = policy.timeout().toNanos();
        for (CheckRound round : rounds.values()) {
            if (round.deadlineNanos != null) {
                idleNanos = Math.min(idleNanos, round.deadlineNanos - nowNanos);
            }
        }
        for (Duration interval : new Duration[] {policy.interval(), policy.compactionInterval()}) {
            if (!interval.isZero()) {
                long leftNanos = lastCheckNanos + interval.toNanos() - nowNanos;
                idleNanos = Math.min(idleNanos, leftNanos > 0 ? leftNanos : interval.toNanos());
            }
        }
        return idleNanos;
    }

    /** Releases the snapshots that the checker holds. Called by the thread that calls turn. */
    @Override
    public void close() {
        inbox.close();
        endHashing();
    }
}
