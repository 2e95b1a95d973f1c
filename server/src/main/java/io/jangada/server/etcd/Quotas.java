package io.jangada.server.etcd;

import com.google.protobuf.MessageLite;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.kv.auth.AuthStore;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Refuses users who ask more of this member than is theirs, over however many connections they do
 * so. Root may ask anything, and so may everybody as long as nobody has to say who he is.
 */
public final class Quotas implements ServerInterceptor {
    private final Supplier<AuthStore> auth;
    private final Rate rate;
    private final LongSupplier clock;

    /** By user, of whom there are as many as root made. */
    private final Map<String, Left> users = new ConcurrentHashMap<>();

    /**
     * What each user may send in a second.
     *
     * @param requests messages, also on a stream; 0 for any number
     * @param bytes of requests; 0 for any number
     */
    public record Rate(long requests, long bytes) {
        boolean isNone() {
            return requests == 0 && bytes == 0;
        }
    }

    /**
     * @param clock in nanoseconds
     */
    Quotas(Supplier<AuthStore> auth, Rate rate, LongSupplier clock) {
        this.auth = auth;
        this.rate = rate;
        this.clock = clock;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String user = Authentication.caller(Call.current()).name();
        ServerCall.Listener<Q> listener = next.startCall(call, metadata);
        if (rate.isNone() || user.equals(AuthStore.ROOT) || !isKnown(user)) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            private boolean refused;

            @Override
            public void onMessage(Q request) {
                if (refused) {
                    return;
                }
                if (takes(user, ((MessageLite) request).getSerializedSize())) {
                    super.onMessage(request);
                } else {
                    refused = true;
                    call.close(Words.TOO_MANY_REQUESTS.exception().getStatus(), new Metadata());
                    // Or a stream would go on, for nobody.
                    super.onCancel();
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onCancel() {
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

    private boolean isKnown(String user) {
        AuthStore.State state = auth.get().state();
        return state.enabled() && state.users().containsKey(user);
    }

    /** Whether a user may ask that now; then it is counted. */
    boolean takes(String user, long bytes) {
        return users.computeIfAbsent(user, _ -> new Left(clock.getAsLong())).takes(bytes);
    }

    /**
     * What a user has left: what he does not use in a second is lost. A request may be larger than
     * what is left, or nobody could ever send one that is larger than the rate; the next then waits
     * for longer.
     */
    private final class Left {
        private double requests = rate.requests();
        private double bytes = rate.bytes();
        private long seen;

        private Left(long now) {
            seen = now;
        }

        private synchronized boolean takes(long asked) {
            long now = clock.getAsLong();
            double seconds = (double) (now - seen) / TimeUnit.SECONDS.toNanos(1);
            seen = now;
            requests = Math.min((double) rate.requests(), requests + seconds * rate.requests());
            bytes = Math.min((double) rate.bytes(), bytes + seconds * rate.bytes());
            if ((rate.requests() > 0 && requests < 1) || (rate.bytes() > 0 && bytes <= 0)) {
                return false;
            }
            requests--;
            bytes -= asked;
            return true;
        }
    }
}
