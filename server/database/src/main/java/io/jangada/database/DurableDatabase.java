package io.jangada.database;

import io.jangada.database.internal.codec.DecodedCommand;
import io.jangada.database.internal.engine.CheckpointImage;
import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.engine.EngineRestorer;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.database.internal.engine.StoreMigrator;
import io.jangada.database.internal.salvage.StoreSalvager;
import io.jangada.kv.Compact;
import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.EngineDirectory;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.Patcher;
import io.jangada.node.SpaceEffect;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A {@link Database} that keeps its store in a storage engine. A database that finds no engine
 * creates one, and its first commit activates that. A member of cluster version 1 whose store was
 * in memory thus fills an engine from its snapshot and its log, and starts over after a crash.
 *
 * <p>The apply thread calls all methods, except where one says otherwise. A failure of the engine
 * is thrown as an {@link EngineException}, at the latest by the next {@link #maintain}, whichever
 * thread has met it. Corruption fails only the calls that read it: the database then copies what is
 * intact into a new engine, or else reports {@link #damage}.
 */
public final class DurableDatabase extends Database
        implements DurableStateMachine<Result>, AutoCloseable {

    private static final System.Logger LOG = System.getLogger(DurableDatabase.class.getName());
    private static final String CORRUPT = "the store is corrupt: ";

    /** How much of a store one step of its salvage or its migration copies. */
    private static final int STEP_BYTES = 256 << 10;

    private final EngineDirectory directory;
    private final long cacheBytes;
    private final StoreMigrator migrator;
    private final StoreSalvager salvager;
    private final SortedMap<String, Bytes> records = new TreeMap<>();

    /** Closing an engine waits for the disk, which the thread of its last reader may not. */
    private final Queue<StorageEngine> unusedEngines = new ConcurrentLinkedQueue<>();

    /** Null until the store has been opened or needed, and is empty. Any thread may read it. */
    private volatile @Nullable DatabaseEngine current;

    /** Whether {@link #current} waits for the commit that activates it. */
    private boolean awaitsActivation;

    private @Nullable EngineRestorer restorer;
    private @Nullable EngineRestorer copyRestorer;
    private Position committed = Position.NONE;
    private long discardedResultsUpTo;

    /**
     * Whether {@link #maintain} has left nothing to do, and no commit has added any. Any thread may
     * read it.
     */
    private volatile boolean maintained;

    /**
     * Creates a database that {@link #close} closes together with {@code directory}.
     *
     * @param cacheBytes the heap that the store may use for its caches
     */
    public DurableDatabase(EngineDirectory directory, long cacheBytes) {
        this(directory, cacheBytes, () -> Long.MAX_VALUE);
    }

    /**
     * Creates a database that copies a damaged store only while the disk has room for it.
     *
     * @param usableBytes supplies the free space on the directory's disk
     */
    public DurableDatabase(EngineDirectory directory, long cacheBytes, LongSupplier usableBytes) {
        this(directory, cacheBytes, usableBytes, STEP_BYTES);
    }

    /**
     * Creates a database that copies in steps of another size, as a simulation's small store needs.
     */
    public DurableDatabase(
            EngineDirectory directory, long cacheBytes, LongSupplier usableBytes, int stepBytes) {
        if (stepBytes <= 0) {
            throw new IllegalArgumentException("stepBytes must be positive, was " + stepBytes);
        }
        this.directory = directory;
        this.cacheBytes = cacheBytes;
        this.migrator = new StoreMigrator(stepBytes);
        this.salvager =
                new StoreSalvager(this::store, directory, cacheBytes, usableBytes, stepBytes);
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
            replace(opened.store(), auth);
            current = opened;
            committed = opened.position();
            return committed;
        } catch (RuntimeException failure) {
            engine.close();
            throw failure;
        }
    }

    /** The position of the last {@link #commit}, or else the one that {@link #open} returned. */
    public Position position() {
        return committed;
    }

    @Override
    public Result apply(Bytes command, Supplier<ResultBudget> budgets) {
        DatabaseEngine engine = requireEngine();
        Fork fork = Commands.asFork(command);
        if (fork != null && RenumberedImage.isNeeded(store(), fork)) {
            return renumber(fork);
        }
        try {
            return super.apply(command, budgets);
        } catch (EngineException failure) {
            DatabaseEngine copy = failure.isCorruption() ? salvager.salvageNow() : null;
            if (copy == null) {
                throw failure;
            }
            switchToSalvaged(engine, copy);
            return super.apply(command, budgets);
        }
    }

    @Override
    void onAuthorized(DecodedCommand command) {
        salvager.enqueue(command);
    }

    /** Copies the store into a new engine, which is rare enough not to need steps. */
    private Result renumber(Fork fork) {
        LOG.log(
                Level.WARNING,
                "the lost members may have replaced this member's last %d entries, so their changes get new revisions; copying the store"
                        .formatted(fork.unconfirmed()));
        List<History> histories = store().histories().all();
        if (histories.size() == Histories.COUNT_MAX) {
            Result _ =
                    store().apply(
                                    new Compact(histories.getFirst().firstRevision()),
                                    Long.MAX_VALUE);
        }
        salvager.cancel();
        Loader copy = startCopy();
        try (Image renumbered = new RenumberedImage(snapshot(), fork)) {
            for (Bytes piece = renumbered.next(); piece != null; piece = renumbered.next()) {
                copy.take(piece);
            }
        }
        copy.end();
        return new Result.Done(store().revision());
    }

    private void switchToSalvaged(DatabaseEngine damaged, DatabaseEngine copy) {
        String found = describeCorruption(damaged);
        switchToCopy(copy, auth(), store().sortsEventsByKey());
        LOG.log(
                Level.WARNING,
                found
                        + "; derived the store again from its intact records, and lost no data."
                        + " Check this member's disk");
    }

    private void switchToCopy(DatabaseEngine copy, AuthStore auth, boolean sortEventsByKey) {
        DatabaseEngine replaced = requireEngine();
        replaced.copyResultsTo(copy);
        replaced.mirror().copyStateTo(copy.mirror());
        switchTo(copy, auth, sortEventsByKey);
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

    /** Returns the engine, and first creates it if there is none. */
    private DatabaseEngine requireEngine() {
        DatabaseEngine engine = current;
        return engine == null ? createEngine() : engine;
    }

    private DatabaseEngine createEngine() {
        StorageEngine created = directory.create();
        DatabaseEngine engine = new DatabaseEngine(created, Store.open(created, cacheBytes));
        switchTo(engine, auth(), store().sortsEventsByKey());
        return engine;
    }

    /** Makes {@code next} the store that readers see. The next commit activates its engine. */
    private void switchTo(DatabaseEngine next, AuthStore auth, boolean sortEventsByKey) {
        if (sortEventsByKey) {
            next.store().sortEventsByKey();
        }
        records.forEach(next::writeOwnerRecord);
        DatabaseEngine previous = current;
        replace(next.store(), auth);
        current = next;
        awaitsActivation = true;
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
        DatabaseEngine engine = requireEngine();
        engine.commit(position, auth().state());
        if (awaitsActivation) {
            directory.activate(engine.engineWithAllCommits());
            engine.markDurable();
            awaitsActivation = false;
            maintained = false;
        } else if (maintained && engine.store().hasGarbage()) {
            maintained = false;
        }
    }

    /** Does nothing, because {@link #commit} has stored the batch. */
    @Override
    public void applied(long index) {}

    /**
     * Does a step of garbage collection, of a salvage, of a migration, or of deleting old session
     * results.
     *
     * @throws EngineException if any thread has met a failure other than corruption in the engine
     */
    @Override
    public boolean maintain() {
        boolean more = maintainStore();
        DatabaseEngine engine = requireEngine();
        maintained =
                !more
                        && !engine.engine().isDiskFull()
                        && !engine.isFlushing()
                        && !engine.store().hasGarbage()
                        && !engine.store().isMigrating();
        return more;
    }

    /** Any thread may call this. */
    @Override
    public boolean needsMaintenance() {
        return !maintained || !unusedEngines.isEmpty() || store().failure() != null;
    }

    private boolean maintainStore() {
        closeUnusedEngines();
        // A new member creates its engine here, while it waits for the first election.
        DatabaseEngine engine = requireEngine();
        engine.requireWorking();
        engine.pollFlushes();
        DatabaseEngine copy =
                engine.corruption() != null && canSalvage(engine) ? salvager.maintain() : null;
        if (copy != null) {
            switchToSalvaged(engine, copy);
            commit(committed);
            return true;
        }
        // A write that does not fit would wait, and linearizable reads with it.
        if (engine.engine().isDiskFull()) {
            return engine.store().hasGarbage() && engine.engine().tryMakeRoom() && super.maintain();
        }
        boolean more =
                super.maintain()
                        || salvager.hasWork()
                        || migrator.step(engine.store(), engine.engine().isSpaceLow());
        try {
            return engine.deleteResults(discardedResultsUpTo) || more;
        } catch (EngineException failure) {
            failure.throwUnlessCorruption();
            return more;
        }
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

    /** Whether an engine holds a committed state. Any thread may call this. */
    public boolean hasStoredState() {
        return lastDurableIndex() > 0;
    }

    /** The last value of {@link #durableIndex}, for monitoring. Any thread may call this. */
    public long lastDurableIndex() {
        DatabaseEngine engine = current;
        return engine == null ? 0 : engine.durableIndex();
    }

    /** Any thread may call this. */
    @Override
    public boolean isDiskFull() {
        DatabaseEngine engine = current;
        return engine != null && engine.engine().isDiskFull();
    }

    /** Any thread may call this. */
    @Override
    public SpaceEffect spaceEffect(Bytes command) {
        DatabaseEngine engine = current;
        // The command would be committed, and linearizable reads would wait for it.
        return engine == null || engine.engine().isWaitingForSpace()
                ? SpaceEffect.GROWS
                : super.spaceEffect(command);
    }

    @Override
    public void saveResult(long index, Bytes result) {
        requireEngine().saveResult(index, result);
    }

    @Override
    public @Nullable Bytes savedResult(long index) {
        DatabaseEngine engine = current;
        return engine == null ? null : engine.savedResult(index);
    }

    @Override
    public void discardResults(long index) {
        discardedResultsUpTo = index;
        maintained = false;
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

    /**
     * A follower gets the engine's files, which it need not rebuild. Cluster version 1 has only the
     * logical format.
     */
    @Override
    public Image snapshotForFollower() {
        return store().sortsEventsByKey()
                ? snapshot()
                : new CheckpointImage(requireEngine().engineWithAllCommits().checkpoint());
    }

    /** Restores a snapshot with the order of events that it holds. */
    @Override
    public Loader restorer() {
        return restorer(Database.WRITE_ORDER_CLUSTER_VERSION);
    }

    /**
     * Returns a restorer for a snapshot of either kind. It builds a new engine, which the next
     * {@link #commit} activates. A salvage or a restore in progress is abandoned.
     */
    @Override
    public Loader restorer(int clusterVersion) {
        salvager.cancel();
        abortCopy();
        abortImport();
        restorer =
                new EngineRestorer(
                        directory,
                        cacheBytes,
                        (engine, auth) -> {
                            restorer = null;
                            switchTo(
                                    engine,
                                    auth,
                                    clusterVersion < Database.WRITE_ORDER_CLUSTER_VERSION);
                        });
        return restorer;
    }

    /** The commit that activates a new engine also makes it durable. */
    @Override
    public boolean canImport(int clusterVersion) {
        return true;
    }

    @Override
    public void abortImport() {
        if (restorer != null) {
            restorer.close();
            restorer = null;
        }
    }

    /**
     * What the database keeps to mirror another store; null if it has no engine yet. Any thread.
     */
    public @Nullable MirrorRecords mirror() {
        DatabaseEngine engine = current;
        return engine == null ? null : engine.mirror();
    }

    public MirrorRecords requireMirror() {
        return requireEngine().mirror();
    }

    /**
     * Starts to restore a snapshot beside the store, which goes on serving. At its end the restorer
     * replaces the store and the users, and keeps the mirror's state without its pieces.
     */
    public Loader startCopy() {
        abortCopy();
        copyRestorer =
                new EngineRestorer(
                        directory,
                        cacheBytes,
                        (engine, auth) -> {
                            copyRestorer = null;
                            switchToCopy(engine, auth, false);
                        });
        return copyRestorer;
    }

    /** Whether the restorer of {@link #startCopy} is still open. A Raft snapshot aborts it. */
    public boolean isCopying() {
        return copyRestorer != null;
    }

    public void abortCopy() {
        if (copyRestorer != null) {
            copyRestorer.close();
            copyRestorer = null;
        }
    }

    public void replaceAuth(AuthStore.State state) {
        replace(store(), new AuthStore(state));
    }

    /**
     * Closes the directory without flushing, which deletes an unfinished restore. Any thread may
     * call this; calls in progress then fail. Idempotent.
     */
    @Override
    public void close() {
        directory.close();
    }
}
