package io.jangada.standby.follow;

import io.jangada.kv.KeyValue;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.Spool;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.source.StandbyException.Kind;

import org.jspecify.annotations.Nullable;

/**
 * Reads a watch of the source into a queue as fast as it arrives, whatever the standby does
 * meanwhile. A watch that stays in sync costs the source little, and no compaction ends it.
 */
final class WatchReader {
    private static final int STALL_CHECKS_MAX = 15;

    /** The end of a revision, and how many keys the watch's events up to it have added. */
    record Boundary(long revision, long growth) {}

    final Spool spool;
    final EventQueue queue;

    private final SessionLink link;
    private final SourceMonitor monitor;
    private final CatchUpCost cost;
    private final SourceConnection.Watch watch;
    private final long startRevision;
    private Runnable listener = () -> {};

    /** What the queue has no room for yet, or null. */
    private SourceConnection.@Nullable Events response;

    private Boundary received;
    private Boundary complete;
    private @Nullable StandbyException end;
    private boolean hasJumped;
    private int silentChecks;

    /** Starts to read the revisions after {@code startRevision}, unless a copy costs less. */
    WatchReader(
            SessionLink link,
            SourceMonitor monitor,
            SourceConnection.Costs costs,
            long startRevision,
            boolean inFragments) {
        this.link = link;
        this.monitor = monitor;
        this.startRevision = startRevision;
        cost =
                new CatchUpCost(
                        costs, link.store().bytes(), monitor.sourceRevision() - startRevision);
        spool = link.connection().newSpool();
        queue = new EventQueue(spool, link.context.pieceBytes());
        complete = received = new Boundary(startRevision, 0);
        watch = link.connection().watch(startRevision + 1, inFragments);
        fetchUnlessBehind(monitor.sourceRevision());
    }

    /** Runs {@code next} after each response, and when the watch has ended. */
    void listen(Runnable next) {
        listener = next;
    }

    private void fetchUnlessBehind(long sourceRevision) {
        long backlog = sourceRevision - received.revision;
        if (cost.prefersCopy(backlog)) {
            stop(
                    new StandbyException(
                            Kind.BEHIND,
                            "the standby is %d revisions behind, and a watch of those would slow the source down"
                                    .formatted(backlog)));
            return;
        }
        link.supervise(
                link.scope
                        .await(watch.next())
                        .handle((events, thrown) -> {
                            onResponse(events, thrown);
                            return true;
                        }));
    }

    private void onResponse(SourceConnection.@Nullable Events events, @Nullable Throwable thrown) {
        if (end != null) {
            return;
        }
        silentChecks = 0;
        response = events;
        if (thrown != null) {
            stop(StandbyException.of(thrown));
        }
        resume();
        listener.run();
    }

    /** Continues to read if the queue has room again. */
    void resume() {
        SourceConnection.Events events = response;
        if (events == null) {
            return;
        }
        while (end == null && events.events().hasNext() && queue.makeRoom()) {
            add(events.events().next());
        }
        if (end == null && !events.events().hasNext()) {
            response = null;
            complete = events.isFragment() ? complete : received;
            long replayed = events.replayRevision();
            fetchUnlessBehind(replayed == 0 ? 0 : Math.max(replayed, monitor.sourceRevision()));
        }
    }

    private void add(KeyValue event) {
        long revision = event.modRevision();
        if (revision == received.revision + 1) {
            complete = received;
        } else if (revision != received.revision || revision == complete.revision) {
            // Each revision changes a key, so the source has forked, or etcd has dropped the
            // deletes of one.
            hasJumped = true;
            complete = revision > received.revision ? received : complete;
            stop(
                    new StandbyException(
                            Kind.COMPACTED,
                            "the source's watch went from revision %d to %d"
                                    .formatted(received.revision, revision)));
            return;
        }
        cost.observe(event, revision != received.revision);
        received = new Boundary(revision, received.growth + growthOf(event));
        queue.add(event);
    }

    static int growthOf(KeyValue event) {
        return event.isTombstone() ? -1 : event.version() == 1 ? 1 : 0;
    }

    private void stop(StandbyException why) {
        end = why;
        response = null;
        watch.cancel();
    }

    void close() {
        stop(StandbyException.failed("the watch is closed"));
        spool.close();
    }

    /** Call it once a second. It throws if the source has owed a revision for too long. */
    void checkProgress() {
        boolean isOwed =
                end == null && response == null && monitor.sourceRevision() > complete.revision;
        silentChecks = isOwed ? silentChecks + 1 : 0;
        if (silentChecks > STALL_CHECKS_MAX) {
            throw new StandbyException(
                    Kind.UNWATCHABLE,
                    "the source's watch does not deliver revision " + (complete.revision + 1));
        }
    }

    /** Whether the queue has the revision after this one, or may still get it. */
    boolean continues(long revision) {
        return startRevision <= revision && (end == null || complete.revision > revision);
    }

    /** The last revision of which all events have been queued. */
    Boundary complete() {
        return complete;
    }

    /** Whether reading waits for room in the queue. */
    boolean isPaused() {
        return response != null;
    }

    /** Why no more events will be queued, or null. */
    @Nullable StandbyException end() {
        return end;
    }

    boolean hasJumped() {
        return hasJumped;
    }
}
