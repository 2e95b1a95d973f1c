package io.jangada.server.etcd.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;

/**
 * A login that this member remembers: a simple token or a session of the console. It keeps the hash
 * of the password that was checked, so that a new password ends it. Thread-safe.
 */
class Login {
    /** The part of the token that is not secret. */
    final String name;

    final String user;
    private final byte[] token;
    private final String hash;
    volatile long lastUsedNanos;

    /** The use by which {@link SimpleTokens} orders this login. */
    long queuedNanos;

    Login(String name, String token, String user, String hash, long lastUsedNanos) {
        this.name = name;
        this.token = token.getBytes(UTF_8);
        this.user = user;
        this.hash = hash;
        this.lastUsedNanos = lastUsedNanos;
    }

    /** Compares in constant time. */
    final boolean matches(String presented) {
        return MessageDigest.isEqual(token, presented.getBytes(UTF_8));
    }

    final boolean isValidIn(AuthStore.State users) {
        return users.enabled() && AuthTokens.hasPassword(users, user, hash);
    }

    /** Returns the user and notes the use, or returns null if the login has ended. */
    final @Nullable Caller use(AuthStore.State users, long nowNanos, long ttlNanos) {
        if (nowNanos - lastUsedNanos > ttlNanos || !isValidIn(users)) {
            return null;
        }
        lastUsedNanos = nowNanos;
        return new Caller(user, users.revision());
    }
}
