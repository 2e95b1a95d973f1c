package io.jangada.database.internal.engine;

import io.jangada.database.internal.codec.AuthCodec;
import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One engine with its store, and the records that the database keeps beside the store: the
 * position, users and roles, session results and the owner's records. {@code database/DESIGN.md}
 * gives their format. Owned by the apply thread.
 */
public final class DatabaseEngine {

    private static final int FORMAT = 1;

    private static final byte[] AUTH_KEY = {'a'};
    private static final byte[] POSITION_KEY = {'p'};
    private static final byte OWNER_PREFIX = 'o';
    private static final byte RESULT_PREFIX = 'r';

    /** Results beyond this size do not wait for the commit, so one batch cannot fill the heap. */
    private static final int RESULT_BATCH_BYTES_MAX = 1 << 20;

    private static final int RESULTS_DELETED_PER_STEP = 1024;

    /** A flush in progress, and the index that is durable when it completes. */
    private record Flush(long index, CompletableFuture<Void> done) {}

    private final StorageEngine engine;
    private final Store store;
    private final WriteBatch records = new WriteBatch();
    private final WriteBatch results = new WriteBatch();
    private final ArrayDeque<Flush> flushes = new ArrayDeque<>();
    private final MirrorRecords mirror;

    /** The users and roles that the engine holds; null until they are read or written. */
    private AuthStore.@Nullable State storedAuth;

    private Position position = Position.NONE;
    private long deletedResultsUpTo;
    private boolean flushPostponed;

    /** Any thread may read it. */
    private volatile long durableIndex;

    /** Takes a store that was just built in {@code engine}, which has no position yet. */
    public DatabaseEngine(StorageEngine engine, Store store) {
        this.engine = engine;
        this.store = store;
        this.mirror = new MirrorRecords(engine, records);
        store.addToEachCommit(POSITION_KEY, this::encodePosition);
    }

    /** Opens an engine that some member has committed to. */
    public static DatabaseEngine open(StorageEngine engine, long cacheBytes) {
        return open(engine, () -> Store.open(engine, cacheBytes));
    }

    /** Calls {@code openStore} once the engine is known to have this release's format. */
    public static DatabaseEngine open(StorageEngine engine, Supplier<Store> openStore) {
        FieldDecoder from = decoder(engine, POSITION_KEY, "position");
        int format = from.oneByte();
        if (format != FORMAT) {
            throw EngineException.failure(
                    "the store has format " + format + ", but this release reads " + FORMAT, null);
        }
        DatabaseEngine opened = new DatabaseEngine(engine, openStore.get());
        opened.position = new Position(from.unsigned(), from.unsigned());
        from.requireEnd();
        opened.mirror.read();
        return opened;
    }

    private static FieldDecoder decoder(StorageEngine engine, byte[] key, String name) {
        byte[] value = engine.get(Table.METADATA, key);
        if (value == null) {
            throw EngineException.corruption("the store has no " + name + " record", null);
        }
        return new FieldDecoder(
                Bytes.owned(value),
                what ->
                        EngineException.corruption(
                                "the store's " + name + " record is malformed: " + what, null));
    }

    public StorageEngine engine() {
        return engine;
    }

    public Store store() {
        return store;
    }

    public MirrorRecords mirror() {
        return mirror;
    }

    /** The position of the last commit. */
    public Position position() {
        return position;
    }

    public AuthStore.State readAuth() {
        FieldDecoder from = decoder(engine, AUTH_KEY, "auth");
        AuthStore.State state =
                from.remaining() == 0 ? AuthStore.State.INITIAL : AuthCodec.readState(from);
        from.requireEnd();
        storedAuth = state;
        return state;
    }

    public SortedMap<String, Bytes> readOwnerRecords() {
        SortedMap<String, Bytes> found = new TreeMap<>();
        engine.scan(
                Table.METADATA,
                new byte[] {OWNER_PREFIX},
                new byte[] {OWNER_PREFIX + 1},
                (key, value) -> {
                    String name = new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
                    found.put(name, Bytes.copyOf(value));
                    return true;
                });
        return found;
    }

