package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerReadiness;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Ends the long-lived calls that a member can no longer serve, so that none stays silently stale.
 * All end at once when the store cannot be read. While it merely falls behind, a call that its
 * client resumes elsewhere ends soon, and one whose end the application sees ends later.
 * Thread-safe.
 */
final class OpenCallMonitor {
    /** Longer than {@link RequireLeaderGate} takes, whose error a client may have asked for. */
    private static final int PATIENCE_ELECTION_TIMEOUTS = 5;

    /** A short election timeout makes no large command faster, and that delays all members. */
    private static final long PATIENCE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /** How long the watch thread has for a last progress notification. */
    private static final long LAST_PROGRESS_MILLIS = 100;

    private final Replica replica;
    private final ServerReadiness readiness;
    private final Set<OpenCall> calls = ConcurrentHashMap.newKeySet();

    /** What {@link #review} reads once for all calls. */
    private record MemberState(
            boolean cannotServe,
            boolean readOnly,
            boolean fenced,
            boolean readable,
            boolean soleMember,
            boolean hasLeader,
            boolean outlastedElection,
            long unreadyNanos) {}

    OpenCallMonitor(Replica replica) {
        this.replica = replica;
        this.readiness = replica.readiness();
    }

    /** Watches a long-lived call until it ends. */
    void watch(ServiceCall call, MethodRules rules) {
        OpenCall open = new OpenCall(call, rules);
        calls.add(open);
        call.whenEnded(() -> calls.remove(open));
        if (readiness.cannotServe()) {
            open.review(state()); // It may have changed just before the call was in the set.
        }
    }

    /** Must be called regularly while the member cannot serve, and when its cluster is fenced. */
    void review() {
        MemberState state = state();
        calls.forEach(call -> call.review(state));
    }

    /** Ends the calls whose login has ended. Each would otherwise notice at its next response. */
    void abortRevoked() {
        calls.forEach(open -> open.call.abortIfRevoked());
    }

    private MemberState state() {
        return new MemberState(
                readiness.cannotServe(),
                replica.isStandby(),
                replica.standby().isFenced(),
                readiness.admitsCalls(),
                replica.node().members().all().equals(Set.of(replica.self())),
                replica.leader() != null,
                readiness.hasOutlastedElection(),
                readiness.unreadyNanos());
    }

    /** A backup reads a fixed image, which only the alarm discredits. */
    boolean isBackupOfCorruptStore(String method) {
        StoreTrust trust = replica.trust();
        return method.equals(LocalFallback.BACKUP)
                && trust != StoreTrust.TRUSTED
                && trust != StoreTrust.UNCHECKED;
    }

    private final class OpenCall {
        private final ServiceCall call;
        private final MethodRules rules;
        private final ClientKind client;

        private final long startNanos = System.nanoTime();

        /** A call that the member took although it could not serve has no better place. */
        private final boolean startedUnready = readiness.cannotServe();

        private final boolean startedWritable = !replica.isStandby();

        OpenCall(ServiceCall call, MethodRules rules) {
            this.call = call;
            this.rules = rules;
            this.client = call.clientKind();
        }

        void review(MemberState state) {
            if ((isStoppedByFence(state) || (state.cannotServe() && isDue(state)))
                    && calls.remove(this)) {
                call.execute(() -> end(state.readable()));
            }
        }

        /**
         * A list that has begun reads a fixed revision, so it may finish. After a switchover the
         * cluster is a standby, which renews no lease and grants no lock.
         */
        private boolean isStoppedByFence(MemberState state) {
            String method = rules.name();
            return state.fenced()
                    ? rules.waitsForEvents() && StandbySteering.isStoppedByFence(method, client)
                    : state.readOnly()
                            && startedWritable
                            && (rules.isUnary() || method.equals(ClientSteering.KEEP_ALIVE));
        }

        private boolean isDue(MemberState state) {
            String method = rules.name();
            if (method.equals(LocalFallback.BACKUP)) {
                return isBackupOfCorruptStore(method);
            }
            if (!state.readable()) {
                return true;
            }
            if (state.soleMember()) {
                return false; // No store is newer than this one.
            }
            if (method.equals(ClientSteering.KEEP_ALIVE)) {
                // Otherwise its renewals succeed, or the stream notices that they do not.
                return client.failsOver() && !state.hasLeader() && state.outlastedElection();
            }
            if (!rules.waitsForEvents()) {
                return false;
            }
            if (isResumedByClient() && !startedUnready) {
                return state.outlastedElection();
            }
            long staleNanos = Math.min(state.unreadyNanos(), System.nanoTime() - startNanos);
            return staleNanos >= PATIENCE_ELECTION_TIMEOUTS * readiness.electionTimeoutNanos()
                    && staleNanos >= PATIENCE_NANOS_MIN;
        }

        /** Jangada's client also queues for a lock again, with a new lease. */
        private boolean isResumedByClient() {
            return client == ClientKind.JANGADA
                    || (client.failsOver() && rules.name().equals(ClientSteering.WATCH));
        }

        /**
         * A client resumes a watch after the last revision that it received. For a quiet key, that
         * revision may be compacted, so the member first sends the current one.
         */
        private void end(boolean readable) {
            if (readable
                    && client.failsOver()
                    && rules.name().equals(ClientSteering.WATCH)
                    && replica.store().compactRevision() > 0) {
                call.inject(OpenCalls.LAST_PROGRESS);
                Future<?> _ =
                        call.schedule(this::abort, LAST_PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                abort();
            }
        }

        /** A lock or a campaign has proposed its key, so its client must not simply repeat it. */
        private void abort() {
            boolean isFenced = replica.standby().isFenced();
            if (isFenced && client.isBalancedByGrpc()) {
                replica.standby().onClientSentAway();
            }
            Status status =
                    isFenced ? EtcdError.READ_ONLY.status() : ReadinessGate.refusal(replica);
            call.abort(
                    rules.isUnary() && status.getCode() == Status.Code.UNAVAILABLE
                            ? EtcdError.TIMED_OUT.status()
                            : status);
        }
    }
}
