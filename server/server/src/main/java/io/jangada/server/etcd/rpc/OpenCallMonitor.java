package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServingState;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Ends the long-lived calls that a member can no longer serve, so that none stays silently stale.
 * {@link ServingTable} says when. Thread-safe.
 */
final class OpenCallMonitor {
    /** How long the watch thread has for a last progress notification. */
    private static final long LAST_PROGRESS_MILLIS = 100;

    /** A call that requires a leader ends after more than this many checks in a row find none. */
    private static final int LEADERLESS_CHECKS_MAX = 3;

    private final Replica replica;
    private final Set<OpenCall> calls = ConcurrentHashMap.newKeySet();

    private record OpenCall(
            ServiceCall call,
            MethodRules rules,
            ClientKind client,
            long startNanos,
            boolean startedUnready,
            boolean startedWritable) {}

    OpenCallMonitor(Replica replica) {
        this.replica = replica;
    }

    /** Watches a long-lived call until it ends. */
    void watch(ServiceCall call, MethodRules rules, ServingState start) {
        OpenCall open =
                new OpenCall(
                        call,
                        rules,
                        call.clientKind(),
                        System.nanoTime(),
                        start.cannotServe(),
                        !start.isReadOnly());
        calls.add(open);
        call.whenEnded(() -> calls.remove(open));
        ServingState state = replica.serving();
        if (state.cannotServe()) {
            review(open, state); // It may have changed just before the call was in the set.
        }
    }

    /** A partitioned member would never see the event that the call waits for. */
    void abortWithoutLeader(
            ServiceCall call, BooleanSupplier hasLeader, long electionTimeoutNanos) {
        AtomicInteger leaderless = new AtomicInteger();
        Runnable check =
                () -> {
                    if (hasLeader.getAsBoolean()) {
                        leaderless.set(0);
                    } else if (leaderless.incrementAndGet() > LEADERLESS_CHECKS_MAX) {
                        call.abort(EtcdError.NO_LEADER.status());
                    }
                };
        Future<?> checks = call.repeat(check, electionTimeoutNanos, TimeUnit.NANOSECONDS);
        call.whenEnded(() -> checks.cancel(false));
    }

    /** Must be called regularly while the member cannot serve, and when its cluster is fenced. */
    void review() {
        ServingState state = replica.serving();
        calls.forEach(open -> review(open, state));
    }

    /** Ends the calls whose login has ended. Each would otherwise notice at its next response. */
    void abortRevoked() {
        calls.forEach(open -> open.call.abortIfRevoked());
    }

    private void review(OpenCall open, ServingState state) {
        long ageNanos = System.nanoTime() - open.startNanos;
        boolean ends =
                ServingTable.endsAsReadOnly(state, open.rules, open.client, open.startedWritable)
                        || (state.cannotServe()
                                && ServingTable.endsAsStale(
                                        state,
                                        open.rules,
                                        open.client,
                                        open.startedUnready,
                                        ageNanos));
        if (ends && calls.remove(open)) {
            open.call.execute(() -> end(open, state.isReadable()));
        }
    }

    /**
     * A client resumes a watch after the last revision that it received. For a quiet key, that
     * revision may be compacted, so the member first sends the current one.
     */
    private void end(OpenCall open, boolean isReadable) {
        if (isReadable
                && open.client.failsOver()
                && open.rules.is(Trait.WATCH)
                && replica.store().compactRevision() > 0) {
            open.call.inject(OpenCalls.LAST_PROGRESS);
            Future<?> _ =
                    open.call.schedule(
                            () -> abort(open), LAST_PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            abort(open);
        }
    }

    /** A lock or a campaign has proposed its key, so its client must not simply repeat it. */
    private void abort(OpenCall open) {
        ServingState state = replica.serving();
        Status status =
                state.access() == ServingState.Access.FENCED
                        ? Status.UNAVAILABLE.withDescription(EtcdError.READ_ONLY.text())
                        : ServingTable.refusal(state);
        open.call.abort(
                open.rules.isUnary() && status.getCode() == Status.Code.UNAVAILABLE
                        ? EtcdError.TIMED_OUT.status()
                        : status);
    }
}
