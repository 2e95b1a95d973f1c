package io.jangada.simtools.standby;

import io.jangada.client.Watch;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;
import io.jangada.raft.Snapshot;
import io.jangada.sim.chance.Choice;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.Spool;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A connection to one process of a {@link SimSource}, with etcd's peculiarities. */
final class SimConnection implements SourceConnection {
    private static final long KEY_BYTES = 100;

    private final SimSource source;
    private final SourceStore data;
    private final Choice choice;
    private final long process;
    private boolean isBroken;

    /** The revision of a snapshot that the source had compacted when it was read, or 0. */
    private long outdatedCopy;

    /** The log's end at the latest linearizable read, or 0 before the first. */
    private long indexAtRead;

    /** The outdated index that the status shows until the next read, or 0 if it is current. */
    private long lateIndex;

    SimConnection(SimSource source) {
        this.source = source;
        data = source.current();
        choice = source.choice;
        process = source.process;
        isBroken = source.cluster.now() < source.downUntilNanos;
    }

    <T> CompletableFuture<T> call(Supplier<T> handler) {
        CompletableFuture<T> response = new CompletableFuture<>();
        source.cluster.after(source.delayNanos(), () -> respond(response, handler));
        return response;
    }

    private <T> void respond(CompletableFuture<T> response, Supplier<T> handler) {
        try {
            isBroken |= source.fails();
            if (isEnded()) {
                throw StandbyException.failed("the connection is broken");
            }
            T result = handler.get();
            source.cluster.after(source.delayNanos(), () -> response.complete(result));
        } catch (StandbyException failure) {
            response.completeExceptionally(failure);
        }
    }

    private boolean isEnded() {
        return isBroken || process != source.process;
    }

    @Override
    public CompletableFuture<Position> position() {
        return call(() -> {
            lateIndex = source.lateStatus.happens(source.lateStatusRate) ? indexAtRead : 0;
            indexAtRead = data.index;
            return new Position(data.clusterId, data.store.revision());
        });
    }

    @Override
    public CompletableFuture<LogEnd> logEnd() {
        return call(() -> new LogEnd(data.term, lateIndex > 0 ? lateIndex : data.index));
    }

    @Override
    public CompletableFuture<Long> count(KeyRange keyRange, long revision) {
        return call(() -> {
            long count = range(keyRange, revision).count();
            if (outdatedCopy > 0 && keyRange.equals(KeyRange.ALL)) {
                source.cluster.count("watch continued a compacted copy");
                outdatedCopy = 0;
            }
            return count;
        });
    }

    @Override
    public CompletableFuture<List<KeyValue>> read(KeyRange keyRange, long revision, int limit) {
        return call(() -> range(keyRange, revision).limit(limit).toList());
    }

    private Stream<KeyValue> range(KeyRange keyRange, long revision) {
        requireKept(revision);
        if (revision > data.store.revision()) {
            throw StandbyException.failed("revision " + revision + " is in the future");
        }
        return data.keysAt(revision).stream().filter(kv -> keyRange.contains(kv.key()));
    }

    private void requireKept(long revision) {
        if (revision < data.store.compactRevision()) {
            throw new StandbyException(Kind.COMPACTED, "revision " + revision + " is compacted");
        }
    }

    @Override
    public CompletableFuture<Long> compactRevisionAbove(long compacted) {
        return call(data.store::compactRevision);
    }

    @Override
    public Watch watch(long fromRevision, boolean inFragments) {
        return new SimWatch(fromRevision, inFragments);
    }

    @Override
    public CompletableFuture<Costs> costs() {
        return call(() -> new Costs(source.revisionsPerPass, KEY_BYTES * data.store.keys()));
    }

    @Override
    public Spool newSpool() {
        return new SimSpool(source.cluster::count, source.spoolBytesMax);
    }

    @Override
    public CompletableFuture<List<Long>> leases() {
        return call(() -> List.copyOf(data.metadata.getLast().leaseTtls().keySet()));
    }

    @Override
    public CompletableFuture<Long> leaseTtl(long id) {
        return call(() -> data.metadata.getLast().leaseTtls().getOrDefault(id, 0L));
    }

