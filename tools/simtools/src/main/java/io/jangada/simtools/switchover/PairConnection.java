package io.jangada.simtools.switchover;

import io.jangada.database.StoreImage;
import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;
import io.jangada.simtools.operator.ResumedWatch;
import io.jangada.simtools.standby.SimSpool;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.Spool;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A connection to one process of the other cluster, whose calls do what the server's services do.
 */
final class PairConnection implements SourceConnection {
    private final ClusterPair pair;

    /** Null if no member was running. */
    private final @Nullable PairedMember peer;

    private boolean isClosed;

    PairConnection(ClusterPair pair, @Nullable PairedMember peer) {
        this.pair = pair;
        this.peer = peer;
    }

    <T> CompletableFuture<T> call(
            boolean isCritical, Function<PairedMember, CompletableFuture<T>> handler) {
        PairedMember callee = peer;
        return isClosed || callee == null || !callee.isRunning()
                ? CompletableFuture.failedFuture(
                        StandbyException.failed("the connection is broken"))
                : pair.call(callee, isCritical, () -> handler.apply(callee));
    }

    /** Answers from the member's own state, which may be stale. */
    <T> CompletableFuture<T> ask(Function<PairedMember, T> handler) {
        return call(false, member -> CompletableFuture.completedFuture(handler.apply(member)));
    }

    @Override
    public CompletableFuture<Position> position() {
        return call(
                false,
                member ->
                        member.read()
                                .thenApply(ignored ->
                                        new Position(
                                                member.clusterId(),
                                                member.servedStore().revision())));
    }

    @Override
    public CompletableFuture<LogEnd> logEnd() {
        return ask(member -> {
            var status = member.member().status();
            return new LogEnd(status.currentTerm(), status.commitIndex());
        });
    }

    @Override
    public CompletableFuture<Long> count(KeyRange keyRange, long revision) {
        return ask(member -> (long) range(member.servedStore(), keyRange, revision).size());
    }

    @Override
    public CompletableFuture<List<KeyValue>> read(KeyRange keyRange, long revision, int limit) {
        return ask(member ->
                range(member.servedStore(), keyRange, revision).stream().limit(limit).toList());
    }

    private static List<KeyValue> range(Store store, KeyRange keyRange, long revision) {
        Result result = store.range(Range.of(keyRange).at(revision));
        if (result instanceof Result.RangeResult found) {
            return List.copyOf(found.kvs());
        }
        throw new StandbyException(
                revision > store.revision() ? Kind.FAILED : Kind.COMPACTED,
                "revision " + revision + " is refused as " + result);
    }

    @Override
    public CompletableFuture<Long> compactRevisionAbove(long compacted) {
        return ask(member -> member.servedStore().compactRevision());
    }

    @Override
    public Watch watch(long fromRevision, boolean inFragments) {
        return new PeerWatch(fromRevision);
    }

    @Override
    public CompletableFuture<Costs> costs() {
        return ask(member -> new Costs(0, member.machine.store().bytes()));
    }

    @Override
    public Spool newSpool() {
        return new SimSpool(pair.run::count, Long.MAX_VALUE);
    }

    @Override
    public CompletableFuture<List<Long>> leases() {
        return ask(
                member -> member.servedStore().leases().stream().map(Lease::id).sorted().toList());
    }

    @Override
    public CompletableFuture<Long> leaseTtl(long id) {
        return ask(member -> {
            Lease lease = member.machine.store().lease(id);
            return lease == null ? 0 : lease.ttl();
        });
    }

    @Override
    public CompletableFuture<AuthVersion> authVersion(boolean wasEnabled) {
        return call(
                false,
                member ->
                        member.readLog()
                                .thenApply(ignored ->
                                        new AuthVersion(
                                                Long.toString(member.machine.auth().revision()),
                                                true)));
    }

    @Override
    public CompletableFuture<Boolean> isAuthEnabled() {
        return call(
                false,
                member -> member.readLog().thenApply(ignored -> member.machine.auth().enabled()));
    }

    @Override
    public CompletableFuture<AuthStore.State> readAuth() {
        return ask(member -> member.machine.auth());
    }

    @Override
    public CompletableFuture<Snapshot> snapshot() {
        return ask(member -> {
            member.requireCopy();
            List<Bytes> pieces = new ArrayList<>();
            try (StoreImage image = member.database.snapshot()) {
                for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                    if (!piece.isEmpty()) {
                        pieces.add(Bytes.copyOf(piece.buffer()));
                    }
                }
            }
            return new PeerSnapshot(pieces);
        });
    }

    @Override
    public SourceControl control() {
        return new PairControl(this);
    }

    @Override
    public void close() {
        isClosed = true;
    }

    private final class PeerSnapshot implements Snapshot {
        private final List<Bytes> unread;

        PeerSnapshot(List<Bytes> unread) {
            this.unread = unread;
        }

        @Override
        public CompletableFuture<Bytes> next() {
            return ask(ignored -> unread.isEmpty() ? Bytes.EMPTY : unread.removeFirst());
        }

        @Override
        public void close() {}
    }

    private final class PeerWatch implements Watch {
        private long nextRevision;
        private boolean isCancelled;

        PeerWatch(long fromRevision) {
            nextRevision = fromRevision;
        }

        /** Waits outside a call, because a watch has no timeout. */
        @Override
        public CompletableFuture<Events> next() {
            if (isCancelled) {
                return CompletableFuture.failedFuture(
                        StandbyException.failed("the watch is cancelled"));
            }
            CompletableFuture<Void> hasNews = new CompletableFuture<>();
            awaitNews(hasNews);
            return hasNews.thenCompose(ignored -> ask(this::take))
                    .thenCompose(events ->
                            events.isEmpty()
                                    ? next()
                                    : CompletableFuture.completedFuture(
                                            new Events(events.iterator(), false, 0)));
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }

        private void awaitNews(CompletableFuture<Void> hasNews) {
            if (isClosed
                    || peer == null
                    || !peer.isRunning()
                    || peer.machine.store().revision() >= nextRevision) {
                hasNews.complete(null);
            } else {
                peer.afterNextBatch(() -> awaitNews(hasNews));
            }
        }

        private List<KeyValue> take(PairedMember member) {
            Store store = member.servedStore();
            ResumedWatch watch = new ResumedWatch(() -> store, nextRevision).end();
            if (watch.isCompacted()) {
                throw new StandbyException(
                        Kind.COMPACTED, "revision " + nextRevision + " is compacted");
            }
            nextRevision = Math.max(nextRevision, store.revision() + 1);
            return watch.events().stream().map(Event::kv).toList();
        }
    }
}
