package io.jangada.standby.backup;

import io.jangada.backup.archive.restore.Replay;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.internal.command.RevisionImporter;
import io.jangada.kv.store.ResultBudget;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;
import io.jangada.standby.state.StandbyMachine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Repeats what a {@link StandbyRecorder} has recorded, and the commands of the database. */
public final class StandbyReplayer implements Replay.Applier {
    private final DurableDatabase database;
    private final StandbyMachine machine;

    public StandbyReplayer(DurableDatabase database) {
        this.database = database;
        this.machine = new StandbyMachine(database);
    }

    @Override
    public void apply(long index, Bytes command) {
        if (!RecordedCommand.matches(command)) {
            database.applyWithoutResult(index, command);
            return;
        }
        RecordedCommand recorded = RecordedCommand.decode(command);
        MirrorRecords records = database.requireMirror();
        records.setState(recorded.state(), recorded.isActive());
        for (int number = 0; number < recorded.pieces().size(); number++) {
            records.writePiece(recorded.transferId(), number, recorded.pieces().get(number));
        }
        Result _ = machine.apply(index, recorded.command(), ResultBudget.none());
    }

    /**
     * A command is atomic, so this applies all of it, takes the wanted revisions from the result,
     * and writes them to a copy of the earlier store.
     */
    @Override
    public void applyUpTo(long index, Bytes command, long revision) {
        if (!RecordedCommand.matches(command)) {
            return;
        }
        try (StoreImage earlier = database.snapshot()) {
            apply(index, command);
            Collection<List<KeyValue>> revisions = readRevisions(earlier.revision() + 1, revision);
            List<Lease> leases =
                    revisions.stream()
                            .flatMap(List::stream)
                            .map(event -> database.store().lease(event.lease()))
                            .filter(Objects::nonNull)
                            .toList();
            AuthStore.State auth = machine.auth();
            restore(earlier);
            database.replaceAuth(auth);
            RevisionImporter importer = database.store().importer();
            leases.forEach(lease -> importer.setLease(lease.id(), lease.ttl()));
            revisions.forEach(events -> importer.write(events.iterator()));
        }
    }

    private Collection<List<KeyValue>> readRevisions(long first, long last) {
        Map<Long, List<KeyValue>> found = new TreeMap<>();
        var history = database.store().history();
        var cursor = history.changes(first);
        for (var event = cursor.peekVersion();
                event != null && event.modRevision() <= last;
                event = cursor.peekVersion()) {
            found.computeIfAbsent(event.modRevision(), _ -> new ArrayList<>())
                    .add(history.load(event));
            cursor.advance();
        }
        return found.values();
    }

    private void restore(StoreImage image) {
        Loader restorer = database.restorer();
        for (Bytes piece = image.next(); piece != null; piece = image.next()) {
            restorer.take(piece);
        }
        restorer.end();
    }
}
