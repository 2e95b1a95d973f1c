package io.jangada.simtools.operator;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.driver.CommitHint;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;
import io.jangada.sim.internal.cluster.CoreStep;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What one cluster has committed, and whether it has lost any of that. Only a rollback excuses a
 * loss (I4), and even then a member keeps what it knew to be committed (FK5).
 */
final class CommittedEntries implements Extension {
    private final Deployment cluster;

    /** The terms of the entries, by index, as they were first committed. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();

    private final Map<Long, Member<?>> leadersByTerm = new HashMap<>();

    /** By host number: an entry that the member knows to be committed, also after a restart. */
    private final Map<Integer, LogPosition> known = new HashMap<>();

    /** By term: the entry before the first one of its leader. Terms with two leaders have none. */
    private final Map<Long, LogPosition> predecessors = new HashMap<>();

    private boolean mayLoseEntries;
    private boolean hasLostEntries;

    CommittedEntries(Deployment cluster) {
        this.cluster = cluster;
    }

    /** Whether the cluster has gone back in time, so that it hands out revisions again. */
    boolean hasLostEntries() {
        return hasLostEntries;
    }

    /** Called before a member gets an older or an empty disk. */
    void allowLoss() {
        mayLoseEntries = true;
        cluster.world.handshakes().allowRefusalOf(number -> true);
    }

    void onAllDisksReplaced() {
        allowLoss();
        hasLostEntries = true;
    }

    void onDiskReplaced(SimHost<?> host) {
        known.remove(host.number);
    }

    /** A new process knows what its directory says. */
    @Override
    public void onRecovered(SimHost<?> host, RecoveryResult.Recovered recovered) {
        LogPosition hint = new CommitHint(host.disk.copy(), recovered.identity()).read();
        if (hint == null || hint.index() > recovered.log().last()) {
            known.remove(host.number);
        } else {
            known.put(host.number, hint);
        }
    }

    @Override
    public void onStep(SimHost<?> host, CoreStep step) {
        Raft raft = step.raft();
        Status status = raft.status();
        LogPosition kept = known.get(host.number);
        cluster.fleet.require(
                kept == null
                        || !(lacks(raft, kept.index(), kept.term()) || snapshotLacks(raft, kept)),
                "FK5",
                () ->
                        "%s of %s has discarded the committed entry %s"
                                .formatted(host.id, cluster, kept));
        long index = status.commitIndex();
        if (index >= status.firstLogIndex() && index <= status.lastLogIndex()) {
            if (kept == null || kept.index() < index) {
                known.put(host.number, new LogPosition(index, raft.term(index)));
            }
            for (long at = index; at >= status.firstLogIndex() && !terms.containsKey(at); at--) {
                terms.put(at, raft.term(at));
            }
            if (lacks(raft, index, Objects.requireNonNull(terms.get(index)))) {
                onLoss(host, index);
            }
        }
        if (status.role() == Standing.LEADER) {
            checkLeader(host, raft, status.currentTerm());
        }
    }

    private void checkLeader(SimHost<?> host, Raft raft, long term) {
        Member<?> member = Objects.requireNonNull(host.member());
        Map.Entry<Long, Long> last = terms.lastEntry();
        if (!leadersByTerm.containsKey(term)) {
            long before = raft.status().lastLogIndex();
            while (raft.term(before) == term) {
                before--;
            }
            predecessors.put(term, new LogPosition(before, raft.term(before)));
        }
        if (!leadersByTerm.computeIfAbsent(term, _ -> member).equals(member)) {
            predecessors.remove(term);
            onLoss(host, raft.status().lastLogIndex());
        } else if (last != null
                && term >= last.getValue()
                && lacks(raft, last.getKey(), last.getValue())) {
            onLoss(host, last.getKey());
        }
    }

    /** Follows the leaders back from the start of the log to an entry before it. */
    private boolean snapshotLacks(Raft raft, LogPosition entry) {
        long base = raft.status().firstLogIndex() - 1;
        long term = raft.term(base);
        LogPosition before = predecessors.get(term);
        while (before != null && entry.index() <= before.index()) {
            term = before.term();
            before = predecessors.get(term);
        }
        return entry.index() < base && before != null && term != entry.term();
    }

    /** A compacted entry counts as present, because its term is unknown. */
    private static boolean lacks(Raft raft, long index, long term) {
        Status status = raft.status();
        return index > status.lastLogIndex()
                || (index >= status.firstLogIndex() - 1 && raft.term(index) != term);
    }

    private void onLoss(SimHost<?> host, long index) {
        cluster.fleet.require(
                mayLoseEntries,
                "I4",
                () ->
                        "%s of %s departs from the committed log by entry %d"
                                .formatted(host.id, cluster, index));
        if (!hasLostEntries) {
            hasLostEntries = true;
            cluster.fleet.count("committed entries lost");
            cluster.world.trace("! committed entries are lost");
        }
    }

    @Override
    public boolean acceptStop(SimHost<?> host, String reason) {
        return hasLostEntries
                || (mayLoseEntries
                        && (reason.contains("knows it with another data directory")
                                || reason.contains("has lost its data")));
    }
}
