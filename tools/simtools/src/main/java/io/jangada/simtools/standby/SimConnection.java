package io.jangada.simtools.standby;

import io.jangada.database.Database;
import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;
import io.jangada.simtools.operator.ResumedWatch;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.Spool;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A connection to one process of a source. A subclass brings the network and the source's role. */
abstract class SimConnection implements SourceConnection, SourceControl {
    private static final long KEY_BYTES = 100;

    private final SimCluster caller;
    private final SourceQuirks quirks;
    boolean isClosed;

    /** The revision of a snapshot that the source had compacted when it was read, or 0. */
    private long outdatedCopy;

    SimConnection(SimCluster caller, SourceQuirks quirks) {
        this.caller = caller;
        this.quirks = quirks;
    }

    /** Answers from the process's own state, which may be stale. */
    abstract <T> CompletableFuture<T> ask(Supplier<T> handler);

    /** Answers after a linearizable read of the source's own log. */
    abstract <T> CompletableFuture<T> askLatest(Supplier<T> handler);

    /** Runs {@code watch} once the process has this revision, or the connection has ended. */
    abstract void awaitRevision(long revision, Runnable watch);

    abstract CompletableFuture<Forwarded> send(SourceRequest request);

    abstract boolean isEnded();

    abstract Database database();

    /** Encodes the process's store. */
    abstract Bytes image();

    final Store store() {
        return database().store();
    }

    @Override
    public CompletableFuture<Long> count(KeyRange keyRange, long revision) {
        return ask(() -> {
            long count = range(keyRange, revision).size();
            if (outdatedCopy > 0 && keyRange.equals(KeyRange.ALL)) {
                caller.count("watch continued a compacted copy");
                outdatedCopy = 0;
            }
            return count;
        });
    }

    @Override
    public CompletableFuture<List<KeyValue>> read(KeyRange keyRange, long revision, int limit) {
        return ask(() -> range(keyRange, revision).stream().limit(limit).toList());
    }

    private List<KeyValue> range(KeyRange keyRange, long revision) {
        Result result = store().range(Range.of(keyRange).at(revision));
        if (result instanceof Result.RangeResult found) {
            return found.kvs();
        }
        throw new StandbyException(
                revision > store().revision() ? Kind.FAILED : Kind.COMPACTED,
                "revision " + revision + " is refused as " + result);
    }

    @Override
    public CompletableFuture<Long> compactRevisionAbove(long compacted) {
        return ask(() -> store().compactRevision());
    }

    @Override
    public Watch watch(long fromRevision, boolean inFragments) {
        return new SimWatch(fromRevision, inFragments);
    }

    @Override
    public CompletableFuture<Costs> costs() {
        return ask(() -> new Costs(quirks.revisionsPerPass(), KEY_BYTES * store().keys()));
    }

    @Override
    public Spool newSpool() {
        return new SimSpool(caller::count, quirks.spoolBytesMax());
    }

    @Override
    public CompletableFuture<List<Long>> leases() {
        return ask(() -> List.copyOf(Contents.leaseTtlsOf(store()).keySet()));
    }

    @Override
    public CompletableFuture<Long> leaseTtl(long id) {
        return ask(() -> Contents.leaseTtlsOf(store()).getOrDefault(id, 0L));
    }

    @Override
    public CompletableFuture<AuthVersion> authVersion(boolean wasEnabled) {
        return askLatest(() ->
                quirks.hasExactAuthVersion()
                        ? new AuthVersion(Long.toString(database().auth().revision()), true)
                        : AuthVersion.digestOf(database().auth().state()));
    }

    @Override
    public CompletableFuture<Boolean> isAuthEnabled() {
        return askLatest(() -> database().auth().isEnabled());
    }

    @Override
    public CompletableFuture<AuthStore.State> readAuth() {
        return ask(() -> database().auth().state());
    }

    @Override
    public CompletableFuture<Snapshot> snapshot() {
        return ask(SimSnapshot::new);
    }