    /** etcd 3.4 has no auth revision to ask for. */
    @Override
    public CompletableFuture<AuthVersion> authVersion(boolean wasEnabled) {
        return call(() ->
                source.hasExactAuthVersion
                        ? new AuthVersion(Long.toString(data.auth.revision()), true)
                        : AuthVersion.digestOf(data.auth.state()));
    }

    @Override
    public CompletableFuture<Boolean> isAuthEnabled() {
        return call(data.auth::isEnabled);
    }

    @Override
    public CompletableFuture<AuthStore.State> readAuth() {
        return call(data.auth::state);
    }

    @Override
    public CompletableFuture<Snapshot> snapshot() {
        return call(() -> new SimSnapshot(data.snapshot(source.dropsDeletes)))
                .thenCompose(this::download);
    }

    private CompletableFuture<Snapshot> download(Snapshot snapshot) {
        CompletableFuture<Snapshot> downloaded = new CompletableFuture<>();
        source.cluster.after(source.downloadNanos(), () -> downloaded.complete(snapshot));
        return downloaded;
    }

    @Override
    public SourceControl control() {
        return new SimControl(this, source, data);
    }

    @Override
    public void close() {
        isBroken = true;
    }

    private final class SimSnapshot implements Snapshot {
        private final long revision = data.store.revision();
        private Bytes unread;

        SimSnapshot(Bytes contents) {
            unread = contents;
        }

        @Override
        public CompletableFuture<Bytes> next() {
            return call(() -> {
                int size = (int) Math.min(unread.size(), choice.spread(64, 16 << 10));
                Bytes piece = unread.slice(0, size);
                unread = unread.slice(size, unread.size());
                return piece;
            });
        }

        @Override
        public void close() {
            if (data.store.compactRevision() > revision + 1) {
                source.cluster.count("compaction past a copy in progress");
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

        @Override
        public CompletableFuture<Events> next() {
            CompletableFuture<Events> response = new CompletableFuture<>();
            if (source.fails() && choice.happens(0.3)) {
                source.cluster.count("silent watch");
            } else {
                source.cluster.after(source.delayNanos(), () -> poll(response));
            }
            return response;
        }

        @Override
        public void cancel() {
            if (source.revisionsPerPass > 0
                    && !isEnded()
                    && nextRevision >= data.store.compactRevision()
                    && data.store.revision() - nextRevision >= 3L * source.revisionsPerPass) {
                source.cluster.count("watch given up for a copy");
            }
        }

        private void poll(CompletableFuture<Events> response) {
            if (unsent.isEmpty()) {
                collect();
            }
            if (unsent.isEmpty() && !isEnded() && nextRevision > data.store.revision()) {
                source.waitingWatches.add(() -> poll(response));
            } else {
                respond(response, this::take);
            }
        }

        private void collect() {
            long wanted = choice.spread(1, 100);
            while (nextRevision >= data.store.compactRevision()
                    && nextRevision <= data.store.revision()
                    && unsent.size() < wanted) {
                unsent.addAll(data.eventsAt(nextRevision++));
                if (source.dropsDeletes && unsent.removeIf(data::isCompactedDelete)) {
                    source.cluster.count("deletes dropped from a watch");
                }
            }
        }

        private Events take() {
            if (unsent.isEmpty()) {
                requireKept(nextRevision);
            }
            if (!inFragments && unsent.size() > source.responseEventsMax) {
                source.cluster.count("response too large");
                throw new StandbyException(Kind.UNWATCHABLE, "the response is too large");
            }
            int size =
                    inFragments
                            ? Math.min(unsent.size(), (int) choice.spread(1, 20))
                            : unsent.size();
            List<KeyValue> events = List.copyOf(unsent.subList(0, size));
            unsent.subList(0, size).clear();
            if (!unsent.isEmpty()) {
                source.cluster.count("fragment of a response");
            }
            long revision = data.store.revision();
            boolean isReplayed = !events.isEmpty() && events.getFirst().modRevision() < revision;
            return new Events(events.iterator(), !unsent.isEmpty(), isReplayed ? revision : 0);
        }
    }
}
