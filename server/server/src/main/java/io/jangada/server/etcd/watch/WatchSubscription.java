package io.jangada.server.etcd.watch;

import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest.FilterType;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.watch.StoredEvents;
import io.jangada.kv.watch.Watcher;

import java.util.List;

/** One watcher that a client created on a stream. Turns its events into responses. */
final class WatchSubscription implements Watcher.Listener {
    /** The heap of one watcher without its keys, if it has its own range and is catching up. */
    private static final int WATCHER_BYTES = 416;

    final long id;
    final KeyRange keyRange;
    final Watcher watcher;

    /** The size from which a response is split; {@link Long#MAX_VALUE} for never. */
    final long messageBytesMax;

    /** Whether the client needs no more of its events. Owned by the event loop. */
    boolean cancelled;

    private final WatchStream stream;
    private final UnreadableWatches.Id identity;
    private final boolean progressNotify;

    /** Whether events were sent since the last call of {@link #pollProgressDue}. */
    private volatile boolean sentEvents;

    /** The revision of the last event that was sent, or the one before the watcher's start. */
    private volatile long lastEventRevision;

    WatchSubscription(
            WatchStream stream,
            long id,
            WatchCreateRequest request,
            int messageBytesMax,
            KeyRange keyRange,
            long from) {
        this.stream = stream;
        this.identity = UnreadableWatches.Id.of(request, from);
        this.id = id;
        this.progressNotify = request.getProgressNotify();
        this.messageBytesMax = request.getFragment() ? messageBytesMax : Long.MAX_VALUE;
        this.keyRange = keyRange;
        this.lastEventRevision = from - 1;
        this.watcher = narrow(new Watcher(keyRange, from, this), request);
    }

    private static Watcher narrow(Watcher all, WatchCreateRequest request) {
        Watcher watcher = request.getPrevKv() ? all : all.withoutPrevious();
        if (request.getFiltersList().contains(FilterType.NOPUT)) {
            watcher = watcher.withoutPuts();
        }
        return request.getFiltersList().contains(FilterType.NODELETE)
                ? watcher.withoutDeletes()
                : watcher;
    }

    /** The heap that a watcher of {@code keyRange} takes. */
    static long heapBytes(KeyRange keyRange) {
        return WATCHER_BYTES
                + HeapCost.ofArray(keyRange.key().size())
                + HeapCost.ofArray(keyRange.end().size());
    }

    /**
     * Starts a new progress interval. Returns whether the previous one was idle and the client
     * asked for progress notifications.
     */
    boolean pollProgressDue() {
        boolean quiet = !sentEvents;
        sentEvents = false;
        return quiet && progressNotify;
    }

    @Override
    public boolean events(List<Event> events, long revision) {
        return noteOffer(stream.offer(this, events, revision), events.getLast().kv().modRevision());
    }

    @Override
    public boolean largeEvents(StoredEvents events, long revision) {
        WatchResponse head = stream.responseBuilder(id, revision).build();
        return noteOffer(
                stream.offerLarge(this, new LargeWatchResponse(events, head, messageBytesMax)),
                revision);
    }

    /** Whether the client cannot have received an event of {@code revision} for this watcher. */
    boolean isNew(long revision) {
        return revision > lastEventRevision;
    }

    private boolean noteOffer(boolean accepted, long eventRevision) {
        if (accepted) {
            lastEventRevision = eventRevision;
            sentEvents = true;
        }
        return accepted;
    }

    @Override
    public void compacted(long compactRevision) {
        stream.cancelCompacted(this, compactRevision);
    }

    /** Ends the stream as unavailable, so that its client watches at another member. */
    @Override
    public boolean unreadable() {
        noteUnreadable();
        stream.stop();
        return true;
    }

    /** Any thread. */
    void noteUnreadable() {
        stream.dispatcher.unreadable.onFailure(identity, System.nanoTime());
    }
}
