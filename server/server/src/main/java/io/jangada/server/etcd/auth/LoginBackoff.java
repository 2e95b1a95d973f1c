package io.jangada.server.etcd.auth;

import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Slows down password guessing. After a few failed logins for one user, or more for all users
 * together, each further failure from the same address doubles the delay of logins from that
 * address. A user is never locked out: other addresses are not affected, and the longest delay is
 * shorter than clients' timeouts. Thread-safe.
 */
final class LoginBackoff {
    /** The failures for one user at which delays begin. */
    static final int FREE_FAILURES_PER_USER = 5;

    /** The failures for all users together at which delays begin. */
    static final int FREE_FAILURES_PER_ADDRESS = 100;

    static final Duration FIRST_DELAY = Duration.ofMillis(100);
    static final Duration DELAY_MAX = Duration.ofSeconds(2);

    /** The most attempts that wait at the same time. More would allow guessing in parallel. */
    static final int WAITING_MAX = 10;

    /** Beyond this many entries, the least recently used one is evicted. */
    private static final int ENTRIES_MAX = 10_000;

    /** Only this many characters of a user name are compared. Real names are shorter. */
    private static final int NAME_LENGTH_MAX = 100;

    private final LongSupplier clock;

    private final Map<LoginSource, LoginFailures> failuresBySource =
            new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<LoginSource, LoginFailures> eldest) {
                    return size() > ENTRIES_MAX;
                }
            };

    /** The key that failures are counted under. An empty {@code user} stands for all users. */
    private record LoginSource(InetAddress from, String user) {
        static List<LoginSource> of(InetAddress from, String user) {
            return List.of(
                    new LoginSource(
                            from, user.substring(0, Math.min(user.length(), NAME_LENGTH_MAX))),
                    new LoginSource(from, ""));
        }

        int freeFailures() {
            return user.isEmpty() ? FREE_FAILURES_PER_ADDRESS : FREE_FAILURES_PER_USER;
        }
    }

    private static final class LoginFailures {
        int count;
        int waiting;
        boolean delayed;

        /** When the next attempt may be checked. */
        long nextAttemptNanos;
    }

    /**
     * @param clock a monotonic clock like {@link System#nanoTime}
     */
    LoginBackoff(LongSupplier clock) {
        this.clock = clock;
    }

    private List<LoginFailures> delayedEntries(InetAddress from, String user) {
        return LoginSource.of(from, user).stream()
                .map(failuresBySource::get)
                .filter(Objects::nonNull)
                .filter(each -> each.delayed)
                .toList();
    }

    /**
     * Registers a login attempt.
     *
     * @return the nanoseconds to wait before checking the password, after which the caller must
     *     call {@link #finishWaiting}; 0 for no wait; -1 if too many attempts are waiting
     */
    synchronized long attempt(InetAddress from, String user) {
        List<LoginFailures> failures = delayedEntries(from, user);
        long now = clock.getAsLong();
        long wait =
                failures.stream().mapToLong(each -> each.nextAttemptNanos - now).max().orElse(0);
        if (wait <= 0) {
            return 0;
        }
        if (failures.stream().anyMatch(each -> each.waiting >= WAITING_MAX)) {
            return -1;
        }
        failures.forEach(each -> each.waiting++);
        return wait;
    }

    /** Records that a delayed attempt has finished waiting. */
    synchronized void finishWaiting(InetAddress from, String user) {
        delayedEntries(from, user).forEach(each -> each.waiting = Math.max(0, each.waiting - 1));
    }

    /** Records a login with a wrong password. */
    synchronized void recordFailure(InetAddress from, String user) {
        for (LoginSource each : LoginSource.of(from, user)) {
            LoginFailures failures =
                    failuresBySource.computeIfAbsent(each, _ -> new LoginFailures());
            int excess = ++failures.count - each.freeFailures();
            if (excess >= 0) {
                long delayNanos = FIRST_DELAY.toNanos() << Math.min(excess, 20);
                failures.delayed = true;
                failures.nextAttemptNanos =
                        clock.getAsLong() + Math.min(DELAY_MAX.toNanos(), delayNanos);
            }
        }
    }

    /** Records a login with the right password, which clears the failures. */
    synchronized void recordSuccess(InetAddress from, String user) {
        LoginSource.of(from, user).forEach(failuresBySource::remove);
    }
}
