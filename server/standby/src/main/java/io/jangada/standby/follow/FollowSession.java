package io.jangada.standby.follow;

import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.SourceConnection.Costs;
import io.jangada.standby.state.SourceMark;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Follows the source over one connection. A session keeps nothing for the next: each one claims the
 * standby, proves the source's history, and continues at the store's revision.
 */
final class FollowSession {
    /** How a session gets the next revision. Each way is the remedy for the one before. */
    enum Approach {
        WATCH,
        /**
         * For a response that is too large. etcd takes quadratic time to split one of many events.
         */
        WATCH_IN_FRAGMENTS,
        COPY
    }

    private final SessionLink link;
    private final Approach approach;
    private @Nullable SourceMonitor monitor;
    private @Nullable CopyTransfer copy;
    private long sourceBytes;
    private @Nullable RevisionStream stream;

    /** Exists once the session streams revisions. */
    private @Nullable MetadataSync metadata;

    FollowSession(SessionLink link, Approach approach) {
        this.link = link;
        this.approach = approach;
    }

    /**
     * @param known what this member has learned since the standby's log last recorded it
     */
    void start(Supplier<SourceMark> known) {
        link.supervise(link.claim().thenCompose(_ -> follow(new SourceMonitor(link, known.get()))));
    }

    private CompletableFuture<Void> follow(SourceMonitor source) {
        monitor = source;
        return source.check()
                .thenCompose(_ -> HistoryAdoption.adoptDue(link, source.description().histories()))
                .thenCompose(hasForked -> {
                    sourceBytes = source.description().bytes();
                    link.supervise(source.run());
                    // A fork is what has ended the previous session's watch.
                    boolean resumes =
                            link.state().hasCopy() && (approach != Approach.COPY || hasForked);
                    return link.ask(SourceConnection::costs)
                            .thenCompose(
                                    costs -> resumes ? resume(source, costs) : copy(source, costs));
                })
                .thenCompose(reader -> {
                    metadata = new MetadataSync(link);
                    stream = new RevisionStream(link, source, metadata, reader, copy != null);
                    copy = null;
                    stream.start();
                    return metadata.run();
                });
    }

    private CompletableFuture<WatchReader> resume(SourceMonitor source, Costs costs) {
        return new HistoryCheck(link).run().thenApply(_ -> watchFromStore(source, costs));
    }

    private WatchReader watchFromStore(SourceMonitor source, Costs costs) {
        return new WatchReader(
                link,
                source,
                costs,
                link.store().revision(),
                approach == Approach.WATCH_IN_FRAGMENTS);
    }

    /** The watch begins before the snapshot, because the source may compact during the copy. */
    private CompletableFuture<WatchReader> copy(SourceMonitor source, Costs costs) {
        WatchReader reader = new WatchReader(link, source, costs, source.sourceRevision(), false);
        copy = new CopyTransfer(link, source);
        return copy.run()
                .thenApply(_ -> {
                    if (reader.continues(link.store().revision())) {
                        return reader;
                    }
                    reader.close();
                    return watchFromStore(source, costs);
                });
    }

    /** Whether the standby has been close to the source in this session. */
    boolean hasCaughtUp() {
        return stream != null && stream.hasCaughtUp();
    }

    boolean isStreaming() {
        return metadata != null;
    }

    /** The bytes sent so far if a copy is in progress, and otherwise -1. */
    long copiedBytes() {
        return copy == null ? -1 : copy.sentBytes();
    }

    /** Null until the source's history is proven, or a copy of it has begun. */
    @Nullable SourceMark pollMark() {
        if (monitor != null && isStreaming()) {
            monitor.onApplied();
        }
        return monitor != null && (isStreaming() || copy != null) ? monitor.mark() : null;
    }

    /** The source's size as it has reported it; 0 before that. */
    long sourceBytes() {
        return sourceBytes;
    }

    /** Call it while the session streams. */
    CompletableFuture<Void> syncUsers(boolean exactly) {
        return Objects.requireNonNull(metadata).syncUsers(exactly);
    }

    /** Call it while the session streams. */
    PlannedPromotion promotion() {
        return new PlannedPromotion(
                link, Objects.requireNonNull(monitor), Objects.requireNonNull(metadata));
    }
}
