package io.jangada.standby.follow;

import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Span;
import io.jangada.raft.Bytes;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;
import io.jangada.standby.state.EventStream;
import io.jangada.standby.state.StandbyCommand;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Turns a watch of the source into commands of whole revisions. One command is in flight at a time,
 * and the events that arrive meanwhile form the next.
 */
final class RevisionStream {
    private static final Duration STALL_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int STALL_CHECKS_MAX = 15;

    /** What an event costs besides its key and value, on the heap and in a command. */
    private static final int EVENT_BYTES = 64;

    /** The end of a revision, and the number of keys that its events and all before leave. */
    private record Boundary(long revision, long keys) {}

    private final SessionLink link;
    private final SourceMonitor monitor;
    private final SourceConnection.Watch watch;
    private final Queue<KeyValue> buffer = new ArrayDeque<>();
    private long bufferedBytes;

    private final WritePreconditions preconditions;

    /** Null while the next response is awaited. */
    private SourceConnection.@Nullable Events response;

    private Boundary received;
    private Boundary complete;
    private long writtenRevision;

    /** No revision up to this one can be confirmed by itself. */
    private long unconfirmable;

    /** What ends the session once the revisions before a jump of the watch are written. */
    private @Nullable StandbyException jump;

    private boolean isSending;
    private int silentChecks;

    RevisionStream(
            SessionLink link,
            SourceMonitor monitor,
            WritePreconditions preconditions,
            boolean inFragments) {
        this.preconditions = preconditions;
        this.link = link;
        this.monitor = monitor;
        writtenRevision = link.store().revision();
        complete = received = new Boundary(writtenRevision, link.store().keys());
        watch = link.connection().watch(writtenRevision + 1, inFragments);
    }

    void start() {
        fetch();
        link.supervise(
                Scope.repeat(() ->
                        link.scope.sleep(STALL_CHECK_INTERVAL).thenApply(_ -> checkProgress())));
    }

    private boolean checkProgress() {
        boolean isOwed = response == null && monitor.sourceRevision() > complete.revision;
        silentChecks = isOwed ? silentChecks + 1 : 0;
        if (silentChecks > STALL_CHECKS_MAX) {
            throw new StandbyException(
                    Kind.UNWATCHABLE,
                    "the source's watch does not deliver revision " + (complete.revision + 1));
        }
        return true;
    }

    private void fetch() {
        response = null;
        link.supervise(
                link.scope
                        .await(watch.next())
                        .thenAccept(events -> {
                            response = events;
                            silentChecks = 0;
                            pump();
                        }));
    }

    private void pump() {
        if (response != null && jump == null) {
            takeFrom(response);
        }
        if (isSending) {
            return;
        }
        if (complete.revision > Math.max(writtenRevision, unconfirmable)) {
            send(writeUpTo(complete));
        } else if (jump != null) {
            throw jump;
        } else if (isFull() && complete.revision > writtenRevision) {
            throw compactedPast();
        } else if (isFull()) {
            send(link.stage(false, drainUpTo(received.revision), 0));
        }
    }

    private boolean isFull() {
        return bufferedBytes >= link.context.pieceBytes();
    }

    private void takeFrom(SourceConnection.Events events) {
        while (!isFull() && jump == null && events.events().hasNext()) {
            add(events.events().next());
        }
        if (jump == null && !events.events().hasNext()) {
            complete = events.isFragment() ? complete : received;
            fetch();
        }
    }

    private void add(KeyValue event) {
        long revision = event.modRevision();
        if (revision == received.revision + 1) {
            complete = received;
        } else if (revision != received.revision || revision == complete.revision) {
            // Each revision changes a key, so the source has forked, or etcd has dropped the
            // deletes of one.
            jump =
                    new StandbyException(
                            Kind.COMPACTED,
                            "the source's watch went from revision %d to %d"
                                    .formatted(received.revision, revision));
            complete = revision > received.revision ? received : complete;
            return;
        }
        int growth = event.isTombstone() ? -1 : event.version() == 1 ? 1 : 0;
        received = new Boundary(revision, received.keys + growth);
        buffer.add(event);
        bufferedBytes += bytesOf(event);
    }

    private static long bytesOf(KeyValue event) {
        return (long) EVENT_BYTES + event.key().size() + event.value().size();
    }

    private void send(CompletableFuture<?> sending) {
        isSending = true;
        link.supervise(
                sending.thenRun(() -> {
                    isSending = false;
                    pump();
                }));
    }

    private CompletableFuture<Void> writeUpTo(Boundary end) {
        return confirm(end)
                .thenCompose(isConfirmed -> {
                    if (!isConfirmed) {
                        unconfirmable = end.revision;
                        return Scope.done();
                    }
                    Bytes events = drainUpTo(end.revision);
                    pump();
                    return link.stage(false, events, link.context.pieceBytes())
                            .thenCompose(tail ->
                                    preconditions
                                            .establish()
                                            .thenCompose(leases ->
                                                    link.propose(
                                                            new StandbyCommand.WriteRevisions(
                                                                    leases, tail))))
                            .thenRun(() -> {
                                writtenRevision = end.revision;
                            });
                });
    }

    /**
     * Some versions of etcd leave out the deletes of the revision at which they have compacted.
     * None is missing if the source still has the revision before these events, or if it counts as
     * many keys after them. Yields false if it has compacted both.
     */
    private CompletableFuture<Boolean> confirm(Boundary end) {
        return CompactionProbe.countIfKept(link, CompactionProbe.ANY_KEY, writtenRevision)
                .thenCompose(before -> {
                    if (before.isPresent()) {
                        return CompletableFuture.completedFuture(true);
                    }
                    return CompactionProbe.countIfKept(link, Span.ALL, end.revision)
                            .thenApply(after -> {
                                if (after.isPresent() && after.getAsLong() != end.keys) {
                                    throw compactedPast();
                                }
                                return after.isPresent();
                            });
                });
    }

    private StandbyException compactedPast() {
        return new StandbyException(
                Kind.COMPACTED, "the source has compacted revision " + writtenRevision);
    }

    private Bytes drainUpTo(long revision) {
        FieldEncoder to = new FieldEncoder();
        while (!buffer.isEmpty() && buffer.element().modRevision() <= revision) {
            KeyValue event = buffer.remove();
            bufferedBytes -= bytesOf(event);
            EventStream.write(event, to);
            preconditions.add(event);
        }
        return to.bytes();
    }
}
