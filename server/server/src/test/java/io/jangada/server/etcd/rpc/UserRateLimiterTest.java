package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

/** The token buckets per user, on a clock that the test advances. */
final class UserRateLimiterTest {
    private long now = 5;

    private UserRateLimiter limiter(long requests, long bytes) {
        return new UserRateLimiter(
                () -> {
                    throw new IllegalStateException(
                            "the token buckets must not read the auth store");
                },
                new UserRateLimiter.Rate(requests, bytes),
                () -> now);
    }

    private void advanceMillis(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static int admitted(UserRateLimiter limiter, String user, int attempts, long bytes) {
        int admitted = 0;
        for (int i = 0; i < attempts; i++) {
            admitted += limiter.tryAcquire(user, bytes) ? 1 : 0;
        }
        return admitted;
    }

    @Test
    void eachUserHasOwnRequestRate() {
        UserRateLimiter limiter = limiter(10, 0);
        assertThat(admitted(limiter, "ana", 50, 1 << 20)).isEqualTo(10);
        assertThat(admitted(limiter, "ben", 50, 1)).isEqualTo(10);
        advanceMillis(300);
        assertThat(admitted(limiter, "ana", 50, 1)).isEqualTo(3);
    }

    @Test
    void floodOfLowerPriorityLeavesRoomForHigher() {
        UserRateLimiter.TokenBucket bucket = limiter(10, 1000).bucketOf("ana");
        for (UserRateLimiter.Priority priority : UserRateLimiter.Priority.values()) {
            for (int i = 0; i < 10; i++) {
                assertThat(bucket.tryAcquire(1, priority)).isTrue();
            }
            assertThat(bucket.tryAcquire(1, priority)).isFalse();
        }
    }

    @Test
    void largeRequestDelaysNoRenewal() {
        UserRateLimiter.TokenBucket bucket = limiter(0, 1000).bucketOf("ana");
        assertThat(bucket.tryAcquire(1 << 20, UserRateLimiter.Priority.CALL)).isTrue();
        assertThat(bucket.tryAcquire(0, UserRateLimiter.Priority.STREAM)).isFalse();
        assertThat(bucket.tryAcquire(0, UserRateLimiter.Priority.RENEWAL)).isTrue();
    }

    @Test
    void unusedAllowanceDoesNotAccumulate() {
        UserRateLimiter limiter = limiter(10, 0);
        assertThat(admitted(limiter, "ana", 10, 1)).isEqualTo(10);
        advanceMillis(60_000);
        assertThat(admitted(limiter, "ana", 50, 1)).isEqualTo(10);
    }

    @Test
    void requestLargerThanRateDelaysNextRequests() {
        UserRateLimiter limiter = limiter(0, 1000);
        assertThat(limiter.tryAcquire("ana", 3000)).isTrue();
        advanceMillis(1999);
        assertThat(limiter.tryAcquire("ana", 1)).isFalse();
        advanceMillis(2);
        assertThat(limiter.tryAcquire("ana", 1)).isTrue();
    }
}
