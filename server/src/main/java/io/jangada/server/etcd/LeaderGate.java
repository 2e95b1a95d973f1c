package io.jangada.server.etcd;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Refuses at once what asks for a leader, by the metadata {@code hasleader}, while none is known,
 * and ends what waits for others when there is none for long: a member that is cut off hears
 * nothing of them.
 */
final class LeaderGate implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** After so many looks in a row that found none. */
    private static final int LEADERLESS_MAX = 3;

    /** The names of calls that may last for ever. */
    private static final Set<String> WAITING =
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
    private final long electionNanos;

    LeaderGate(Replica replica, Duration electionTimeout) {
        this.replica = replica;
        this.electionNanos = electionTimeout.toNanos();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (!"true".equals(metadata.get(HAS_LEADER))) {
            return next.startCall(call, metadata);
        }
        if (replica.leader() == null) {
            return Words.NO_LEADER.refuse(call);
        }
        return WAITING.contains(call.getMethodDescriptor().getFullMethodName())
                ? new Led<>(call).begin(metadata, next)
                : next.startCall(call, metadata);
    }

    /** A call that ends when there is no leader. All of it happens on its event loop. */
    private final class Led<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Future<?> looks;
        private ServerCall.@Nullable Listener<Q> service;
        private int without;
        private boolean refused;

        private Led(ServerCall<Q, A> call) {
            super(call);
            looks =
                    Call.current()
                            .eventLoop()
                            .scheduleAtFixedRate(
                                    this::look, electionNanos, electionNanos, TimeUnit.NANOSECONDS);
        }

        private ServerCall.Listener<Q> begin(Metadata metadata, ServerCallHandler<Q, A> next) {
            ServerCall.Listener<Q> listener = next.startCall(this, metadata);
            service = listener;
            return new SimpleForwardingServerCallListener<>(listener) {
                @Override
                public void onCancel() {
                    looks.cancel(false);
                    if (!refused) {
                        super.onCancel();
                    }
                }

                @Override
                public void onComplete() {
                    if (!refused) {
                        super.onComplete();
                    }
                }
            };
        }

        /** For the service it is as if the client had gone. */
        private void look() {
            without = replica.leader() == null ? without + 1 : 0;
            if (without > LEADERLESS_MAX && service != null) {
                looks.cancel(false);
                refused = true;
                Words.NO_LEADER.refuse(delegate());
                service.onCancel();
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!refused) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(A message) {
            if (!refused) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            looks.cancel(false);
            if (!refused) {
                super.close(status, trailers);
            }
        }
    }
}
