package io.jangada.server.etcd.state;

import io.jangada.kv.auth.AuthStore;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The simple tokens by their index, their user and their last use. A use writes only to its token,
 * which moves in the queues when it reaches their front. Any thread may call {@link #find} and
 * {@link #hasAny}; the apply thread owns the rest.
 */
final class SimpleTokens {
    /**
     * A token with its user's password hash at the login, so that a password change invalidates it.
     */
    static final class SimpleToken {
        /** The token's suffix: the log index, which is not secret. */
        final String index;

        final String user;
        private final byte[] token;
        private final String hash;
        volatile long lastUsedNanos;

        /** The use by which the queues order this token. */
        private long queuedNanos;

        SimpleToken(String index, String token, String user, String hash, long lastUsedNanos) {
            this.index = index;
            this.token = token.getBytes(StandardCharsets.UTF_8);
            this.user = user;
            this.hash = hash;
            this.lastUsedNanos = lastUsedNanos;
        }

        /** Compares in constant time. */
        boolean matches(String presented) {
            return MessageDigest.isEqual(token, presented.getBytes(StandardCharsets.UTF_8));
        }

        boolean isValidIn(AuthStore.State state) {
            return AuthTokens.hasPassword(state, user, hash);
        }

        private int compareUse(SimpleToken other) {
            return queuedNanos == other.queuedNanos
                    ? index.compareTo(other.index)
                    : Long.signum(queuedNanos - other.queuedNanos);
        }
    }

    private final Map<String, SimpleToken> byIndex = new ConcurrentHashMap<>();
    private final TreeSet<SimpleToken> byUse = new TreeSet<>(SimpleToken::compareUse);
    private final Map<String, TreeSet<SimpleToken>> byUser = new ConcurrentHashMap<>();

    @Nullable SimpleToken find(String index) {
        return byIndex.get(index);
    }

    boolean hasAny(String user) {
        return byUser.containsKey(user);
    }

    int count(String user) {
        return hasAny(user) ? queueOf(user).size() : 0;
    }

    private SortedSet<SimpleToken> queueOf(String user) {
        return Objects.requireNonNull(byUser.get(user));
    }

    /** Returns false if the token replaces one with the same index. */
    boolean add(SimpleToken token) {
        SimpleToken replaced = byIndex.put(token.index, token);
        if (replaced != null) {
            dequeue(replaced);
        }
        enqueue(token);
        return replaced == null;
    }

    void remove(SimpleToken token) {
        byIndex.remove(token.index);
        dequeue(token);
    }

    private void enqueue(SimpleToken token) {
        token.queuedNanos = token.lastUsedNanos;
        byUse.add(token);
        byUser.computeIfAbsent(token.user, _ -> new TreeSet<>(SimpleToken::compareUse)).add(token);
    }

    private void dequeue(SimpleToken token) {
        byUse.remove(token);
        queueOf(token.user).remove(token);
        if (queueOf(token.user).isEmpty()) {
            byUser.remove(token.user);
        }
    }

    private void requeue(SimpleToken token) {
        byUse.remove(token);
        queueOf(token.user).remove(token);
        enqueue(token);
    }

    /** Returns a token that was last used before {@code nanos}, or null if there is none. */
    @Nullable SimpleToken findUnusedSince(long nanos) {
        while (!byUse.isEmpty() && byUse.first().queuedNanos - nanos < 0) {
            SimpleToken first = byUse.first();
            if (first.lastUsedNanos - nanos < 0) {
                return first;
            }
            requeue(first);
        }
        return null;
    }

    /** Returns a time before which no token was last used. */
    long oldestUseNanos(long now) {
        return byUse.isEmpty() ? now : byUse.first().queuedNanos;
    }

    /** The user must have a token. */
    SimpleToken leastRecentlyUsed(String user) {
        SortedSet<SimpleToken> queue = queueOf(user);
        // Bounded, because clients go on using their tokens.
        for (int left = queue.size();
                left > 0 && queue.first().queuedNanos != queue.first().lastUsedNanos;
                left--) {
            requeue(queue.first());
        }
        return queue.first();
    }

    /** Tests one token of each user, and returns all tokens of the users that match. */
    List<SimpleToken> ofUsers(Predicate<SimpleToken> test) {
        return byUser.values().stream()
                .filter(queue -> test.test(queue.first()))
                .flatMap(TreeSet::stream)
                .toList();
    }
}
