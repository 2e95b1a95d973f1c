package io.jangada.server.etcd.state;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The logins that this member's console has taken. Only this process knows them, so a sign-out ends
 * one for the whole cluster, without a log entry or a quorum. Thread-safe.
 *
 * <p>A token is {@code console:MEMBER:ID:SECRET}. Without its secret it is the session's name,
 * which is good only for signing out, so a page may keep it until that has succeeded.
 */
public final class ConsoleSessions {
    static final int SESSIONS_MAX = 1024;
    static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(12);

    private static final String PREFIX = "console:";
    private static final int RANDOM_BYTES = 16;

    private static final class Session extends Login {
        final long openedNanos;

        Session(String token, String user, String hash, long now) {
            super(nameOf(token), token, user, hash, now);
            this.openedNanos = now;
        }
    }

    private final Map<String, Session> byName = new ConcurrentHashMap<>();
    private final SecureRandom random;
    private final LongSupplier clock;
    private final long idleNanos;
    private final Runnable onEnded;

    /**
     * @param onEnded runs after sessions have ended
     */
    ConsoleSessions(SecureRandom random, LongSupplier clock, long idleNanos, Runnable onEnded) {
        this.random = random;
        this.clock = clock;
        this.idleNanos = idleNanos;
        this.onEnded = onEnded;
    }

    /** Whether {@code token} has the form of a session of any member. */
    public static boolean isSession(String token) {
        return token.startsWith(PREFIX);
    }

    /** Returns the token of a new session, for a user whose password has this hash. */
    public synchronized String open(ServerId self, String user, String passwordHash) {
        endIf(this::isExpired);
        if (byName.size() >= SESSIONS_MAX) {
            endOneOfBusiestUser();
        }
        String token = PREFIX + self + ":" + randomText() + ":" + randomText();
        byName.put(nameOf(token), new Session(token, user, passwordHash, clock.getAsLong()));
        return token;
    }

    private String randomText() {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** A user who logs in again and again must not sign the others out. */
    private void endOneOfBusiestUser() {
        Multiset<String> users = HashMultiset.create();
        byName.values().forEach(session -> users.add(session.user));
        long now = clock.getAsLong();
        byName.values().stream()
                .max(
                        Comparator.<Session>comparingInt(each -> users.count(each.user))
                                .thenComparingLong(each -> now - each.lastUsedNanos))
                .ifPresent(oldest -> endIf(oldest::equals));
    }

    private static String nameOf(String tokenOrName) {
        String[] parts = tokenOrName.split(":", 4);
        return parts.length < 4 ? tokenOrName : parts[0] + ":" + parts[1] + ":" + parts[2];
    }

    /** Returns the session's user and notes the use, or returns null if the token is invalid. */
    @Nullable Caller caller(String token, AuthStore.State users) {
        Session session = byName.get(nameOf(token));
        return session != null && session.matches(token) && !isExpired(session)
                ? session.use(users, clock.getAsLong(), idleNanos)
                : null;
    }

    /** Returns a test of whether the token's session is over, which does not count as a use. */
    public BooleanSupplier hasEnded(String token) {
        String name = nameOf(token);
        return () -> {
            Session session = byName.get(name);
            return session == null || isExpired(session);
        };
    }

    /**
     * Ends a session, if it still exists. Returns false if it is not from this member, so that it
     * may live on.
     */
    public boolean close(ServerId self, String tokenOrName) {
        if (byName.remove(nameOf(tokenOrName)) != null) {
            onEnded.run();
        }
        return tokenOrName.startsWith(PREFIX + self + ":");
    }

    /** Ends the sessions whose password is gone, and all if authentication is disabled. */
    void endInvalidated(AuthStore.State users) {
        endIf(session -> !session.isValidIn(users));
    }

    private boolean isExpired(Session session) {
        long now = clock.getAsLong();
        return now - session.lastUsedNanos > idleNanos
                || now - session.openedNanos > LIFETIME_NANOS;
    }

    private void endIf(Predicate<Session> test) {
        if (byName.values().removeIf(test)) {
            onEnded.run();
        }
    }
}
