package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.memory.BatchedReservation;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.kv.Event;
import io.jangada.kv.Fork;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Refusal;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.watch.Watcher;
import io.jangada.server.etcd.activity.ActivitySampler;
import io.jangada.server.etcd.rpc.OpenCalls;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ServiceLimits;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * One client's watch stream and its watchers. Owned by the connection's event loop, except for
 * {@link #offer} and the related methods that the watch thread calls.
 *
 * <p>Unread responses are buffered up to a limit. Beyond it, the stream's watchers pause, holding
 * no events, until there is room. The stream stays open when the client half-closes it.
 */
final class WatchStream extends WatchingCall
        implements StreamObserver<WatchRequest>, WatchSender.Owner {
    /** The watch ID of a response that is about no watcher, or about all. */
    static final long NO_WATCH_ID = -1;

    /** Beyond this many, the ID of a stream's oldest compacted watcher is dropped. */
    private static final int COMPACTED_MAX = 10_000;

    /** The heap of one such ID. */
    private static final int COMPACTED_ID_BYTES = 80;

    /** Beyond this many waiting progress requests, further ones share their notifications. */
    private static final int PROGRESS_WAITING_MAX = 1000;

    /**
     * While fewer responses are queued, requests are read without waiting for the write in flight,
     * so that the next write carries all their responses.
     */
    private static final int READ_AHEAD_RESPONSES_MAX = 256;

    private final ServiceLimits limits;
    private final ActivitySampler activity;

    private final Future<?> progressTimer;
    private final WatchSendQueue queue;
    private final WatchSender sender;

    /** The watchers, which the watch thread may still hold after the call has ended. */
    private final BatchedReservation watcherMemory;

    /** Whether the next request waits until the responses to earlier ones are sent. */
    private boolean readingPaused;

    /** The user who opened the stream. The stream outlives the user's token. */
    private final String user;

    /** The auth revision at which the user's permissions were last checked for all watchers. */
    private long checkedAuthRevision;

    private final Map<Long, WatchSubscription> subscriptions = HashMap.newHashMap(1);
    private long nextId;

    /**
     * The IDs of watchers that a compaction ended. As in etcd, cancelling one still gets a
     * response.
     */
    private final LinkedHashSet<Long> compacted = new LinkedHashSet<>();

    /** The number of watchers ever created on this stream. */
    private long created;

    private boolean wakeScheduled;

    /** Whether the watch thread has a request for the whole stream's progress. */
    private boolean progressInFlight;

    /** The client's progress requests that wait for that one or for the client to read. */
    private int progressWaiting;

    /** Whether the watch thread has the periodic requests for progress. */
    private boolean periodicInFlight;

    /** The watchers that are paused for lack of room. */
    private final Set<WatchSubscription> paused = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean retryRequested = new AtomicBoolean();

    WatchStream(
            RequestExecutor executor,
            WatchDispatcher dispatcher,
            ServiceLimits limits,
            ActivitySampler activity,
            StreamObserver<WatchResponse> client) {
        super(executor, dispatcher, client);
        this.queue = new WatchSendQueue(call, dispatcher.eventsWaiting);
        this.watcherMemory =
                new BatchedReservation(
                        call.memory().client().newReservation(MemoryKind.STREAMS), 0, 0);
        this.sender = new WatchSender(queue, dispatcher.longWrites, out, call, this);
        this.limits = limits;
        this.activity = activity;

        long every = limits.progressInterval().toMillis();
        long first = every + ThreadLocalRandom.current().nextLong(1 + every / 10);
        this.progressTimer = call.repeat(this::sendPeriodicProgress, first, TimeUnit.MILLISECONDS);
        out.setOnReadyHandler(() -> call.execute(sender::drain));
        call.whenEnded(() ->
                call.execute(() -> {
                    end();
                    sender.releaseLastWrite();
                }));
        this.user = call.caller().name();
        this.checkedAuthRevision = executor.guard().readRestrictedRevision();
        open();
        out.disableAutoRequest();
        out.request(1);
    }

    /**
     * Ends the whole stream, as if the member had stopped, if the user lost the permission for any
     * watcher. The client then creates its watchers again and gets a result for each. Some clients
     * do not notice when a single watcher is cancelled.
     */
    @Override
    protected void enforcePermissions() {
        long now = executor.guard().readRestrictedRevision();
        if (now != checkedAuthRevision
                && subscriptions.values().stream()
                        .anyMatch(each ->
                                executor.guard().checkExistingWatch(user, each.keyRange) != null)) {
            fail(EtcdError.STOPPED.status());
        }
        checkedAuthRevision = now;
    }

    @Override
    public void onNext(WatchRequest request) {
        if (ended) {
            return; // A watcher created now would never be removed.
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> {
                WatchCreateRequest create = request.getCreateRequest();
                long revision = executor.replica().store().revision();
                if (Fork.isFromLaterJump(create.getStartRevision(), revision)) {
                    createAfterCatchingUp(create);
                    return;
                }
                create(create);
            }
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> {
                onProgressRequest(request);
                return;
            }
            case REQUESTUNION_NOT_SET -> {} // etcd also ignores an empty request.
        }
        readingPaused = true;
        resumeReading();
    }

    /** The store cancels a watch from a later jump, and a lagging one would err about that. */
    private void createAfterCatchingUp(WatchCreateRequest request) {
        Runnable create =
                () -> {
                    if (!ended) {
                        create(request);
                        readingPaused = true;
                        resumeReading();
                    }
                };
        executor.afterRead(
                call,
                error -> fail(error.status()),
                executor.afterSource(call, _ -> create.run(), create));
    }

    private void resumeReading() {
        if (readingPaused && !ended && !queue.isOverdrawn()) {
            readingPaused = false;
            if (queue.size() < READ_AHEAD_RESPONSES_MAX) {
                out.requestEvenIfNotReady();
            } else {
                out.request(1);
            }
        }
    }

    private void create(WatchCreateRequest request) {
        long revision = executor.replica().store().revision();
        KeyRange keyRange = keyRange(request);
        long id = request.getWatchId();
        long from = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
        String refusal = denialReason(keyRange);
        if (refusal != null) {
            // An unauthorized client learns nothing else about its request.
        } else if (!keyRange.isSingleKey()
                && !keyRange.isOpen()
                && keyRange.end().compareTo(keyRange.key()) <= 0) {
            refusal = "mvcc: watcher range is empty";
        } else if (request.getStartRevision() < 0) {
            refusal = EtcdError.COMPACTED.text();
        } else if (id != 0 && subscriptions.containsKey(id)) {
            refusal = "mvcc: duplicate watch ID provided on the WatchStream";
        } else if (dispatcher.unreadable.isRefused(
                UnreadableWatches.Id.of(request, from), System.nanoTime())) {
            refusal = UnreadableWatches.REASON;
        } else if (!watcherMemory.tryAdd(WatchSubscription.heapBytes(keyRange))) {
            call.memory().client().account().reportShortage(MemoryKind.STREAMS);
            refusal = EtcdError.asGoStatusText(OpenCalls.noRoom(call));
        }
        call.observer().onStreamRequest(request, refusal);
        if (refusal != null) {
            send(
                    responseBuilder(NO_WATCH_ID, revision)
                            .setCreated(true)
                            .setCanceled(true)
                            .setCancelReason(refusal)
                            .build());
            return;
        }
        if (id == 0) {
            while (subscriptions.containsKey(nextId) || compacted.contains(nextId)) {
                nextId++;
            }
            id = nextId++;
        }
        WatchSubscription subscription =
                new WatchSubscription(this, id, request, limits.receiveBytesMax(), keyRange, from);
        subscriptions.put(id, subscription);
        boolean _ = forgetCompacted(id);
        created++;
        dispatcher.watches().add(subscription.watcher);
        send(responseBuilder(id, revision).setCreated(true).build());
        wakeDispatcherOnce();
    }

    /** Wakes the watch thread after all requests that have arrived together. */
    private void wakeDispatcherOnce() {
        if (!wakeScheduled) {
            wakeScheduled = true;
            call.execute(() -> {
                wakeScheduled = false;
                dispatcher.wake();
            });
        }
    }

    /** Returns why this client may not watch {@code keyRange}, or null if it may. */
    private @Nullable String denialReason(KeyRange keyRange) {
        Caller caller = call.callerOrNull();
        if (caller == null && executor.guard().isEnabled()) {
            return EtcdError.INVALID_TOKEN.asGoStatusText();
        }
        Refusal refusal =
                executor.guard()
                        .checkWatch(Objects.requireNonNullElse(caller, Caller.ANONYMOUS), keyRange);
        return refusal == null ? null : EtcdError.of(refusal).asGoStatusText();
    }

    private static KeyRange keyRange(WatchCreateRequest request) {
        ByteString first = request.getKey();
        Key key = first.isEmpty() ? KeyRange.ALL.key() : Key.copyOf(first.asReadOnlyByteBuffer());
        return KeyRange.of(key, Key.copyOf(request.getRangeEnd().asReadOnlyByteBuffer()));
    }

    private void cancel(long id) {
        WatchSubscription subscription = subscriptions.remove(id);
        if (subscription != null) {
            subscription.cancelled = true;
            remove(List.of(subscription));
        }
        if (subscription != null || forgetCompacted(id)) {
            long revision = executor.replica().store().revision();
            send(responseBuilder(id, revision).setCanceled(true).build());
        }
    }

    /** Removes watchers, and releases their memory when the watch thread has let go of them. */
    private void remove(Collection<WatchSubscription> watchers) {
        long bytes = 0;
        for (WatchSubscription each : watchers) {
            dispatcher.watches().remove(each.watcher);
            paused.remove(each);
            bytes += WatchSubscription.heapBytes(each.keyRange);
        }
        long released = bytes;
        dispatcher.afterRequests(() -> watcherMemory.subtract(released));
    }

    private boolean forgetCompacted(long id) {
        boolean known = compacted.remove(id);
        if (known) {
            watcherMemory.subtract(COMPACTED_ID_BYTES);
        }
        return known;
    }

    @SuppressWarnings("ReferenceEquality") // A client's request is equal to it.
    private void onProgressRequest(WatchRequest request) {
        if (request == OpenCalls.LAST_PROGRESS) {
            sendLastProgress();
        } else {
            sendStreamProgress(1);
            // etcd's Go client reads nothing while it cannot send, so both sides would wait.
            out.requestEvenIfNotReady();
        }
    }

    /**
     * Tells each watcher where to resume. etcd's 3.4 client resumes at the revision of a
     * notification and not after it, so a watcher that may have that revision's events gets none.
     */
    private void sendLastProgress() {
        for (WatchSubscription each : subscriptions.values()) {
            requestProgress(
                    List.of(each),
                    each.id,
                    1,
                    revision -> subscriptions.get(each.id) == each && each.isNew(revision));
        }
    }

    /**
     * Sends progress notifications for the whole stream, unless a watcher is behind. Each request
     * to the watch thread lists all watchers, so only one is in flight.
     */
    private void sendStreamProgress(int notifications) {
        if (progressInFlight || !out.isReady()) {
            progressWaiting = Math.min(progressWaiting + notifications, PROGRESS_WAITING_MAX);
            return;
        }
        progressInFlight = true;
        long before = created;
        requestProgress(
                List.copyOf(subscriptions.values()),
                NO_WATCH_ID,
                notifications,
                _ -> {
                    if (created == before) {
                        return true;
                    }
                    // A watcher created in the meantime may still lack past events, and the client
                    // would apply this notification to it too.
                    sendStreamProgress(notifications);
                    return false;
                });
        afterRequests(() -> {
            progressInFlight = false;
            sendWaitingProgress();
        });
    }

    private void sendWaitingProgress() {
        int waiting = progressWaiting;
        progressWaiting = 0;
        if (waiting > 0 && !ended) {
            sendStreamProgress(waiting);
        }
    }

    private void afterRequests(Runnable action) {
        dispatcher.afterRequests(() -> call.execute(action));
    }

    /**
     * Sends a progress notification for {@code targets}, if {@code stillValid} holds for its
     * revision when it is ready.
     */
    private void requestProgress(
            List<WatchSubscription> targets, long id, int notifications, LongPredicate stillValid) {
        if (targets.isEmpty()) {
            return;
        }
        List<Watcher> watchers = targets.stream().map(each -> each.watcher).toList();
        LongConsumer notify =
                revision -> {
                    WatchResponse response = responseBuilder(id, revision).build();
                    flushToEventLoop(); // earlier events come first
                    call.execute(() -> {
                        if (!ended && stillValid.test(revision)) {
                            for (int i = 0; i < notifications && !queue.isOverdrawn(); i++) {
                                send(response);
                            }
                        }
                    });
                };
        dispatcher.watches().progress(watchers, notify);
        dispatcher.wake();
    }

    /**
     * Sends the periodic progress notifications. Skips them while the client is not reading,
     * because they would pile up.
     */
    private void sendPeriodicProgress() {
        if (periodicInFlight || queue.size() > 0 || !out.isReady()) {
            return;
        }
        for (WatchSubscription each : List.copyOf(subscriptions.values())) {
            if (each.pollProgressDue()) {
                requestProgress(List.of(each), each.id, 1, _ -> subscriptions.get(each.id) == each);
                periodicInFlight = true;
            }
        }
        if (periodicInFlight) {
            afterRequests(() -> periodicInFlight = false);
        }
    }

    WatchResponse.Builder responseBuilder(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(executor.header(revision)).setWatchId(id);
    }

    /**
     * Queues the response with a watcher's events. Returns false if there is no room; the watcher
     * is then resumed when there is. Called on the watch thread.
     */
    boolean offer(WatchSubscription to, List<Event> events, long revision) {
        if (!queue.hasRoom()) {
            return pause(to);
        }
        EncodedWatchResponse whole = dispatcher.encode(events, revision, executor);
        dispatcher.scheduleFlush(this);
        return queue.tryStage(to, whole) || pause(to);
    }

    /** Like {@link #offer}, for events that are read while they are sent. */
    boolean offerLarge(WatchSubscription to, LargeWatchResponse response) {
        dispatcher.scheduleFlush(this);
        return queue.tryStageLarge(to, response) || pause(to);
    }

    private boolean pause(WatchSubscription watcher) {
        paused.add(watcher);
        // No write of this stream follows if it has drained meanwhile, or if others hold the
        // memory.
        if (!retryRequested.getAndSet(true)) {
            call.execute(() -> {
                retryRequested.set(false);
                sender.drain();
            });
        }
        return false;
    }

    /**
     * Hands all offered responses to the event loop in one task, because waking it for each watcher
     * costs more than the response. Called on the watch thread.
     *
     * @return the number of responses
     */
    int flushToEventLoop() {
        List<WatchSendQueue.Entry> responses = queue.takeStaged();
        if (responses.isEmpty()) {
            return 0;
        }
        call.execute(() -> {
            enforcePermissions(); // Permissions are at least as recent as these events.
            enqueue(responses);
            sender.drain();
        });
        return responses.size();
    }

    /** Queues the responses for sending, except those of cancelled watchers. */
    private void enqueue(List<WatchSendQueue.Entry> responses) {
        for (WatchSendQueue.Entry each : responses) {
            if (subscriptions.get(each.id()) == each.to()) {
                queue.add(each);
            } else {
                queue.release(List.of(each));
            }
        }
    }

    /** Cancels a watcher whose next revision has been compacted. */
    void cancelCompacted(WatchSubscription subscription, long compactRevision) {
        flushToEventLoop(); // earlier events come first
        call.execute(() -> {
            if (subscriptions.remove(subscription.id, subscription)) {
                remove(List.of(subscription));
                boolean _ = watcherMemory.forceAdd(COMPACTED_ID_BYTES);
                compacted.add(subscription.id);
                if (compacted.size() > COMPACTED_MAX) {
                    boolean _ = forgetCompacted(compacted.getFirst());
                }
                send(
                        responseBuilder(subscription.id, 0)
                                .setCanceled(true)
                                .setCompactRevision(compactRevision)
                                .build());
            }
        });
    }

    @Override
    public void onUnsendable(WatchSubscription watcher, long revision, String reason) {

        if (subscriptions.remove(watcher.id, watcher)) {
            remove(List.of(watcher));
            queue.addControl(
                    responseBuilder(watcher.id, revision)
                            .setCanceled(true)
                            .setCancelReason(reason)
                            .build(),
                    true);
        }
    }

    /** Sends a control response after all queued responses. */
    private void send(WatchResponse response) {
        if (!ended) {
            queue.addControl(response, false);
            sender.drain();
        }
    }

    @Override
    public void onEventsSent(WatchSubscription watcher, int events, int bytes) {
        dispatcher.eventsSent.add(events);
        activity.recordEvents(call, user, watcher.keyRange, events, bytes);
    }

    @Override
    public void onDrained() {
        resumeReading();
        sendWaitingProgress();
        if (paused.isEmpty() || !queue.tryResume(out.isReady(), sender::drain)) {
            return;
        }
        for (WatchSubscription each : List.copyOf(paused)) {
            // Remove it first: once resumed, it may pause and be added again.
            paused.remove(each);
            dispatcher.watches().resume(each.watcher);
        }
        dispatcher.wake();
    }

    /** The client has half-closed the stream. Its watchers continue. */
    @Override
    public void onCompleted() {}

    @Override
    public void onError(Throwable cause) {
        end();
    }

    @Override
    protected void onEnded() {
        progressTimer.cancel(false);

        remove(subscriptions.values());
        subscriptions.clear();
        watcherMemory.subtract((long) COMPACTED_ID_BYTES * compacted.size());
        compacted.clear();
        sender.close();
    }
}