    /** Sets a record with the next commit, or deletes it if {@code value} is null. */
    public void writeOwnerRecord(String name, @Nullable Bytes value) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = ByteBuffer.allocate(1 + text.length).put(OWNER_PREFIX).put(text).array();
        if (value == null) {
            records.delete(Table.METADATA, key);
        } else {
            records.put(Table.METADATA, key, value.toArray());
        }
    }

    /** A result that is stored before its commit does no harm: a replay stores the same one. */
    public void saveResult(long index, Bytes result) {
        results.put(Table.METADATA, resultKey(index), result.toArray());
        deletedResultsUpTo = Math.min(deletedResultsUpTo, index - 1);
        if (results.bytes() >= RESULT_BATCH_BYTES_MAX) {
            writeResults();
        }
    }

    private void writeResults() {
        if (!results.isEmpty()) {
            engine.write(results);
            results.clear();
        }
    }

    public @Nullable Bytes savedResult(long index) {
        writeResults();
        byte[] result = engine.get(Table.METADATA, resultKey(index));
        return result == null ? null : Bytes.copyOf(result);
    }

    /** Deletes some of the results up to {@code index}, and returns whether more remain. */
    public boolean deleteResults(long index) {
        if (deletedResultsUpTo >= index) {
            return false;
        }
        WriteBatch deletes = new WriteBatch();
        engine.scan(
                Table.METADATA,
                resultKey(deletedResultsUpTo + 1),
                resultKey(index + 1),
                (key, ignored) -> {
                    deletes.delete(Table.METADATA, key);
                    deletedResultsUpTo = ByteBuffer.wrap(key).getLong(1);
                    return deletes.size() < RESULTS_DELETED_PER_STEP;
                });
        if (deletes.size() < RESULTS_DELETED_PER_STEP) {
            deletedResultsUpTo = index;
        }
        if (!deletes.isEmpty()) {
            engine.write(deletes);
        }
        return deletedResultsUpTo < index;
    }

    private static byte[] resultKey(long index) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(RESULT_PREFIX).putLong(index).array();
    }

    /** Commits the store, atomically with the position and the records that have changed. */
    @SuppressWarnings("ReferenceEquality") // a state is replaced, never changed
    public void commit(Position reached, AuthStore.State auth) {
        if (results.size() > 0) {
            writeResults();
        }
        if (auth != storedAuth) {
            FieldEncoder to = new FieldEncoder();
            if (!auth.equals(AuthStore.State.INITIAL)) {
                AuthCodec.writeState(auth, to);
            }
            records.put(Table.METADATA, AUTH_KEY, to.bytes().toArray());
        }
        position = reached;
        store.commitBuffered(records);
        if (records.size() > 0) {
            records.clear();
        }
        storedAuth = auth;
    }

    private byte[] encodePosition() {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(FORMAT);
        to.unsigned(position.index());
        to.unsigned(position.term());
        return to.bytes().toArray();
    }

    /** Returns the engine, after giving it the commits that the store has held back. */
    public StorageEngine engineWithAllCommits() {
        store.writeCommits();
        return engine;
    }

    /** Notes that the last commit is durable, as it is after an open and an activation. */
    public void markDurable() {
        durableIndex = position.index();
    }

    /**
     * Starts a flush, unless an earlier one covers the last commit. While a write would wait for
     * disk space, and linearizable reads with it, {@link #pollFlushes} starts it later.
     */
    public void flush() {
        flushPostponed = engine.isWaitingForSpace();
        if (flushPostponed) {
            return;
        }
        long covered = flushes.isEmpty() ? durableIndex : flushes.getLast().index();
        if (position.index() > covered) {
            flushes.add(new Flush(position.index(), engineWithAllCommits().flush()));
        }
    }

    public boolean isFlushing() {
        return flushPostponed || !flushes.isEmpty();
    }

    /** Takes note of completed flushes, and throws if one has failed. */
    public void pollFlushes() {
        if (flushPostponed) {
            flush();
        }
        while (!flushes.isEmpty() && flushes.getFirst().done().isDone()) {
            Flush flush = flushes.removeFirst();
            requireSuccess(flush.done());
            durableIndex = flush.index();
        }
    }

    /** Throws the engine's exception if the completed {@code task} has failed. */
    public static void requireSuccess(CompletableFuture<Void> task) {
        try {
            task.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof EngineException cause ? cause : failed;
        }
    }

    public long durableIndex() {
        return durableIndex;
    }

    /** Gives {@code next} the saved results, as far as they are readable. */
    public void copyResultsTo(DatabaseEngine next) {
        try {
            writeResults();
            engine.scan(
                    Table.METADATA,
                    resultKey(0),
                    new byte[] {RESULT_PREFIX + 1},
                    (key, value) -> {
                        next.saveResult(ByteBuffer.wrap(key).getLong(1), Bytes.copyOf(value));
                        return true;
                    });
        } catch (EngineException failure) {
            failure.throwUnlessCorruption();
        }
    }

    /** The corruption that any thread has met in the store or its engine, or null. */
    public @Nullable EngineException corruption() {
        EngineException failure = store.failure();
        return failure != null && failure.isCorruption() ? failure : null;
    }

    /** Throws any other failure that a thread has met there. */
    public void requireWorking() {
        EngineException failure = store.failure();
        if (failure != null && !failure.isCorruption()) {
            throw failure;
        }
    }

    /** Hands the engine over, on any thread, as soon as no reader uses its store. */
    public void retire(Consumer<StorageEngine> whenUnused) {
        store.retire(() -> whenUnused.accept(engine));
    }
}
