package io.jangada.server.etcd.lease;

import io.jangada.database.internal.timer.LeaseExpirer;
import io.jangada.database.internal.timer.LeaseExpirer.LeaseQuery;
import io.jangada.database.internal.timer.LeaseTimer;
import io.jangada.node.runtime.Clock;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.state.Replica;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Batches lease renewals and time-to-live queries and sends them to the leader, which alone tracks
 * lease deadlines. A batch costs one round trip, and is retried while there is no leader. A lone
 * query waits only for the batch in flight. Any thread submits queries, and they are sent in a turn
 * of the {@link LeaseTimer}.
 */
public final class LeaseRenewalBatcher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LeaseRenewalBatcher.class.getName());

    private static final long RETRY_NANOS = 50_000_000;

    /** How long a batch without a response holds back the next one. */
    private static final long OVERLAP_NANOS = 100_000_000;

    /** The most queries in one batch. */
    private static final int BATCH_QUERIES_MAX = 10_000;

    private static final int INLINE_QUERIES_MAX = 100;

    private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Sends a request to another member. The callback receives the response, or null on failure.
     */
    @FunctionalInterface
    public interface PeerRpc {
        void call(ServerId to, Bytes request, Duration timeout, Consumer<@Nullable Bytes> callback);
    }

    private final Replica replica;
    private final PeerRpc peerRpc;
    private final long timeoutNanos;
    private final long ttlSecondsMin;
    private final LeaseTimer timer;
    private final Clock clock;

    /** For each open keep-alive stream, the action that ends it. */
    private final Set<Runnable> streams = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    /** The other member that has answered none of the batches since {@code sinceNanos}. */
    private record Silence(ServerId leader, long sinceNanos) {}

    /** Null without a pending query. Only the timer thread writes it. */
    private volatile @Nullable Silence silence;

    /** One task serves many batches, because scheduling it wakes the timer thread. */
    private boolean isPingScheduled;

    private final BatchQueue newQueries;

    /**
     * Queries that the leader can resolve only when its state machine has caught up. It waits for
     * that only if a batch contains no renewal of a live lease, so these get batches of their own.
     */
    private final BatchQueue retriedQueries;

    /**
     * @param timeout how long a query is retried
     * @param electionTimeout the shortest TTL is one and a half times this, because no lease can be
     *     renewed during an election
     */
    public LeaseRenewalBatcher(
            Replica replica,
            LeaseTimer timer,
            Clock clock,
            PeerRpc peerRpc,
            Duration timeout,
            Duration electionTimeout) {
        this.replica = replica;
        this.peerRpc = peerRpc;
        this.timeoutNanos = timeout.toNanos();
        this.ttlSecondsMin = Math.max(1, Math.ceilDiv(electionTimeout.toMillis() * 3 / 2, 1000));
        this.timer = timer;
        this.clock = clock;
        this.newQueries = new BatchQueue();
        this.retriedQueries = new BatchQueue();
    }

    /** Returns the shortest TTL that is granted. */
    long ttlSecondsMin() {
        return ttlSecondsMin;
    }

    /** See {@link LeaseTimer#answerAtOnce}. */
    long answerAtOnce(LeaseQuery query) {
        long seconds = timer.answerAtOnce(query);
        countRenewal(query, seconds);
        return seconds;
    }

    private void countRenewal(LeaseQuery query, long seconds) {
        if (query.renew() && seconds > 0) {
            replica.counters().recordLeaseRenewal();
        }
    }

    /** Only the first query of a batch asks for a turn of the timer. */
    void submit(PendingQuery query) {
        query.deadlineNanos = clock.now() + timeoutNanos;
        if (newQueries.add(query) && !timer.execute(newQueries.send)) {
            fail(newQueries.take(Integer.MAX_VALUE));
        }
    }

    /** For how long a leader on another member has answered no query of this one. Any thread. */
    long leaderSilenceNanos() {
        Silence current = silence;
        return current != null && current.leader().equals(replica.leader())
                ? clock.now() - current.sinceNanos()
                : 0;
    }

    /**
     * Groups queries into batches. A batch that takes long, because the leader's state machine is
     * slow or the leader is gone, does not keep later renewals from reaching the leader in time.
     */
    private final class BatchQueue {
        /** Scheduled whenever a query waits. */
        private final Runnable send = this::sendNextBatch;

        /** Guarded by this. */
        private final ArrayDeque<PendingQuery> waiting = new ArrayDeque<>();

        // Owned by the timer thread.
        private final List<PendingQuery[]> inFlight = new ArrayList<>();
        private PendingQuery @Nullable [] latest;
        private long nextBatchNanos = clock.now();
        private boolean paused;

        /** Returns whether it is the only query that waits. */
        private synchronized boolean add(PendingQuery query) {
            waiting.add(query);
            return waiting.size() == 1;
        }

        private synchronized PendingQuery[] take(int countMax) {
            PendingQuery[] batch = new PendingQuery[Math.min(waiting.size(), countMax)];
            for (int i = 0; i < batch.length; i++) {
                batch[i] = waiting.remove();
            }
            return batch;
        }

        private synchronized boolean hasWaiting() {
            return !waiting.isEmpty();
        }

        private void sendNextBatch() {
            if (paused) {
                paused = false;
                timer.cancel(send);
            }
            long now = clock.now();
            if (closed) {
                fail(take(Integer.MAX_VALUE));
                inFlight.forEach(LeaseRenewalBatcher::fail);
                inFlight.clear();
            } else if (now - nextBatchNanos >= 0 && hasWaiting()) {
                send(take(BATCH_QUERIES_MAX), now);
            }
            if (hasWaiting()) {
                paused = timer.schedule(nextBatchNanos - now, send);
            }
        }

        private void send(PendingQuery[] batch, long now) {
            latest = batch;
            inFlight.add(batch);
            nextBatchNanos = now + OVERLAP_NANOS;
            Consumer<long @Nullable []> callback =
                    results -> runBatch(batch.length, () -> onResults(batch, results));
            try {
                sendToLeader(Arrays.stream(batch).map(each -> each.query).toList(), callback);
            } catch (RuntimeException | Error fault) {
                // The batch must complete, or its queries would never be retried.
                LOG.log(
                        System.Logger.Level.ERROR,
                        "sending lease renewals to the leader failed; retrying",
                        fault);
                callback.accept(null);
            }
        }

        @SuppressWarnings("ReferenceEquality")
        private void onResults(PendingQuery[] batch, long @Nullable [] results) {
            if (!inFlight.remove(batch)) {
                return;
            }
            long now = clock.now();
            if (batch == latest) {
                latest = null;
                boolean repeats = results == null || this == retriedQueries;
                nextBatchNanos = repeats ? now + RETRY_NANOS : now;
            }
            for (int i = 0; i < batch.length; i++) {
                if (results != null && results[i] != LeaseExpirer.RETRY) {
                    batch[i].onResult(results[i]);
                } else {
                    (results == null ? this : retriedQueries).retry(batch[i], now);
                }
            }
            if (results != null || (newQueries.isEmpty() && retriedQueries.isEmpty())) {
                endSilence();
            }
            sendNextBatch();
        }

        private void retry(PendingQuery query, long now) {
            // Behind a fence, no leader keeps the time of leases.
            if (now - query.deadlineNanos >= 0 || replica.isStandby()) {
                query.onResult(PendingQuery.UNKNOWN);
                return;
            }
            // Later retries do not postpone a batch that is already due in the future.
            if (now - nextBatchNanos >= 0) {
                nextBatchNanos = now + RETRY_NANOS;
            }
            if (add(query)) {
                timer.schedule(0, send);
            }
        }

        private boolean isEmpty() {
            return !hasWaiting() && inFlight.isEmpty();
        }
    }

    private static void fail(PendingQuery[] queries) {
        for (PendingQuery each : queries) {
            each.onResult(PendingQuery.UNKNOWN);
        }
    }

    private void sendToLeader(List<LeaseQuery> queries, Consumer<long @Nullable []> callback) {
        ServerId leader = replica.leader();
        if (leader == null) {
            callback.accept(null);
        } else if (leader.equals(replica.self())) {
            queryLocally(queries, callback);
        } else {
            awaitAnswerOf(leader);
            peerRpc.call(
                    leader,
                    encodeQueries(queries),
                    BATCH_TIMEOUT,
                    results ->
                            callback.accept(
                                    results == null
                                            ? null
                                            : decodeResults(results, queries.size())));
        }
    }

    private void awaitAnswerOf(ServerId leader) {
        Silence current = silence;
        if (current == null || !current.leader().equals(leader)) {
            silence = new Silence(leader, clock.now());
            isPingScheduled =
                    isPingScheduled || timer.schedule(OVERLAP_NANOS, this::pingSilentLeader);
        }
    }

    /**
     * A leader may keep a query until its state machine catches up, so a ping ends the silence too.
     */
    private void pingSilentLeader() {
        Silence current = silence;
        long waitNanos = current == null ? 0 : current.sinceNanos() + OVERLAP_NANOS - clock.now();
        isPingScheduled = waitNanos > 0 && timer.schedule(waitNanos, this::pingSilentLeader);
        if (current == null || waitNanos > 0) {
            return;
        }
        peerRpc.call(
                current.leader(),
                Bytes.EMPTY,
                BATCH_TIMEOUT,
                response -> {
                    if (response != null) {
                        timer.schedule(0, this::endSilence);
                    }
                });
    }

    private void endSilence() {
        silence = null;
    }

    private void queryLocally(List<LeaseQuery> queries, Consumer<long @Nullable []> callback) {
        timer.query(
                queries,
                results -> {
                    for (int i = 0; results != null && i < results.length; i++) {
                        countRenewal(queries.get(i), results[i]);
                    }
                    callback.accept(results);
                });
    }

    /**
     * Handles a batch of queries from another member. {@code callback} receives null if this member
     * does not own the leases.
     */
    public void handlePeerRequest(
            ServerId from, Bytes request, Consumer<@Nullable Bytes> callback) {
        List<LeaseQuery> queries = decodeQueries(request);
        Consumer<long @Nullable []> respond =
                results -> callback.accept(results == null ? null : encodeResults(results));
        if (!runBatch(queries.size(), () -> queryLocally(queries, respond))) {
            callback.accept(null);
        }
    }

    /** Requests and responses arrive on the Raft thread, which has no time for a large batch. */
    private boolean runBatch(int queries, Runnable work) {
        return queries <= INLINE_QUERIES_MAX ? timer.execute(work) : timer.schedule(0, work);
    }

    // Wire format. Each query is one byte (1 to renew, 0 to read) and the lease ID (8 bytes). Each
    // result is 8 bytes.

    private static final int QUERY_BYTES = 1 + Long.BYTES;

    private static Bytes encodeQueries(List<LeaseQuery> queries) {
        ByteBuffer buffer = ByteBuffer.allocate(queries.size() * QUERY_BYTES);
        for (LeaseQuery each : queries) {
            buffer.put((byte) (each.renew() ? 1 : 0)).putLong(each.id());
        }
        return Bytes.owned(buffer.array());
    }

    private static List<LeaseQuery> decodeQueries(Bytes bytes) {
        ByteBuffer buffer = bytes.buffer();
        List<LeaseQuery> queries = new ArrayList<>(buffer.remaining() / QUERY_BYTES);
        while (buffer.remaining() >= QUERY_BYTES) {
            queries.add(new LeaseQuery(buffer.get() == 1, buffer.getLong()));
        }
        return queries;
    }

    private static Bytes encodeResults(long[] results) {
        ByteBuffer buffer = ByteBuffer.allocate(results.length * Long.BYTES);
        buffer.asLongBuffer().put(results);
        return Bytes.owned(buffer.array());
    }

    private static long @Nullable [] decodeResults(Bytes bytes, int count) {
        long[] results = new long[count];
        if (bytes.size() != count * Long.BYTES) {
            return null;
        }
        bytes.buffer().asLongBuffer().get(results);
        return results;
    }

    /**
     * Registers a stream. {@code end} runs when this member stops, unless {@link #unregisterStream}
     * was called before.
     */
    void registerStream(Runnable end) {
        streams.add(end);
        if (closed) {
            end.run();
        }
    }

    void unregisterStream(Runnable end) {
        streams.remove(end);
    }

    /** Fails all pending queries and streams, so that clients move to other members. */
    @Override
    public void close() {
        closed = true;
        streams.forEach(Runnable::run);
        timer.schedule(0, newQueries.send);
        timer.schedule(0, retriedQueries.send);
    }
}
