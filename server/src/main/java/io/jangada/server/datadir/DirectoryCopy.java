package io.jangada.server.datadir;

import io.jangada.database.DurableDatabase;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.kv.engine.EngineException;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.internal.offline.LogReplay;
import io.jangada.node.internal.storage.Inspection;
import io.jangada.node.internal.storage.ReadOnlyDisk;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Bytes;
import io.jangada.rocksdb.RocksDbDirectory;
import io.jangada.server.config.StartupException;
import io.jangada.server.etcd.state.ServerStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a stopped member's data directory with its log counted: all usable entries,
 * committed or not, as {@code --force-new-cluster} would keep them. The store on disk lacks whatever
 * it had not flushed, which after a kill can be everything.
 *
 * <p>The entries are applied to a scratch engine that links the store's table files, so the
 * directory does not change, and the copy needs disk space only for what the store lacks. A damaged
 * log or checkpoint is read as far as it goes. Not thread-safe.
 */
public final class DirectoryCopy implements AutoCloseable {
    private static final long ENGINE_MEMORY_BYTES = 32 << 20;
    private static final long CACHE_BYTES = 8 << 20;

    /** Room for the engine's write buffer and its small files. */
    private static final long SCRATCH_BYTES_MIN = 64 << 20;

    private final ScratchDirectory scratch;
    private final DurableDatabase database;
    private final ServerStateMachine machine;
    private final LogReplay.Outcome replay;
    private final @Nullable String storeCorruption;

    private DirectoryCopy(
            ScratchDirectory scratch,
            DurableDatabase database,
            ServerStateMachine machine,
            LogReplay.Outcome replay,
            @Nullable String storeCorruption) {
        this.scratch = scratch;
        this.database = database;
        this.machine = machine;
        this.replay = replay;
        this.storeCorruption = storeCorruption;
    }

    /**
     * Verifies the store of {@code dataDir} and replays its log. The directory is locked only during
     * this call.
     *
     * @param scratchParent an existing directory, in which the copy keeps a folder until it is closed
     * @throws StartupException if the member is running, or neither store nor log yields a state
     */
    public static DirectoryCopy open(Path dataDir, Path scratchParent) throws StartupException {
        ForeignDataCheck.checkOffline(dataDir);
        ServerDirectory directory = new ServerDirectory(dataDir);
        Path member = dataDir.resolve(DataDirectory.MEMBER);
        if (!Files.isDirectory(member)) {
            throw directory.refusal("it has no subdirectory \"member\"");
        }
        directory.requireNoUnfinishedRestore();
        directory.requireLinkTarget();
        ClusterRecord record = directory.readRecord();
        try (Disk disk = ReadOnlyDisk.open(member, (_, _) -> {})) {
            disk.lock("a copy");
            StoreInspection store = StoreInspection.of(dataDir, _ -> {});
            boolean alone = record != null && record.isOnlyMember();
            Supplier<Position> position = store::position;
            return open(dataDir, disk, Inspection.of(disk, null, alone, position), store, scratchParent);
        } catch (IOException failed) {
            throw directory.unusable(failed);
        } catch (EngineException failed) {
            throw new StartupException("data directory " + dataDir + " cannot be read", failed);
        }
    }

    /** Like {@link #open(Path, Path)}, for a caller that has locked and inspected the directory. */
    public static DirectoryCopy open(
            Path dataDir, Disk member, Inspection storage, StoreInspection store, Path scratchParent)
            throws StartupException {
        Identity identity = storage.identity();
        if (identity != null) {
            store.checkOwner(dataDir, identity);
        }
        ScratchDirectory scratch = createScratch(scratchParent);
        Path engines = scratch.resolve(ServerDirectory.STORE);
        DurableDatabase database =
                new DurableDatabase(RocksDbDirectory.of(engines, ENGINE_MEMORY_BYTES), CACHE_BYTES);
        DirectoryCopy copy = null;
        try {
            if (store.corruption() == null) {
                RocksDbDirectory.linkActiveEngine(ServerDirectory.storeOf(dataDir), engines);
            }
            Position _ = database.open();
            Bytes owner = database.records().get(StoreOwner.RECORD);
            ServerStateMachine machine = ServerStateMachine.offline(database);
            LogReplay.Outcome replay = LogReplay.run(member, storage, machine);
            requireContents(dataDir, store, replay, owner);
            copy = new DirectoryCopy(scratch, database, machine, replay, store.corruption());
            return copy;
        } catch (IOException | EngineException | IllegalArgumentException | IllegalStateException failed) {
            throw new StartupException("the log of " + dataDir + " cannot be replayed", failed);
        } finally {
            if (copy == null) {
                database.close();
                scratch.close();
            }
        }
    }

    private static ScratchDirectory createScratch(Path parent) throws StartupException {
        try {
            if (Files.getFileStore(parent).getUsableSpace() < SCRATCH_BYTES_MIN) {
                throw new IOException("less than " + (SCRATCH_BYTES_MIN >> 20) + " MiB are free");
            }
            return ScratchDirectory.in(parent);
        } catch (IOException failed) {
            throw new StartupException("cannot create temporary files in " + parent, failed);
        }
    }

    private static void requireContents(
            Path dataDir, StoreInspection store, LogReplay.Outcome replay, @Nullable Bytes owner)
            throws StartupException {
        ServerDirectory directory = new ServerDirectory(dataDir);
        if (owner != null && replay.incarnation() != 0 && replay.incarnation() != StoreOwner.incarnation(owner)) {
            throw directory.refusal("its store and its log belong to different members");
        }
        boolean wasEmpty = replay.lastKnown().index() == 0 && replay.incarnation() != 0;
        if (replay.position().index() == 0 && (!wasEmpty || store.corruption() != null)) {
            throw directory.refusal(
                    (store.corruption() == null ? "it has no store" : "its store is corrupt")
                            + ", and its log does not reach back to the first entry or to a snapshot");
        }
    }

    /** The keys, leases, users and histories. Writing to it changes only the copy. */
    public DurableDatabase database() {
        return database;
    }

    /** The last log entry that {@link #database} includes. */
    public Position position() {
        return replay.position();
    }

    /** How many later entries are known to have existed, but are damaged or follow a damaged one. */
    public long entriesLeftOut() {
        return replay.lastKnown().index() - replay.position().index();
    }

    /** What the copy leaves out or had to assume, one sentence each; usually nothing. */
    public List<String> omissions() {
        List<String> lines = new ArrayList<>();
        if (storeCorruption != null) {
            lines.add("the store is corrupt, and was not used");
        }
        if (entriesLeftOut() > 0) {
            lines.add(
                    "entries %d to %d are not applied, because the first of them is unusable"
                            .formatted(position().index() + 1, replay.lastKnown().index()));
        } else if (replay.isLogLost()) {
            lines.add("the log is lost, so entries after index %d, if there were any, are not applied".formatted(position().index()));
        }
        if (replay.hasAssumedSession()) {
            lines.add(
                    "the state of client sessions is lost, so a write that was retried or refused"
                            + " in a session may be applied once too often");
        }
        return lines;
    }

    ServerStateMachine machine() {
        return machine;
    }

    LogReplay.Outcome replay() {
        return replay;
    }

    /** Deletes the scratch files. */
    @Override
    public void close() {
        database.close();
        scratch.close();
    }
}
