package io.jangada.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;

/** The delays after failed logins, on a clock that the test advances. */
final class LoginBackoffTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private long now = Long.MAX_VALUE - 1000; // nanoTime may be about to overflow.
    private final LoginBackoff backoff = new LoginBackoff(() -> now);

    /** Tries a wrong password as soon as allowed. Returns the wait in milliseconds. */
    private long guess(String user) {
        long wait = backoff.attempt(HERE, user);
        assertThat(wait).isNotNegative();
        now += wait;
        if (wait > 0) {
            backoff.finishWaiting(HERE, user);
        }
        backoff.recordFailure(HERE, user);
        return TimeUnit.NANOSECONDS.toMillis(wait);
    }

    @Test
    void delayDoublesWithEachFailure() {
        for (int i = 0; i < LoginBackoff.FREE_FAILURES_PER_USER; i++) {
            assertThat(guess("root")).isZero();
        }
        for (long expected : new long[] {100, 200, 400, 800, 1600}) {
            assertThat(guess("root")).isEqualTo(expected);
        }
        assertThat(guess("root")).isEqualTo(2000);
        assertThat(guess("root")).isEqualTo(2000);
    }

    @Test
    void otherUsersAndAddressesAreNotDelayed() throws Exception {
        for (int i = 0; i < 10; i++) {
            guess("root");
        }
        assertThat(backoff.attempt(HERE, "ann")).isZero();
        assertThat(backoff.attempt(InetAddress.getByName("192.0.2.1"), "root")).isZero();
    }

    @Test
    void successfulLoginClearsDelay() {
        for (int i = 0; i < 10; i++) {
            guess("root");
        }
        backoff.recordSuccess(HERE, "root");
        assertThat(guess("root")).isZero();
    }

    /** The delay counts from the last failure, not from the next attempt. */
    @Test
    void attemptAfterDelayHasPassedDoesNotWait() {
        for (int i = 0; i < 20; i++) {
            guess("root");
        }
        now += LoginBackoff.DELAY_MAX.toNanos();
        assertThat(backoff.attempt(HERE, "root")).isZero();
    }

    /** A client with an outdated password must not lock out clients with the right one. */
    @Test
    void boundedNumberOfAttemptsWaitConcurrently() {
        for (int i = 0; i < 20; i++) {
            guess("root");
        }
        for (int i = 0; i < LoginBackoff.WAITING_MAX; i++) {
            assertThat(backoff.attempt(HERE, "root")).isEqualTo(LoginBackoff.DELAY_MAX.toNanos());
        }
        assertThat(backoff.attempt(HERE, "root")).isEqualTo(-1);
        backoff.finishWaiting(HERE, "root");
        assertThat(backoff.attempt(HERE, "root")).isPositive();
    }

    @Test
    void failuresAcrossManyUsersDelayWholeAddress() {
        for (int i = 0; i < LoginBackoff.FREE_FAILURES_PER_ADDRESS; i++) {
            assertThat(guess("name" + i)).isZero();
        }
        assertThat(guess("another")).isEqualTo(100);
        assertThat(backoff.attempt(HERE, "ann")).isPositive();
    }

    @Test
    void evictsOldestEntriesBeyondLimit() throws Exception {
        for (int i = 0; i < 10; i++) {
            guess("first");
        }
        for (int i = 0; i < 10_000; i++) {
            byte[] address = {10, 0, (byte) (i >> 8), (byte) i};
            backoff.recordFailure(InetAddress.getByAddress(address), "user");
        }
        assertThat(backoff.attempt(HERE, "first")).isZero();
    }
}
