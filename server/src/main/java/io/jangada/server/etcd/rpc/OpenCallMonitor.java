package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.WatchProgressRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerReadiness;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

    private static final WatchRequest PROGRESS =
            WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build();

    private final Replica replica;
    private final ServerReadiness readiness;
    private final Set<OpenCall<?, ?>> calls = ConcurrentHashMap.newKeySet();

    /** What {@link #review} reads once for all calls. */
    private record MemberState(
            boolean readable,
            boolean soleMember,
            boolean hasLeader,
            boolean outlastedElection,
            long unreadyNanos) {}

    OpenCallMonitor(Replica replica) {
        this.replica = replica;
        this.readiness = replica.readiness();
    }

    static boolean isLongLived(MethodDescriptor<?, ?> method) {
        return method.getType() != MethodDescriptor.MethodType.UNARY
                || RequireLeaderGate.LONG_LIVED_METHODS.contains(method.getFullMethodName());
    }

    /** Starts a long-lived call, and watches it until it ends. */
    <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        OpenCall<Q, A> open = new OpenCall<>(call);
        CompletableFuture<Void> registration = new CompletableFuture<>();
        CompletableFuture<?> _ = registration.whenComplete((_, _) -> calls.remove(open));
        calls.add(open);
        if (readiness.cannotServe()) {
            open.review(state()); // It may have changed just before the call was in the set.
        }
        return open.abortable.start(metadata, next, registration);
    }

    /** Must be called regularly while the member cannot serve. */
    void review() {
        MemberState state = state();
        calls.forEach(call -> call.review(state));
    }

    private MemberState state() {
        return new MemberState(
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

    private final class OpenCall<Q, A> {
        private final AbortableCall<Q, A> abortable;
        private final CallContext context = CallContext.current();
        private final ClientKind client = context.clientKind();
        private final long startNanos = System.nanoTime();

        /** A call that the member took although it could not serve has no better place. */
        private final boolean startedUnready = readiness.cannotServe();

        OpenCall(ServerCall<Q, A> call) {
            abortable = new AbortableCall<>(call);
        }

        private String method() {
            return abortable.getMethodDescriptor().getFullMethodName();
        }

        void review(MemberState state) {
            if (isDue(state) && calls.remove(this)) {
                context.execute(() -> end(state.readable()));
            }
        }

        private boolean isDue(MemberState state) {
            String method = method();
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
            if (!RequireLeaderGate.LONG_LIVED_METHODS.contains(method)) {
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
                    || (client.failsOver() && method().equals(ClientSteering.WATCH));
        }

        /**
         * A client resumes a watch after the last revision that it received. For a quiet key, that
         * revision may be compacted, so the member first sends the current one.
         */
        @SuppressWarnings("unchecked") // The method determines the type of its requests.
        private void end(boolean readable) {
            if (readable
                    && client.failsOver()
                    && method().equals(ClientSteering.WATCH)
                    && replica.store().compactRevision() > 0) {
                abortable.inject((Q) PROGRESS);
                Future<?> _ =
                        context.schedule(this::abort, LAST_PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                abort();
            }
        }

        /** A lock or a campaign has proposed its key, so its client must not simply repeat it. */
        private void abort() {
            Status status = ReadinessGate.refusal(replica);
            boolean hasProposed =
                    abortable.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
            abortable.abort(
                    hasProposed && status.getCode() == Status.Code.UNAVAILABLE
                            ? EtcdError.TIMED_OUT.status()
                            : status);
        }
    }
}
