package io.jangada.server.etcd.maintenance;

import io.jangada.backup.BackupFormat;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.StoreEventLog;

import java.lang.System.Logger.Level;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Logs one line for each backup that a client requested.
 *
 * @param member this member's name and id
 * @param term this member's current term
 */
record BackupLog(Supplier<String> member, LongSupplier term) {
    private static final System.Logger LOG = System.getLogger(BackupLog.class.getName());

    static BackupLog of(Replica replica) {
        return new BackupLog(
                () -> {
                    MemberView.MemberInfo self = replica.memberView().entry(replica.self());
                    return StoreEventLog.label(self == null ? "" : self.name(), replica.self());
                },
                () -> replica.status().currentTerm());
    }

    /** Identifies one backup. */
    record Summary(BackupFormat format, long index, long revision) {}

    void sent(Summary backup, long bytes) {
        String event = "sent a backup of revision " + backup.revision + " at index " + backup.index;
        LOG.log(Level.INFO, line(event) + ": " + bytes + " bytes in format " + backup.format);
    }

    void warn(String event, String reason) {
        LOG.log(Level.WARNING, line(event) + ": " + reason);
    }

    void aborted(String reason) {
        warn("aborted a backup", reason);
    }

    private String line(String event) {
        return member.get() + " " + event + " in term " + term.getAsLong();
    }
}
