package io.jangada.cli.mirror;

import com.google.protobuf.ByteString;

import io.jangada.cli.range.RangePages;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Mirrors a key prefix from one cluster to another. It first copies the existing keys at one
 * revision, then replays every later change in order, one transaction per revision. It waits out
 * outages of either cluster.
 *
 * <p>One thread runs the mirror; only {@link #mirroredCount} may be called from another.
 */
final class ClusterMirror {

    /**
     * The most bytes per transaction of the initial copy: a third of a server's default request
     * limit.
     */
    private static final int BATCH_BYTES = 512 * 1024;

    private final Client source;
    private final MirrorDestination destination;
    private final OutageWaiter outage;
    private final Range range;
    private final PrefixMapping prefixes;
    private final int operationsMax;
    private final AtomicLong mirroredCount = new AtomicLong();
    private long nextRevision;

    /**
     * Creates a mirror.
     *
     * @param firstRevision the first revision to replay; 1 or less to copy the existing keys first
     * @param operationsMax the most operations per transaction; a larger revision is split
     */
    ClusterMirror(
            Client source,
            MirrorDestination destination,
            OutageWaiter outage,
            PrefixMapping prefixes,
            long firstRevision,
            int operationsMax) {
        this.source = source;
        this.destination = destination;
        this.outage = outage;
        this.range = Range.prefix(prefixes.from());
        this.prefixes = prefixes;
        this.nextRevision = firstRevision;
        this.operationsMax = operationsMax;
    }

    /** Maps a source key to its destination key by replacing the prefix. */
    record PrefixMapping(ByteString from, ByteString to) {
        private ByteString toDestination(ByteString key) {
            return to.concat(key.substring(from.size()));
        }
    }

    /** Returns the number of keys copied plus the number of changes replayed. */
    long mirroredCount() {
        return mirroredCount.get();
    }

    /**
     * Returns the first revision not yet mirrored; 1 or less until the initial copy is complete.
     */
    long nextRevision() {
        return nextRevision;
    }

    /**
     * Runs until interrupted, or until a cluster rejects a request.
     *
     * @param onCaughtUp receives the source's revision when the mirror has caught up with it
     */
    void run(LongConsumer onCaughtUp) throws InterruptedException {
        CatchUpReporter reporter =
                new CatchUpReporter(System::nanoTime, this::sourceRevision, onCaughtUp);
        if (nextRevision <= 1) {
            nextRevision = copyExistingKeys() + 1;
            reporter.afterChanges(nextRevision - 1);
        }
        while (true) {
            try (Watcher watcher = source.watch(Watch.of(range).from(nextRevision))) {
                outage.recordSuccess();
                while (true) {
                    mirrorNext(watcher, reporter);
                }
            } catch (CallException failure) {
                outage.pauseOrThrow(failure);
            }
        }
    }

    private void mirrorNext(Watcher watcher, CatchUpReporter reporter) throws InterruptedException {
        Watch.Events next = watcher.next(CatchUpReporter.QUIET);
        if (next == null) {
            if (reporter.afterQuiet(nextRevision - 1)) {
                watcher.requestProgress();
            }
        } else if (next.events().isEmpty()) {
            reporter.afterProgress(nextRevision - 1, next.header().revision());
        } else {
            replay(next.events());
            reporter.afterChanges(nextRevision - 1);
        }
    }

    private long sourceRevision() throws InterruptedException {
        Operation.Get count = Operation.Get.of(Range.key(range.key())).countingOnly();
        return read(() -> source.get(count)).header().revision();
    }

    /** Copies the existing keys and returns the revision of the copy. */
    private long copyExistingKeys() throws InterruptedException {
        RangePages pages = new RangePages(source, Operation.Get.of(range));
        long revision = 0;
        while (pages.hasNext()) {
            Result.Get page = read(pages::next);
            if (revision == 0) {
                revision = page.header().revision();
            }
            writePage(page.kvs());
        }
        return revision;
    }

    private Result.Get read(Supplier<Result.Get> request) throws InterruptedException {
        while (true) {
            try {
                Result.Get page = request.get();
                outage.recordSuccess();
                return page;
            } catch (CallException failure) {
                outage.pauseOrThrow(failure);
            }
        }
    }

    private void writePage(List<KeyValue> kvs) throws InterruptedException {
        List<Operation> batch = new ArrayList<>();
        int bytes = 0;
        for (KeyValue kv : kvs) {
            int size = kv.key().size() + kv.value().size();
            if (!batch.isEmpty() && bytes + size > BATCH_BYTES) {
                write(batch);
                batch.clear();
                bytes = 0;
            }
            batch.add(toPut(kv));
            bytes += size;
        }
        write(batch);
    }

    private void replay(List<Watch.Event> events) throws InterruptedException {
        List<Operation> changes = new ArrayList<>();
        for (Watch.Event event : events) {
            long revision = event.kv().modRevision();
            if (!changes.isEmpty() && revision != nextRevision) {
                write(changes);
                changes.clear();
            }
            nextRevision = revision;
            changes.add(
                    switch (event.kind()) {
                        case PUT -> toPut(event.kv());
                        case DELETE ->
                                Operation.Delete.of(
                                        Range.key(prefixes.toDestination(event.kv().key())));
                    });
        }
        write(changes);
        nextRevision++;
    }

    private Operation toPut(KeyValue kv) {
        return Operation.Put.of(prefixes.toDestination(kv.key()), kv.value());
    }

    private void write(List<Operation> operations) throws InterruptedException {
        for (int i = 0; i < operations.size(); i += operationsMax) {
            List<Operation> batch =
                    operations.subList(i, Math.min(operations.size(), i + operationsMax));
            destination.write(batch);
            mirroredCount.addAndGet(batch.size());
        }
    }
}
