package io.jangada.database;

import io.jangada.database.internal.codec.AuthCodec;
import io.jangada.database.internal.codec.DecodedCommand;
import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.database.internal.snapshot.StoreRestorer;
import io.jangada.kv.Put;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Authorizer;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.node.Loader;
import io.jangada.node.SpaceEffect;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;

import java.util.function.Supplier;

/**
 * The key-value store as a replicated state machine: each log entry is one command. The apply
 * thread is the store's only writer. Any thread may read {@link #store()} at any time; for a
 * linearizable read, it first waits for the node's read barrier.
 *
 * <p>By itself it keeps the store in memory, for tools and tests. {@link DurableDatabase} keeps it
 * on disk.
 */
public sealed class Database implements StateMachine<Result> permits DurableDatabase {
    /**
     * From this cluster version on, the events of a revision keep the order in which they were
     * written. Snapshots of version 1 cannot hold that order, so there they are in key order.
     */
    public static final int WRITE_ORDER_CLUSTER_VERSION = 2;

    // Both are replaced when a snapshot is restored. Written by the apply thread.
    private volatile Store store = emptyStore();
    private volatile AuthStore auth = new AuthStore(AuthStore.State.INITIAL);

    private final Authorizer authorizer = new Authorizer(this::auth);
    private final ResultBudget noResult = ResultBudget.none();
    private final FieldDecoder decoder = new FieldDecoder(Bytes.EMPTY, MalformedCommand::new);

    private static Store emptyStore() {
        Store store = Store.inMemory();
        store.sortEventsByKey();
        return store;
    }

    /**
     * Applies a command written by {@link Commands#encode}. Called on the apply thread.
     *
     * @throws io.jangada.database.internal.codec.MalformedCommand if the command cannot be decoded,
     *     which stops the member
     */
    @Override
    public Result apply(long index, Bytes command) {
        return apply(index, command, ResultBudget.unlimited());
    }

    /** Validates and applies the command, but reads no range and collects no previous value. */
    @Override
    public void applyWithoutResult(long index, Bytes command) {
        Result _ = apply(index, command, noResult);
    }

    /**
     * Applies a command exactly as {@link #apply(long, Bytes)} does, but builds its result within
     * {@code budget}. The result is incomplete if the budget is exceeded afterwards.
     */
    public final Result apply(long index, Bytes command, ResultBudget budget) {
        return apply(command, () -> budget);
    }

    /** Asks for a budget only if the result may have pairs, which that of most puts has not. */
    public Result apply(Bytes command, Supplier<ResultBudget> budgets) {
        boolean isPlain = AuthCodec.isPlain(command);
        Caller caller = isPlain ? Caller.ANONYMOUS : AuthCodec.callerOf(command);
        Bytes encoded = isPlain ? command : AuthCodec.commandOf(command);
        if (!isPlain && AuthCodec.isAuth(encoded)) {
            return applyToAuth(caller, encoded);
        }
        DecodedCommand proposed = Commands.decode(decoder.reset(encoded));
        decoder.reset(Bytes.EMPTY); // The entry may be large.
        Refusal denied =
                auth.isEnabled() ? authorizer.check(caller, proposed.command(), store) : null;
        if (denied != null) {
            return denied;
        }
        onAuthorized(proposed);
        boolean hasNoPairs = proposed.command() instanceof Put put && !put.prevKv();
        return proposed.applyTo(store, hasNoPairs ? noResult : budgets.get());
    }

    private Result applyToAuth(Caller caller, Bytes encoded) {
        Refusal denied = auth.checkRoot(caller);
        Refusal refusal = denied != null ? denied : auth.apply(AuthCodec.decode(encoded));
        return refusal != null ? refusal : new Result.Done(store.revision());
    }

    /** Called with each authorized command, before the store applies it. */
    void onAuthorized(DecodedCommand command) {}

    /** Replaces the whole state. A reader that sees the new store also sees the new users. */
    final void replace(Store nextStore, AuthStore nextAuth) {
        auth = nextAuth;
        store = nextStore;
    }

    /** Returns the codec with which the node answers the retries of client sessions. */
    @Override
    public DatabaseResultCodec resultCodec() {
        return DatabaseResultCodec.INSTANCE;
    }

    @Override
    public void clusterVersionRaised(int version) {
        if (version >= WRITE_ORDER_CLUSTER_VERSION) {
            store().keepWriteOrder();
        }
    }

    /** The store frees only what a committed compaction discards. */
    @Override
    public void applied(long index) {
        store().commit(new WriteBatch());
        store().engine().flush().join();
    }

    @Override
    public SpaceEffect spaceEffect(Bytes command) {
        return Commands.spaceEffect(command);
    }

    /** Frees a bounded number of compacted versions; returns whether more can be freed. */
    @Override
    public boolean maintain() {
        return store().collectGarbage(DecodedCommand.GC_STEPS_MAX);
    }

    /** Takes a snapshot without copying any keys. The thread that reads the snapshot encodes it. */
    @Override
    public StoreImage snapshot() {
        return new StoreImage(store.snapshot(), auth.state(), !store.sortsEventsByKey());
    }

    @Override
    public long snapshotBytes() {
        return store().bytes();
    }

    /** Returns a snapshot restorer. Reads and pins that began on the old store finish on it. */
    @Override
    public Loader restorer() {
        return new StoreRestorer(
                new MemoryEngineDirectory().create(),
                Store.MEMORY_CACHE_BYTES,
                (restored, users, hasEventOrders) -> {
                    if (store.sortsEventsByKey() && !hasEventOrders) {
                        restored.sortEventsByKey();
                    }
                    replace(restored, users);
                });
    }

    /**
     * Returns the store, for reads and statistics. Do not keep the reference: restoring a snapshot
     * replaces the store. Only this class may call {@link Store#apply} and {@link
     * Store#collectGarbage}.
     */
    public final Store store() {
        return store;
    }

    /**
     * Returns the users and roles, for reading. As with {@link #store}, do not keep the reference.
     */
    public final AuthStore auth() {
        return auth;
    }
}
