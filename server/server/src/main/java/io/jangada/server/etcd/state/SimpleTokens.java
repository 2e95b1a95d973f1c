package io.jangada.server.etcd.state;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The simple tokens by their log index, and each user's by their last use. A use writes only to its
 * token, which moves in the queue when it reaches the front. Any thread may call {@link #find} and
 * {@link #hasAny}; the apply thread owns the rest.
 */
final class SimpleTokens {
    private final Map<String, Login> byIndex = new ConcurrentHashMap<>();
    private final Map<String, TreeSet<Login>> byUser = new ConcurrentHashMap<>();

    private static int compareUse(Login one, Login other) {
        return one.queuedNanos == other.queuedNanos
                ? one.name.compareTo(other.name)
                : Long.signum(one.queuedNanos - other.queuedNanos);
    }

    @Nullable Login find(String index) {
        return byIndex.get(index);
    }

    boolean hasAny(String user) {
        return byUser.containsKey(user);
    }

    /** Any token with the same index must have been removed. */
    void add(Login token) {
        token.queuedNanos = token.lastUsedNanos;
        byIndex.put(token.name, token);
        byUser.computeIfAbsent(token.user, _ -> new TreeSet<>(SimpleTokens::compareUse)).add(token);
    }

    void remove(Login token) {
        byIndex.remove(token.name);
        byUser.computeIfPresent(
                token.user, (_, queue) -> queue.remove(token) && queue.isEmpty() ? null : queue);
    }

    /** Returns the name of each user with a token. */
    Set<String> users() {
        return byUser.keySet();
    }

    /** Returns the front of the user's queue, which may have been used since it was queued. */
    Login first(String user) {
        return queueOf(user).first();
    }

    int count(String user) {
        return hasAny(user) ? queueOf(user).size() : 0;
    }

    private SortedSet<Login> queueOf(String user) {
        return Objects.requireNonNull(byUser.get(user));
    }

    /** Moves a token to the place of its last use. */
    void requeue(Login token) {
        SortedSet<Login> queue = queueOf(token.user);
        queue.remove(token);
        token.queuedNanos = token.lastUsedNanos;
        queue.add(token);
    }

    /** The user must have a token. */
    Login leastRecentlyUsed(String user) {
        SortedSet<Login> queue = queueOf(user);
        // Bounded, because clients go on using their tokens.
        for (int left = queue.size();
                left > 0 && queue.first().queuedNanos != queue.first().lastUsedNanos;
                left--) {
            requeue(queue.first());
        }
        return queue.first();
    }
}