    @Override
    public CompletableFuture<String> findUnsafeMember() {
        return ask(() -> quirks.opensBehindFence() ? "member a runs etcd 3.4" : "");
    }

    @Override
    public CompletableFuture<Forwarded> forward(SourceRequest request) {
        caller.require(caller.forwards, "MG8", "%s forwards without the setting", caller);
        return send(request);
    }

    @Override
    public SourceControl control() {
        return this;
    }

    @Override
    public void close() {
        isClosed = true;
    }

    private final class SimSnapshot implements Snapshot {
        private final long revision = store().revision();
        private Bytes unread = image();

        @Override
        public CompletableFuture<Bytes> next() {
            return ask(() -> {
                int size = (int) Math.min(unread.size(), caller.choice.spread(64, 16 << 10));
                Bytes piece = unread.slice(0, size);
                unread = unread.slice(size, unread.size());
                return piece;
            });
        }

        @Override
        public void close() {
            if (!isEnded() && store().compactRevision() > revision + 1) {
                caller.count("compaction past a copy in progress");
                outdatedCopy = revision;
            }
        }
    }

    private final class SimWatch implements Watch {
        private final boolean inFragments;
        private final List<KeyValue> unsent = new ArrayList<>();
        private long nextRevision;

        SimWatch(long fromRevision, boolean inFragments) {
            this.nextRevision = fromRevision;
            this.inFragments = inFragments;
        }

        /** Waits outside a call, because a watch has no timeout. */
        @Override
        public CompletableFuture<Events> next() {
            CompletableFuture<Void> hasNews = new CompletableFuture<>();
            awaitRevision(unsent.isEmpty() ? nextRevision : 0, () -> hasNews.complete(null));
            return hasNews.thenCompose(_ -> ask(this::take))
                    .thenCompose(taken ->
                            taken.events().hasNext()
                                    ? CompletableFuture.completedFuture(taken)
                                    : next());
        }

        @Override
        public void cancel() {
            if (quirks.revisionsPerPass() > 0
                    && !isEnded()
                    && nextRevision >= store().compactRevision()
                    && store().revision() - nextRevision >= 3L * quirks.revisionsPerPass()) {
                caller.count("watch given up for a copy");
            }
        }

        /** Reads some whole revisions. */
        private void collect() {
            ResumedWatch watch = new ResumedWatch(SimConnection.this::store, nextRevision).end();
            if (watch.isCompacted()) {
                throw new StandbyException(
                        Kind.COMPACTED, "revision " + nextRevision + " is compacted");
            }
            long wanted = caller.choice.spread(1, 100);
            nextRevision = Math.max(nextRevision, store().revision() + 1);
            for (Event event : watch.events()) {
                long revision = event.kv().modRevision();
                if (unsent.size() >= wanted && revision > unsent.getLast().modRevision()) {
                    nextRevision = revision;
                    break;
                }
                unsent.add(event.kv());
            }
            if (unsent.removeIf(event -> quirks.drops(event, store()))) {
                caller.count("deletes dropped from a watch");
            }
        }

        private Events take() {
            if (unsent.isEmpty()) {
                collect();
            }
            if (!inFragments && unsent.size() > quirks.responseEventsMax()) {
                caller.count("response too large");
                throw new StandbyException(Kind.UNWATCHABLE, "the response is too large");
            }
            List<KeyValue> events =
                    unsent.stream()
                            .limit(inFragments ? caller.choice.spread(1, 20) : unsent.size())
                            .toList();
            unsent.subList(0, events.size()).clear();
            if (!unsent.isEmpty()) {
                caller.count("fragment of a response");
            }
            long revision = store().revision();
            boolean isReplayed = !events.isEmpty() && events.getFirst().modRevision() < revision;
            return new Events(events.iterator(), !unsent.isEmpty(), isReplayed ? revision : 0);
        }
    }
}
