package io.jangada.simtools.load;

import io.jangada.client.internal.retry.Decision;
import io.jangada.client.internal.retry.Endpoints;
import io.jangada.client.internal.retry.Failure;
import io.jangada.client.internal.retry.Retry;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.node.Outcome;
import io.jangada.node.session.RequestId;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.history.ClientOperation;
import io.jangada.sim.internal.history.Condition;
import io.jangada.sim.internal.history.Request;
import io.jangada.sim.internal.history.Response;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One client of {@link KeyValueLoad}. It sends one request at a time, and retries on other members
 * with the product's retry policy until the request succeeds or times out.
 */
final class KeyValueClient {
    private static final long TIMEOUT_NANOS = 7_000_000_000L;

    private final KeyValueLoad load;
    private final Cluster<Result> cluster;
    private final LoadSize size;
    private final int number;
    private final Choice choice;
    private final Endpoints endpoints;
    private final @Nullable KeyValueSession session;

    /**
     * The last mod revision that this client saw of each key, for the comparisons of its
     * transactions.
     */
    private final TreeMap<String, Long> seenRevisions = new TreeMap<>();

    private long writeCount;

    /** The request in flight, as an operation with an unknown outcome. */
    private @Nullable ClientOperation inFlight;

    KeyValueClient(
            KeyValueLoad load,
            Cluster<Result> cluster,
            LoadSize size,
            int number,
            boolean usesSession) {
        this.load = load;
        this.cluster = cluster;
        this.size = size;
        this.number = number;
        this.session = usesSession ? new KeyValueSession(cluster) : null;
        this.choice = cluster.choice("client", number);
        this.endpoints = new Endpoints(cluster.members(), number % cluster.members());
    }

    boolean isIdle() {
        return inFlight == null;
    }

    @Nullable ClientOperation inFlight() {
        return inFlight;
    }

    void scheduleNext() {
        long pause = choice.between(0, 2 * size.pause());
        cluster.after(
                pause,
                () -> {
                    if (load.isResting(cluster.now())) {
                        scheduleNext();
                    } else if (!load.isStopped()) {
                        Request request = nextRequest();
                        inFlight = ClientOperation.unknown(number, request, cluster.now());
                        new RetriedRequest(request, cluster.now()).attempt();
                    }
                });
    }

    private Request nextRequest() {
        int kind = choice.below(100);
        String key = key();
        if (kind < 40) {
            return put(key);
        }
        if (kind < 70) {
            return new Request.Get(key);
        }
        if (kind < 78) {
            return new Request.Delete(key);
        }
        List<Condition> conditions =
                List.of(new Condition(key, seenRevisions.getOrDefault(key, 0L)));
        List<Request.Put> then = new ArrayList<>(List.of(put(key)));
        String other = key();
        if (!other.equals(key)) {
            then.add(put(other));
        }
        return new Request.Txn(conditions, then, List.of(key));
    }

    private String key() {
        return "k" + choice.below(size.keys());
    }

    private Request.Put put(String key) {
        String value = number + "." + ++writeCount;
        int bytes = choice.happens(0.05) ? choice.below(size.valueBytes()) : 0;
        return new Request.Put(key, value + "x".repeat(bytes));
    }

    /** One request with all its retries. */
    private final class RetriedRequest {
        private final Request request;
        private final long invoked;
        private final long deadline;
        private final boolean idempotent;
        private final @Nullable RequestId id;

        /** Whether an attempt in a session has ended with an unknown outcome. */
        private boolean mayHaveBeenApplied;

        private int attempts;
        private int timeouts;

        /**
         * Incremented whenever an attempt begins or ends, so that late responses and timeouts are
         * ignored.
         */
        private int generation;

        RetriedRequest(Request request, long invoked) {
            this.request = request;
            this.invoked = invoked;
            this.deadline = invoked + TIMEOUT_NANOS;
            boolean reads = request instanceof Request.Get;
            this.id = reads || session == null ? null : session.nextRequest();
            this.idempotent = reads || id != null;
        }

        void attempt() {
            attempts++;
            int attemptGeneration = ++generation;
            long now = cluster.now();
            int member = endpoints.next(now);
            long attemptTimeoutNanos =
                    Retry.STANDARD.attemptNanos(
                            idempotent, cluster.members(), timeouts, now, deadline);
            cluster.after(
                    attemptTimeoutNanos, () -> onFailure(attemptGeneration, member, Failure.SLOW));
            Consumer<Answer<Result>> done = answer -> onResponse(attemptGeneration, member, answer);
            if (request instanceof Request.Get get) {
                cluster.<Result>read(
                        member,
                        machine ->
                                KeyValueLoad.store(machine)
                                        .range(Range.of(HistoryMapper.keyRange(get.key()))),
                        done);
            } else if (session != null && id != null) {
                session.propose(member, id, command(), done);
            } else {
                cluster.propose(member, command(), answer -> done.accept(result(answer)));
            }
        }

        private Bytes command() {
            return ClientLoad.encode(HistoryMapper.command(request));
        }

        private static Answer<Result> result(Answer<Outcome.Applied<Result>> answer) {
            return switch (answer) {
                case Answer.Got(var applied) -> new Answer.Got<>(applied.result());
                case Answer.Failed(var how) -> new Answer.Failed<>(how);
            };
        }

        private void onResponse(int attemptGeneration, int member, Answer<Result> answer) {
            switch (answer) {
                case Answer.Failed(var how) -> onFailure(attemptGeneration, member, failureOf(how));
                case Answer.Got(var result) -> {
                    if (attemptGeneration == generation) {
                        endpoints.answered(member);
                        onSuccess(HistoryMapper.response(request, result));
                    }
                }
            }
        }

        private void onFailure(int attemptGeneration, int member, Failure how) {
            if (attemptGeneration != generation) {
                return;
            }
            int next = ++generation;
            mayHaveBeenApplied |= id != null && how != Failure.NOT_SENT && how != Failure.REFUSED;
            timeouts += how == Failure.SLOW ? 1 : 0;
            long now = cluster.now();
            endpoints.failed(member, now, choice.unit());
            int members = cluster.members();
            switch (Retry.STANDARD.decide(
                    idempotent, how, attempts, members, now, deadline, choice.unit())) {
                case Decision.Again(long delay) ->
                        cluster.after(
                                delay,
                                () -> {
                                    if (next == generation) {
                                        attempt();
                                    }
                                });
                case Decision.GiveUp(var outcome) ->
                        end(
                                outcome == Decision.Outcome.FAILED && !mayHaveBeenApplied
                                        ? ClientOperation.failed(number, request, invoked)
                                        : ClientOperation.unknown(number, request, invoked));
            }
        }

        private void onSuccess(Response response) {
            if (response.changed(request)) {
                request.keys().forEach(key -> seenRevisions.put(key, response.revision()));
            }
            response.reads().forEach(read -> seenRevisions.put(read.key(), read.modRevision()));
            end(ClientOperation.answered(number, request, invoked, cluster.now(), response));
        }

        private void end(ClientOperation operation) {
            generation++;
            inFlight = null;
            load.record(operation);
            scheduleNext();
        }
    }

    static Failure failureOf(Answer.Failure failure) {
        return switch (failure) {
            case NOT_SENT -> Failure.NOT_SENT;
            case UNAVAILABLE -> Failure.UNAVAILABLE;
            case REFUSED -> Failure.REFUSED;
        };
    }
}
