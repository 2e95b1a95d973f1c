package io.jangada.database.internal.engine;

import io.jangada.database.internal.codec.DecodedCommand;
import io.jangada.kv.EventOrder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Copies a store into an engine, in small steps, while commands continue. It copies a snapshot, and
 * then applies the commands that came after it. Owned by the apply thread.
 */
public final class StoreCopy implements AutoCloseable {

    /** What a version, a lease or a command counts besides its bytes, as in the quota. */
    private static final int ITEM_BYTES = 256;

    /** What it costs to check the order of one event. */
    private static final int EVENT_BYTES = 16;

    /** What it costs to index one change after the copy, and how many are indexed together. */
    private static final int INDEXED_CHANGE_BYTES = 64;

    private static final int CHANGES_INDEXED_AT_ONCE = 16;

    private record Queued(DecodedCommand command, int encodedBytes) {}

    private final StorageEngine engine;
    private final StoreSnapshot source;
    private final Iterator<Lease> leases;
    private final StoreBuilder builder;
    private final ArrayDeque<Queued> queue = new ArrayDeque<>();
    private boolean eventOrdersCopied;
    private boolean versionsCopied;
    private long queuedBytes;

    /** The new store, once the snapshot is copied. */
    private @Nullable Store target;

    private @Nullable CompletableFuture<Void> flush;

    /** Starts to copy {@code source} into an empty engine. */
    public StoreCopy(StoreSnapshot source, StorageEngine engine, long cacheBytes) {
        this.engine = engine;
        this.source = source;
        this.leases = source.leases().iterator();
        this.builder =
                new StoreBuilder(
                        engine,
                        cacheBytes,
                        source.revision(),
                        source.compactRevision(),
                        source.isFull());
        builder.histories(source.histories());
        builder.leaseKeeper(source.leaseKeeper());
        builder.leaseGrants(source.leaseGrants());
    }

    public StorageEngine engine() {
        return engine;
    }

    /** Leaves the events within each revision in key order, which reads no change. */
    public void skipEventOrders() {
        eventOrdersCopied = true;
    }

    /** Queues a command that is being applied to the old store. */
    public void enqueue(DecodedCommand command, int encodedBytes) {
        queue.add(new Queued(command, encodedBytes));
        queuedBytes += encodedBytes + ITEM_BYTES;
    }

    public long queuedBytes() {
        return queuedBytes;
    }

    /** Does about {@code bytes} of work, and returns whether the new store has caught up. */
    public boolean step(long bytes) {
        long done = 0;
        while (done < bytes && target == null) {
            done += copyNext();
        }
        Store store = target;
        if (store != null && !queue.isEmpty()) {
            while (done < bytes && !queue.isEmpty()) {
                done += applyNext(store);
            }
            store.commit(new WriteBatch());
        }
        return store != null && queue.isEmpty();
    }

    private long copyNext() {
        if (!eventOrdersCopied) {
            List<KeyValue> events = source.nextRevision();
            eventOrdersCopied = events.isEmpty();
            EventOrder order = EventOrder.of(events);
            if (order != null) {
                builder.add(order);
            }
            return (long) EVENT_BYTES * events.size();
        }
        if (leases.hasNext()) {
            builder.add(leases.next());
            return ITEM_BYTES;
        }
        KeyValue version = versionsCopied ? null : source.next();
        if (version == null) {
            versionsCopied = true;
            source.close();
            if (!builder.prepareEnd(CHANGES_INDEXED_AT_ONCE)) {
                target = builder.end();
            }
            return (long) CHANGES_INDEXED_AT_ONCE * INDEXED_CHANGE_BYTES;
        }
        builder.add(version);
        return (long) ITEM_BYTES + version.key().size() + version.value().size();
    }

    private long applyNext(Store store) {
        Queued next = queue.remove();
        CommandApplier.applyTo(store, next.command(), next.encodedBytes(), ResultBudget.none());
        queuedBytes -= next.encodedBytes() + ITEM_BYTES;
        return (long) next.encodedBytes() + ITEM_BYTES;
    }

    /**
     * Flushes the copy in the background, so that its activation has little left to wait for, and
     * returns whether that is done.
     */
    public boolean pollFlush() {
        if (flush == null) {
            flush = engine.flush();
        }
        if (flush.isDone()) {
            DatabaseEngine.requireSuccess(flush);
            return true;
        }
        return false;
    }

    /** Whether only the flush is left. */
    public boolean isWaiting() {
        return queue.isEmpty() && flush != null && !flush.isDone();
    }

    /** Returns the new store, which must have caught up with {@code original}. */
    public DatabaseEngine finish(Store original) {
        Store store = target;
        if (store == null) {
            throw new IllegalStateException("the store is not copied yet");
        }
        Check.that(
                store.revision() == original.revision()
                        && store.compactRevision() == original.compactRevision()
                        && store.bytes() == original.bytes()
                        && store.keys() == original.keys(),
                "the copy of the store differs from the original");
        return new DatabaseEngine(engine, store);
    }

    /** Abandons the copy and deletes the engine. */
    @Override
    public void close() {
        source.close();
        engine.close();
    }
}
