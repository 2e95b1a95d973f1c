package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Implements etcd's require-leader option, the metadata {@code hasleader}. Such a call is rejected
 * at once while no leader is known. A long-lived call is aborted when there has been no leader for
 * a while, because a partitioned member would never see the event that it waits for.
 */
public final class RequireLeaderGate implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** A call is aborted after more than this many consecutive checks without a leader. */
    private static final int LEADERLESS_CHECKS_MAX = 3;

    /** The methods whose calls can last indefinitely. */
    static final Set<String> LONG_LIVED_METHODS =
            List.of(
                            WatchGrpc.getWatchMethod(),
                            LeaseGrpc.getLeaseKeepAliveMethod(),
                            LockGrpc.getLockMethod(),
                            ElectionGrpc.getCampaignMethod(),
                            ElectionGrpc.getObserveMethod())
                    .stream()
                    .map(MethodDescriptor::getFullMethodName)
                    .collect(Collectors.toUnmodifiableSet());

    private final Replica replica;
    private final long electionTimeoutNanos;

    public RequireLeaderGate(Replica replica, Duration electionTimeout) {
        this.replica = replica;
        this.electionTimeoutNanos = electionTimeout.toNanos();
    }

    /**
     * The Go client logs in before each stream, with that stream's metadata. Only the stream can
     * tell its application that there is no leader.
     */
    static boolean requiresLeader(String method, Metadata metadata) {
        return "true".equals(metadata.get(HAS_LEADER))
                && !(method.equals(LocalFallback.LOGIN)
                        && CallContext.current().clientKind() == ClientKind.GO);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (!requiresLeader(call.getMethodDescriptor().getFullMethodName(), metadata)) {
            return next.startCall(call, metadata);
        }
        if (replica.leader() == null) {
            return EtcdError.NO_LEADER.reject(call);
        }
        return LONG_LIVED_METHODS.contains(call.getMethodDescriptor().getFullMethodName())
                ? startWithLeaderCheck(call, metadata, next)
                : next.startCall(call, metadata);
    }

    /** Starts a call that is aborted when there is no leader for too long. */
    private <Q, A> ServerCall.Listener<Q> startWithLeaderCheck(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        AbortableCall<Q, A> abortable = new AbortableCall<>(call);
        Runnable check =
                new Runnable() {
                    private int leaderless;

                    @Override
                    public void run() {
                        leaderless = replica.leader() == null ? leaderless + 1 : 0;
                        if (leaderless > LEADERLESS_CHECKS_MAX) {
                            abortable.abort(EtcdError.NO_LEADER.status());
                        }
                    }
                };
        Future<?> checks =
                CallContext.current().repeat(check, electionTimeoutNanos, TimeUnit.NANOSECONDS);
        return abortable.start(metadata, next, checks);
    }
}
