package io.jangada.server.member;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.node.NodeMetrics;
import io.jangada.node.Stats;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.RefusalAdvice;
import io.jangada.raft.Status;
import io.jangada.server.etcd.state.SnapshotLoadProgress;

/** Builds the log line that says why a member is not ready to serve clients yet. */
final class NotReadyMessage {
    private static final String NOT_YET = "not ready to serve client requests yet: ";

    private NotReadyMessage() {}

    static String of(Status status, Stats stats, BootGuard guard, SnapshotLoadProgress load) {
        if (guard.isRefused()) {
            return NOT_YET
                    + "this member's data directory is refused as an older or a second copy; "
                    + RefusalAdvice.readmit(status.self().toString());
        }
        if (status.leader() == null && !guard.refusedPeers().isEmpty()) {
            return NOT_YET
                    + "no leader is known, and the data directories of the members "
                    + guard.refusedPeers()
                    + " are refused; "
                    + RefusalAdvice.MAJORITY;
        }
        return of(status, stats, load);
    }

    static String of(Status status, Stats stats, SnapshotLoadProgress load) {
        String loading = load.describe();
        return NOT_YET + (loading == null ? reason(status, stats) : loading);
    }

    /** For a member that has caught up, and does not trust its store. */
    static String of(StoreTrust trust) {
        return NOT_YET
                + (trust == StoreTrust.UNCHECKED
                        ? "the members are comparing their stores"
                        : "the CORRUPT alarm is raised until a majority of the voters has the same"
                                + " store as this member");
    }

    /** Returns what to append to the line while the member repairs its storage; else nothing. */
    static String describeRepairs(NodeMetrics metrics) {
        if (metrics.awaitsRepairSnapshot()) {
            return "; this member needs another member's snapshot to repair its store";
        }
        int damaged = metrics.damagedEntries();
        return damaged == 0 ? "" : "; " + damaged + " damaged log entries are not repaired yet";
    }

    private static String reason(Status status, Stats stats) {
        if (stats.snapshotExpected() > 0) {
            long receivedMib = stats.snapshotReceived() >> 20;
            return "received "
                    + receivedMib
                    + " of "
                    + (stats.snapshotExpected() >> 20)
                    + " MiB of a snapshot";
        }
        if (status.lastApplied() < status.commitIndex()) {
            return "applied "
                    + status.lastApplied()
                    + " of "
                    + status.commitIndex()
                    + " committed entries";
        }
        return status.leader() == null
                ? "no leader is known; check that a majority of the members is running"
                : "waiting for a response from the leader";
    }
}
