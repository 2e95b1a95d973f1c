package io.jangada.server.etcd.rpc;

import com.google.protobuf.MessageLite;

import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.kv.auth.AuthStore;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.EtcdError;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the rate of requests and bytes per user on this member, across all of the user's
 * connections. Root is exempt, and there is no limit while authentication is disabled.
 *
 * <p>A single request beyond the rate is refused. A stream of requests carries other work, so it is
 * read more slowly instead.
 */
public final class UserRateLimiter {
    /** The mean time after which a stream asks for its turn again. */
    private static final long RETRY_MILLIS = 100;

    /** The size of a renewal with the longest lease ID. */
    private static final int RENEWAL_BYTES_MAX = 11;

    /** Each priority may overdraw the bucket further, so that a lower one cannot starve it. */
    enum Priority {
        CALL(0),
        STREAM(1),

        /** Does not wait for bytes either: one large put can use up those of many seconds. */
        RENEWAL(2);

        private final int overdraftSeconds;

        Priority(int overdraftSeconds) {
            this.overdraftSeconds = overdraftSeconds;
        }
    }

    private final Supplier<AuthStore> auth;
    private final Rate rate;
    private final LongSupplier clock;

    /** One bucket per user. Only root creates users, which bounds the map. */
    private final Map<String, TokenBucket> buckets = new ConcurrentHashMap<>();

    /**
     * What each user may send per second.
     *
     * @param requests request messages, including those on streams; 0 for no limit
     * @param bytes request bytes; 0 for no limit
     */
    public record Rate(long requests, long bytes) {
        boolean isUnlimited() {
            return requests == 0 && bytes == 0;
        }
    }

    /**
     * @param clock a monotonic clock in nanoseconds
     */
    public UserRateLimiter(Supplier<AuthStore> auth, Rate rate, LongSupplier clock) {
        this.auth = auth;
        this.rate = rate;
        this.clock = clock;
    }

    /** Returns whether the rate applies to this user now. */
    boolean limits(String user) {
        return !rate.isUnlimited() && !user.equals(AuthStore.ROOT) && isKnown(user);
    }

    /** Serves or refuses a call. Use it only if {@link #limits} is true for its user. */
    void serveWithinRate(ServiceCall call, String user) {
        if (!call.method().hasSingleRequest()) {
            new Pacer(call, bucketOf(user)).start();
            return;
        }
        call.awaitRequest(() -> {
            if (call.firstRequest() instanceof MessageLite request
                    && !tryAcquire(user, request.getSerializedSize())) {
                throw EtcdError.TOO_MANY_REQUESTS.exception();
            }
            call.serve();
        });
    }

    /**
     * Pays for each request before it asks the transport for it, so that no request waits here.
     * Owned by the call's event loop.
     */
    private static final class Pacer implements CallObserver {
        private final ServiceCall call;
        private final TokenBucket bucket;
        private Priority priority;
        private int unpaidDemand;
        private int paidDemand;
        private boolean retryScheduled;

        private Pacer(ServiceCall call, TokenBucket bucket) {
            this.call = call;
            this.bucket = bucket;
            this.priority =
                    Trait.KEEP_ALIVE.includes(call.method().name())
                            ? Priority.RENEWAL
                            : Priority.STREAM;
        }

        private void start() {
            call.whenEnded(() -> bucket.charge(-paidDemand, 0));
            call.observe(this);
            call.paceRequests(this::request);
            call.serve();
        }

        @Override
        public void onRequest(Object request) {
            int bytes = CallObserver.bytesOf(request);
            if (bytes > RENEWAL_BYTES_MAX) {
                priority = Priority.STREAM;
            }
            paidDemand--;
            bucket.charge(0, bytes);
        }

        private void request(int messages) {

            unpaidDemand += messages;
            while (unpaidDemand > 0 && !retryScheduled && !call.hasEnded()) {
                if (bucket.tryAcquire(0, priority)) {
                    unpaidDemand--;
                    paidDemand++;
                    call.readRequests(1);
                } else {
                    retryScheduled = true;
                    // At random, so that the same stream does not always come first.
                    long millis =
                            RETRY_MILLIS / 2 + ThreadLocalRandom.current().nextLong(RETRY_MILLIS);
                    var _ = call.schedule(this::retry, millis, TimeUnit.MILLISECONDS);
                }
            }
        }

        private void retry() {
            retryScheduled = false;
            request(0);
        }
    }

    private boolean isKnown(String user) {
        AuthStore.State state = auth.get().state();
        return state.enabled() && state.users().containsKey(user);
    }

    /** Returns whether the user may send a request of this size now, and charges it if so. */
    boolean tryAcquire(String user, long bytes) {
        return bucketOf(user).tryAcquire(bytes, Priority.CALL);
    }

    TokenBucket bucketOf(String user) {
        return buckets.computeIfAbsent(user, _ -> new TokenBucket(clock.getAsLong()));
    }

    /**
     * A user's token bucket, which holds one second's allowance. A request may exceed the remaining
     * bytes, or one larger than the rate could never pass; the next request then waits longer.
     */
    final class TokenBucket {
        private double requests = rate.requests();
        private double bytes = rate.bytes();
        private long refilledNanos;

        private TokenBucket(long now) {
            refilledNanos = now;
        }

        synchronized boolean tryAcquire(long requestBytes, Priority priority) {
            long now = clock.getAsLong();
            double seconds = (double) (now - refilledNanos) / TimeUnit.SECONDS.toNanos(1);
            refilledNanos = now;
            requests = Math.min((double) rate.requests(), requests + seconds * rate.requests());
            bytes = Math.min((double) rate.bytes(), bytes + seconds * rate.bytes());
            double overdraft = priority.overdraftSeconds;
            boolean lacksRequests =
                    rate.requests() > 0 && requests + overdraft * rate.requests() < 1;
            boolean lacksBytes = rate.bytes() > 0 && bytes + overdraft * rate.bytes() <= 0;
            if (lacksRequests || (lacksBytes && priority != Priority.RENEWAL)) {
                return false;
            }
            charge(1, requestBytes);
            return true;
        }

        private synchronized void charge(int requestCount, long requestBytes) {
            requests -= requestCount;
            bytes -= requestBytes;
        }
    }
}
