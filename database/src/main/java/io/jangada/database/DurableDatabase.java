package io.jangada.database;

import io.jangada.database.internal.engine.CheckpointImage;
import io.jangada.database.internal.engine.CopyContext;
import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.engine.DatabaseMirror;
import io.jangada.database.internal.engine.EngineRestorer;
import io.jangada.database.internal.engine.FirstEngine;
import io.jangada.database.internal.engine.PendingResults;
import io.jangada.database.internal.legacy.StoreConverter;
import io.jangada.database.internal.salvage.StoreSalvager;
import io.jangada.kv.Result;
import io.jangada.kv.ResultBudget;
import io.jangada.kv.Store;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.EngineDirectory;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.node.ClusterVersion;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.Patcher;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * A {@link Database} that keeps its store in a storage engine. At cluster version 1 the store is on
 * the heap and no engine is active. When the version rises, the store is converted in small steps
 * while commands continue. A new member avoids that with {@link #startOnDisk}.
 *
 * <p>The apply thread calls all methods, except where one says otherwise. A failure of the engine
 * is thrown as an {@link EngineException}, at the latest by the next {@link #maintain}, whichever
 * thread has met it. Corruption fails only the calls that read it: the database then copies what is
 * intact into a new engine, or else reports {@link #damage}.
 */
public final class DurableDatabase implements DurableStateMachine<Result>, AutoCloseable {

    /** From this cluster version on, the store is kept in the engine. */
    public static final int ENGINE_CLUSTER_VERSION = 2;

    private static final System.Logger LOG = System.getLogger(DurableDatabase.class.getName());
    private static final String CORRUPT = "the store is corrupt: ";

    static {
        DatabaseMirror.install(database -> database.mirror);
    }

    private final Database database = new Database();
    private final ResultBudget noResult = ResultBudget.none();
    private final EngineDirectory directory;
    private final long cacheBytes;
    private final ConversionListener listener;
    private final FirstEngine firstEngine;
    private final StoreConverter converter;
    private final StoreSalvager salvager;
    private final EngineMirror mirror;
    private final PendingResults pendingResults = new PendingResults();
    private final SortedMap<String, Bytes> records = new TreeMap<>();

    /** Closing an engine waits for the disk, which the thread of its last reader may not. */
    private final Queue<StorageEngine> unusedEngines = new ConcurrentLinkedQueue<>();

    /** The engine of the current store; null while that is on the heap. Any thread may read it. */
    private volatile @Nullable DatabaseEngine current;

    /** Why {@link #current} waits for the commit that activates it; null if it does not. */
    private @Nullable Origin unactivated;

    private @Nullable EngineRestorer restorer;
    private Position committed = Position.NONE;
    private long discardedResultsUpTo;

    /** Whether the database has been given a command or a snapshot. */
    private boolean used;

    /** Whether the last {@link #maintain} left nothing to do. Any thread may read it. */
    private volatile boolean maintained;

    private enum Origin {
        NEW_STORE,
        CONVERSION,
        RESTORE,
        SALVAGE
    }

    /**
     * Creates a database that {@link #close} closes together with {@code directory}.
     *
     * @param cacheBytes the heap that the store may use for its caches once it is on disk
     */
    public DurableDatabase(EngineDirectory directory, long cacheBytes) {
        this(directory, cacheBytes, () -> Long.MAX_VALUE, new ConversionListener() {});
    }

    /**
     * Creates a database that converts its store only while the disk has room for it.
     *
     * @param usableBytes supplies the free space on the directory's disk
     */
    public DurableDatabase(
            EngineDirectory directory,
            long cacheBytes,
            LongSupplier usableBytes,
            ConversionListener listener) {
        this(directory, cacheBytes, usableBytes, listener, StoreConverter.STEP_BYTES);
    }

    /**
     * Creates a database with conversion steps of another size, as a simulation with a small store
     * needs.
     *
     * @param stepBytes how much of the store one step copies; 256 KiB by default
     */
    public DurableDatabase(
            EngineDirectory directory,
            long cacheBytes,
            LongSupplier usableBytes,
            ConversionListener listener,
            int stepBytes) {
        if (stepBytes <= 0) {
            throw new IllegalArgumentException("stepBytes must be positive, was " + stepBytes);
        }
        this.directory = directory;
        this.cacheBytes = cacheBytes;
        this.listener = listener;
        CopyContext copies =
                new CopyContext(
                        database,
                        database::forwardCommandsTo,
                        directory,
                        cacheBytes,
                        usableBytes,
                        stepBytes);
        this.firstEngine = new FirstEngine(copies);
        this.salvager = new StoreSalvager(copies);
        this.mirror = new EngineMirror(this, copies);
        this.converter = new StoreConverter(copies, listener);
    }

    /**
     * Opens the directory's active engine, if it has one. If this throws, the database is in its
     * initial state, and may still be used once the engine has been {@linkplain
     * EngineDirectory#setAside set aside}.
     */
    @Override
    public Position open() {
        StorageEngine engine = directory.open();
        if (engine == null) {
            return Position.NONE;
        }
        try {
            DatabaseEngine opened = DatabaseEngine.open(engine, cacheBytes);
            AuthStore auth = new AuthStore(opened.readAuth());
            records.putAll(opened.readOwnerRecords());
            opened.markDurable();
            database.replace(opened.store(), auth, true);
            current = opened;
            committed = opened.position();
            return committed;
        } catch (RuntimeException failure) {
            engine.close();
            throw failure;
        }
    }

    /**
     * Lets the store begin in an engine, without a conversion, if cluster version 2 precedes the
     * first command and the first snapshot, as it does in a cluster that is founded at that
     * version. The first {@link #maintain} creates the engine, and the commit of that version
     * activates it. Otherwise the engine is deleted, and the store begins on the heap.
     *
     * <p>Call this on the starting thread, if {@link #open} has found nothing and the member allows
     * version 2.
     *
     * @throws IllegalStateException if the database has an engine, or has been given a command or a
     *     snapshot
     */
    public void startOnDisk() {
        if (used || current != null) {
            throw new IllegalStateException("only a new, empty database can start on disk");
        }
        firstEngine.expect();
    }

    /** Called before a command or a snapshot changes the store. */
    private void markUsed() {
        if (!used) {
            used = true;
            firstEngine.discard();
        }
    }

    /** The position of the last {@link #commit}, or else the one that {@link #open} returned. */
    public Position position() {
        return committed;
    }

    /** See {@link Database#apply(long, Bytes)}. */
    @Override
    public Result apply(long index, Bytes command) {
        return apply(index, command, ResultBudget.unlimited());
    }

    @Override
    public void applyWithoutResult(long index, Bytes command) {
        Result unused = apply(index, command, noResult);
    }

    /** See {@link Database#apply(long, Bytes, ResultBudget)}. */
    public Result apply(long index, Bytes command, ResultBudget budget) {
        markUsed();
        Result result;
        try {
            result = database.apply(index, command, budget);
        } catch (EngineException failure) {
            DatabaseEngine damaged = current;
            DatabaseEngine copy =
                    damaged != null && failure.isCorruption() ? salvager.salvageNow() : null;
            if (damaged == null || copy == null) {
                throw failure;
            }
            switchToCopy(damaged, copy);
            result = database.apply(index, command, budget);
        }
        converter.keepPace();
        salvager.limitQueue();
        return result;
    }

    private void switchToCopy(DatabaseEngine damaged, DatabaseEngine copy) {
        String found = describeCorruption(damaged);
        damaged.copyResultsTo(copy);
        damaged.mirror().copyStateTo(copy.mirror());
        switchTo(copy, database.auth(), Origin.SALVAGE);
        LOG.log(
                Level.WARNING,
                found
                        + "; derived the store again from its intact records, and lost no data."
                        + " Check this member's disk");
    }

    void switchToMirroredCopy(DatabaseEngine copy, AuthStore auth) {
        DatabaseEngine replaced = Objects.requireNonNull(current);
        replaced.copyResultsTo(copy);
        replaced.mirror().copyStateTo(copy.mirror());
        switchTo(copy, auth, Origin.RESTORE);
    }

    /** Null while the store is on the heap. Any thread may call this. */
    @Nullable DatabaseEngine engine() {
        return current;
    }

    /** A mirror is written past the commands that a copy would receive, so a peer replaces it. */
    private static boolean canSalvage(DatabaseEngine engine) {
        return !engine.mirror().isActive();
    }

    private static @Nullable String describeCorruption(DatabaseEngine engine) {
        EngineException corruption = engine.corruption();
        if (corruption == null) {
            return null;
        }
        String message = String.valueOf(corruption.getMessage());
        return message.startsWith(CORRUPT) ? message : CORRUPT + message;
    }

    /** Describes a corruption once the database has failed to repair it from its own records. */
    @Override
    public @Nullable String damage() {
        DatabaseEngine engine = current;
        return engine != null && (salvager.hasFailed() || !canSalvage(engine))
                ? describeCorruption(engine)
                : null;
    }

    /** Exchanges single values with the databases of other members. */
    @Override
    public Patcher patcher() {
        return salvager;
    }

    @Override
    public boolean isCausedByDamage(Throwable thrown) {
        return current != null
                && thrown instanceof EngineException failure
                && failure.isCorruption();
    }

    @Override
    public DatabaseResultCodec resultCodec() {
        return database.resultCodec();
    }

    /** Moves the store to an engine at version 2. A small one is there when this returns. */
    @Override
    public void clusterVersionRaised(int version) {
        database.clusterVersionRaised(version);
        if (version < ENGINE_CLUSTER_VERSION || current != null) {
            return;
        }
        DatabaseEngine first = firstEngine.take();
        if (first != null) {
            switchTo(first, database.auth(), Origin.NEW_STORE);
            return;
        }
        DatabaseEngine converted = converter.begin();
        if (converted != null) {
            switchTo(converted, database.auth(), Origin.CONVERSION);
        }
    }

    /** Makes {@code next} the store that readers see. The next commit activates its engine. */
    private void switchTo(DatabaseEngine next, AuthStore auth, Origin origin) {
        pendingResults.moveTo(next);
        records.forEach(next::writeOwnerRecord);
        DatabaseEngine previous = current;
        database.replace(next.store(), auth, true);
        current = next;
        unactivated = origin;
        if (previous != null) {
            previous.retire(unusedEngines::add);
            closeUnusedEngines();
        }
    }

    private void closeUnusedEngines() {
        while (!unusedEngines.isEmpty()) {
            unusedEngines.remove().close();
        }
    }

    @Override
    public void commit(Position position) {
        committed = position;
        DatabaseEngine engine = current;
        if (engine == null) {
            return;
        }
        engine.commit(position, database.auth().state());
        if (unactivated != null) {
            directory.activate(engine.engineWithAllCommits());
            engine.markDurable();
            if (unactivated == Origin.CONVERSION) {
                listener.finished(position.index(), engine.store().bytes());
            }
            unactivated = null;
        }
    }

    /**
     * Does a step of the conversion, of garbage collection, or of deleting old session results. The
     * step that ends the conversion makes {@link #isDurable} true, and a {@link #commit} must
     * follow.
     *
     * @throws EngineException if any thread has met a failure other than corruption in the engine
     */
    @Override
    public boolean maintain() {
        boolean more = maintainStore();
        DatabaseEngine engine = current;
        maintained =
                !more
                        && engine != null
                        && !engine.engine().isDiskFull()
                        && !engine.isFlushing()
                        && !engine.store().hasGarbage();
        return more;
    }

    /** Always true while the store is on the heap. Any thread may call this. */
    @Override
    public boolean needsMaintenance() {
        return !maintained || !unusedEngines.isEmpty() || store().failure() != null;
    }

    private boolean maintainStore() {
        closeUnusedEngines();
        DatabaseEngine engine = current;
        if (engine == null) {
            return maintainOnHeap();
        }
        engine.requireWorking();
        engine.pollFlushes();
        DatabaseEngine copy =
                engine.corruption() != null && canSalvage(engine) ? salvager.maintain() : null;
        if (copy != null) {
            switchToCopy(engine, copy);
            commit(committed);
            return true;
        }
        // On a full disk a write would wait, and linearizable reads with it.
        if (engine.engine().isDiskFull()) {
            return false;
        }
        boolean more = database.maintain() || salvager.hasWork();
        try {
            return engine.deleteResults(discardedResultsUpTo) || more;
        } catch (EngineException failure) {
            if (!failure.isCorruption()) {
                throw failure;
            }
            return more;
        }
    }

    private boolean maintainOnHeap() {
        firstEngine.prepare();
        DatabaseEngine converted = converter.maintain();
        if (converted == null) {
            return database.maintain() || converter.hasWork();
        }
        switchTo(converted, database.auth(), Origin.CONVERSION);
        return true;
    }

    @Override
    public void flush() {
        DatabaseEngine engine = current;
        if (engine != null) {
            engine.flush();
        }
    }

    @Override
    public long durableIndex() {
        DatabaseEngine engine = current;
        if (engine == null) {
            return 0;
        }
        engine.pollFlushes();
        return engine.durableIndex();
    }

    /** The last value of {@link #durableIndex}, for monitoring. Any thread may call this. */
    public long lastDurableIndex() {
        DatabaseEngine engine = current;
        return engine == null ? 0 : engine.durableIndex();
    }

    /** Whether the store is in the engine. Any thread may call this. */
    @Override
    public boolean isDurable() {
        return current != null;
    }

    /** Any thread may call this. */
    @Override
    public boolean isDiskFull() {
        DatabaseEngine engine = current;
        return engine != null && engine.engine().isDiskFull();
    }

    @Override
    public void saveResult(long index, Bytes result) {
        DatabaseEngine engine = current;
        if (engine == null) {
            pendingResults.add(index, result);
        } else {
            engine.saveResult(index, result);
        }
    }

    @Override
    public @Nullable Bytes savedResult(long index) {
        DatabaseEngine engine = current;
        return engine == null ? null : engine.savedResult(index);
    }

    @Override
    public void discardResults(long index) {
        discardedResultsUpTo = index;
    }

    /**
     * Stores a small record of the caller's own with the next commit, for state that a restart
     * would otherwise rebuild from the log. Records belong to this member: a restore keeps them,
     * and never brings those of another member. All of them also stay in memory.
     *
     * @param value null to delete the record
     */
    public void setRecord(String name, @Nullable Bytes value) {
        Bytes previous = value == null ? records.remove(name) : records.put(name, value);
        DatabaseEngine engine = current;
        if (engine != null && !Objects.equals(previous, value)) {
            engine.writeOwnerRecord(name, value);
        }
    }

    /** A read-only view of the records that {@link #setRecord} has set or {@link #open} found. */
    public SortedMap<String, Bytes> records() {
        return Collections.unmodifiableSortedMap(records);
    }

    /** Takes a snapshot that does not depend on the engine, as a backup or a hash needs. */
    @Override
    public StoreImage snapshot() {
        return database.snapshot();
    }

    /** Once the store is on disk, a follower gets the engine's files, which it need not rebuild. */
    @Override
    public Image snapshotForFollower() {
        DatabaseEngine engine = current;
        return engine == null
                ? snapshot()
                : new CheckpointImage(engine.engineWithAllCommits().checkpoint());
    }

    @Override
    public long snapshotBytes() {
        return database.snapshotBytes();
    }

    /** Restores a snapshot to where the store is now. */
    @Override
    public Loader restorer() {
        return restorer(isDurable() ? ENGINE_CLUSTER_VERSION : ClusterVersion.INITIAL);
    }

    /**
     * Returns a restorer for a snapshot of either kind. From cluster version 2 on it builds a new
     * engine, which the next {@link #commit} activates. A conversion or a restore in progress is
     * abandoned.
     */
    @Override
    public Loader restorer(int clusterVersion) {
        markUsed();
        converter.cancel();
        salvager.cancel();
        mirror.abortCopy();
        abortImport();
        if (clusterVersion < ENGINE_CLUSTER_VERSION && current == null) {
            return database.restorer();
        }
        restorer =
                new EngineRestorer(
                        directory,
                        cacheBytes,
                        (engine, auth) -> {
                            restorer = null;
                            switchTo(engine, auth, Origin.RESTORE);
                        });
        return restorer;
    }

    /** The commit that activates a new engine also makes it durable. */
    @Override
    public boolean canImport(int clusterVersion) {
        return clusterVersion >= ENGINE_CLUSTER_VERSION;
    }

    @Override
    public void abortImport() {
        if (restorer != null) {
            restorer.close();
            restorer = null;
        }
    }

    /** See {@link Database#store}. Any thread may call this. A conversion also replaces it. */
    public Store store() {
        return database.store();
    }

    /** See {@link Database#auth}. Any thread may call this. */
    public AuthStore auth() {
        return database.auth();
    }

    long queuedConversionBytes() {
        return converter.queuedBytes();
    }

    /**
     * Closes the directory without flushing, which deletes an unfinished conversion or restore. Any
     * thread may call this; calls in progress then fail. Idempotent.
     */
    @Override
    public void close() {
        directory.close();
    }
}
