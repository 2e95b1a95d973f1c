package io.jangada.simtools.backup;

import io.jangada.backup.archive.timeline.Discontinuity;
import io.jangada.database.Database;
import io.jangada.raft.Bytes;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** One history, in the place of Raft: the committed commands, and a database that applies them. */
final class CommittedLog extends RecordedHistory {
    final long clusterId;
    final Database database = new Database();

    /** By index. An entry of the node's own has an empty command. */
    final List<Bytes> commands = new ArrayList<>();

    CommittedLog(long clusterId) {
        this.clusterId = clusterId;
        database.clusterVersionRaised(Database.WRITE_ORDER_CLUSTER_VERSION);
        append(Bytes.EMPTY, Instant.EPOCH);
    }

    /** Returns another history, which shares the entries up to {@code index}. */
    CommittedLog fork(long newClusterId, long index) {
        CommittedLog fork = new CommittedLog(newClusterId);
        commands.subList(1, (int) index + 1).forEach(fork::apply);
        fork.entries.putAll(entries.headMap(index, true));
        return fork;
    }

    void append(Bytes command, Instant time) {
        apply(command);
        record(lastIndex() + 1, database.snapshot(), time);
    }

    /** Replaces the store, as the copy of a standby does. */
    void install(StoreBytes copy, Discontinuity kind, Instant time) {
        copy.restoreInto(database);
        commands.add(kind.encode());
        record(lastIndex() + 1, database.snapshot(), time);
    }

    private void apply(Bytes command) {
        if (!command.isEmpty()) {
            database.applyWithoutResult(commands.size(), command);
        }
        commands.add(command);
    }
}
