package io.jangada.node.internal.log;

import io.jangada.node.internal.observe.Observer;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Logs a member's Raft events: changes of role, leader and membership, snapshots, log compaction,
 * and the absence of a leader. It only observes the core's steps, so a member without it, such as a
 * simulated one, behaves the same. The Raft thread owns it.
 */
public final class RaftEventLogger implements Observer {
    /** The time until the first warning about a missing leader, and between the repetitions. */
    static final long NO_LEADER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ServerId self;
    private final MemberNames names;
    private final AsyncLogger queue;

    private boolean started;
    private Output.Changed role = new Output.Changed(Standing.FOLLOWER, 0, null);
    private Members members = Members.NONE;
    private long firstLogIndex;
    private long fetchingIndex;

    /** A received snapshot that the state machine has not finished loading. */
    private @Nullable Snapshot installing;

    private boolean leaderless;
    private long leaderlessSinceNanos;
    private long warnedAtNanos;

    public RaftEventLogger(ServerId self, MemberNames names, AsyncLogger queue) {
        this.self = self;
        this.names = names;
        this.queue = queue;
    }

    @Override
    public void stepping(Raft raft, Input input) {
        if (!started) {
            started = true;
            logStart(raft.status(), raft.members());
        }
        if (input instanceof Input.Compact) {
            firstLogIndex = raft.status().firstLogIndex();
        }
    }

    /** The recovered state is the baseline, so a restart does not log old changes again. */
    private void logStart(Status status, Members recovered) {
        role = new Output.Changed(status.role(), status.currentTerm(), status.leader());
        members = recovered;
        log(
                Level.INFO,
                () ->
                        "recovered term %s, snapshot index %s and last log index %s; %s"
                                .formatted(
                                        status.currentTerm(),
                                        status.snapshotIndex(),
                                        status.lastLogIndex(),
                                        names.of(recovered)));
    }

    @Override
    public void stepped(Raft raft, Input input, List<Payload> payloads, List<Output> outputs) {
        for (int i = 0; i < outputs.size(); i++) {
            Output output = outputs.get(i);
            if (output instanceof Output.Changed next) {
                roleChanged(next, input);
            } else if (output instanceof Output.Reconfigured(var next)) {
                reconfigured(next, raft.status());
            } else if (output instanceof Output.FetchSnapshot fetch) {
                fetching(fetch, raft.status());
            } else if (output instanceof Output.Restore restore) {
                installing = restore.snapshot();
            }
        }
        if (role.leader() == null && input instanceof Input.Tick(long now)) {
            warnOfNoLeader(now);
        } else if (installing != null && input instanceof Input.Applied(long index)) {
            applied(index, installing.lastIncludedIndex());
        } else if (input instanceof Input.SnapshotTaken(long index)) {
            info("saved a snapshot at index " + index + " in term " + role.term());
        } else if (input instanceof Input.Compact) {
            compacted(raft.status().firstLogIndex());
        }
    }

    /** The driver logs why a repair made a leader step down. */
    @Override
    public void repaired(Raft raft, RepairInput input, List<Output> outputs) {
        for (Output output : outputs) {
            switch (output) {
                case Output.Changed next -> role = next;
                case Output.Reconfigured(var next) -> reconfigured(next, raft.status());
                default -> {}
            }
        }
    }

    private void roleChanged(Output.Changed next, Input input) {
        Output.Changed before = role;
        role = next;
        if (next.equals(before)) {
            return;
        }
        ServerId leader = next.leader();
        String term = " in term " + next.term();
        if (leader != null) {
            leaderless = false;
            log(
                    Level.INFO,
                    () ->
                            next.role() == Standing.LEADER
                                    ? "became leader" + term
                                    : "follows leader " + names.of(leader) + term);
            return;
        }
        boolean sameTerm = next.term() == before.term();
        if (before.role() == Standing.LEADER && sameTerm) {
            steppedDown(term, input);
            return;
        }
        String became =
                switch (next.role()) {
                    case PRE_CANDIDATE -> "became pre-candidate" + term;
                    case CANDIDATE -> "became candidate" + term;
                    case FOLLOWER, LEADER -> "became follower" + term + " and knows no leader";
                };
        ServerId former = before.leader();
        if (former == null) {
            info(became);
        } else {
            String was = "; the leader of term " + before.term() + " was ";
            log(Level.INFO, () -> became + was + names.of(former));
        }
    }

    private void steppedDown(String term, Input input) {
        String event = "stepped down as leader" + term;
        if (!members.isVoter(self)) {
            info(event + " because it is no longer a voter");
        } else if (input instanceof Input.QuorumSilent) {
            // The core detects a lost quorum itself. The rule that steps this input logs its
            // reason.
            log(Level.WARNING, () -> event + " because it cannot do a leader's work");
        } else {
            log(Level.WARNING, () -> event + " because it lost contact with a quorum of voters");
        }
    }

    /** A configuration takes effect when it is appended (Raft thesis §4.1). */
    private void reconfigured(Members next, Status status) {
        Members before = members;
        members = next;
        if (!next.equals(before)) {
            String event = "saw a membership change in term " + status.currentTerm() + ": ";
            log(Level.INFO, () -> event + names.change(before, next));
        }
    }

    /** The leader repeats its offer until the snapshot has arrived. */
    private void fetching(Output.FetchSnapshot fetch, Status status) {
        long index = fetch.snapshot().lastIncludedIndex();
        if (index != fetchingIndex) {
            fetchingIndex = index;
            String event = "is fetching the snapshot at index " + index + " offered by ";
            log(
                    Level.INFO,
                    () -> event + names.of(fetch.from()) + " in term " + status.currentTerm());
        }
    }

    private void applied(long index, long at) {
        if (index >= at) {
            installing = null;
            info("installed a snapshot at index " + at + " in term " + role.term());
        }
    }

    private void compacted(long first) {
        if (first > firstLogIndex) {
            info("compacted its Raft log up to index " + (first - 1) + " in term " + role.term());
        }
    }

    private void warnOfNoLeader(long nowNanos) {
        if (!leaderless) {
            leaderless = true;
            leaderlessSinceNanos = nowNanos;
            warnedAtNanos = nowNanos;
        }
        if (nowNanos - warnedAtNanos >= NO_LEADER_INTERVAL_NANOS) {
            warnedAtNanos = nowNanos;
            long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - leaderlessSinceNanos);
            String event =
                    "has had no leader for %s s in term %s; check that a majority of the voters is"
                                    .formatted(seconds, role.term())
                            + " running and reachable; ";
            Members current = members;
            log(Level.WARNING, () -> event + names.of(current));
        }
    }

    private void info(String event) {
        log(Level.INFO, () -> event);
    }

    private void log(Level level, Supplier<String> event) {
        queue.add(level, () -> names.of(self) + " " + event.get());
    }
}
