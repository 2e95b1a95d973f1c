package io.jangada.standby.follow;

import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Promotes a standby whose source has stopped changing, once all of the source has arrived. */
final class PlannedPromotion {
    /** How long the source's revision has to stay the same, at least. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(1);

    private static final Duration CATCH_UP_POLL = Duration.ofMillis(20);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);
    private static final String ADVICE = "; stop its writers, and try again";

    private final SessionLink link;
    private final SourceMonitor monitor;
    private final MetadataSync metadata;

    PlannedPromotion(SessionLink link, SourceMonitor monitor, MetadataSync metadata) {
        this.link = link;
        this.monitor = monitor;
        this.metadata = metadata;
    }

    CompletableFuture<Void> run() {
        return monitor.check()
                .thenCompose(revision ->
                        link.scope
                                .sleep(QUIET_PERIOD)
                                .thenCompose(_ -> requireStillAt(revision))
                                .thenCompose(_ -> awaitRevision(revision))
                                .thenCompose(
                                        _ -> metadata.exclusively(() -> syncAndPromote(revision))));
    }

    private CompletableFuture<Void> requireStillAt(long revision) {
        return monitor.check()
                .thenAccept(now -> {
                    if (now != revision) {
                        throw StandbyException.refused(
                                "the source is still changing: its revision rose from %d to %d%s"
                                        .formatted(revision, now, ADVICE));
                    }
                });
    }

    private CompletableFuture<Void> awaitRevision(long revision) {
        long startNanos = link.context.clock().now();
        return Scope.repeat(() -> {
            long reached = link.store().revision();
            if (reached >= revision) {
                return CompletableFuture.completedFuture(false);
            }
            if (link.context.clock().now() - startNanos > CATCH_UP_TIMEOUT.toNanos()) {
                throw StandbyException.refused(
                        "the standby is at revision %d, and the source at %d; try again when it has caught up"
                                .formatted(reached, revision));
            }
            return link.scope.sleep(CATCH_UP_POLL).thenApply(_ -> true);
        });
    }

    private CompletableFuture<Void> syncAndPromote(long revision) {
        requireRoom();
        return metadata.sync(true)
                .thenCompose(synced ->
                        metadata.fingerprint().thenAccept(now -> requireSame(synced, now)))
                .thenCompose(_ -> requireStillAt(revision))
                .thenCompose(_ -> {
                    monitor.onApplied();
                    return link.propose(
                            new StandbyCommand.Promote(
                                    new StandbyState.Promotion(revision, 0), monitor.mark()));
                });
    }

    private void requireRoom() {
        long quotaBytes = link.context.host().quotaBytes();
        if (link.store().bytes() >= quotaBytes) {
            throw StandbyException.refused(
                    "the standby holds %d bytes, so its quota of %d would refuse all puts; raise --quota-backend-bytes, or compact the source"
                            .formatted(link.store().bytes(), quotaBytes));
        }
    }

    private static void requireSame(MetadataSync.Fingerprint synced, MetadataSync.Fingerprint now) {
        if (!now.equals(synced)) {
            String what = now.auth().equals(synced.auth()) ? "leases" : "users or roles";
            throw StandbyException.refused("the source is still changing its " + what + ADVICE);
        }
    }
}
