package io.jangada.server.etcd.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;

import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Caches successful password checks for up to a minute. Each etcdctl command logs in, within its
 * dial timeout of two seconds, so a burst of them cannot wait for one bcrypt each. A wrong password
 * is always checked in full.
 */
final class VerifiedPasswords {
    static final long LIFETIME_NANOS = TimeUnit.MINUTES.toNanos(1);
    static final int ENTRIES_MAX = 1024;

    private final BiPredicate<String, String> fullCheck;
    private final LongSupplier nanoTime;

    private final byte[] key = new byte[32];

    // Guarded by this.
    private final Set<HashCode> fingerprints = new HashSet<>();
    private long clearedNanos;

    VerifiedPasswords(BiPredicate<String, String> fullCheck, LongSupplier nanoTime) {
        this.fullCheck = fullCheck;
        this.nanoTime = nanoTime;
        this.clearedNanos = nanoTime.getAsLong();
        new SecureRandom().nextBytes(key);
    }

    boolean matches(String password, String hash) {
        // The stored hash is included, so a change of the password takes effect at once.
        HashCode fingerprint =
                Hashing.hmacSha256(key).hashString(hash.length() + ":" + hash + password, UTF_8);
        boolean matches = isKnown(fingerprint) || fullCheck.test(password, hash);
        if (matches) {
            synchronized (this) {
                fingerprints.add(fingerprint);
            }
        }
        return matches;
    }

    private synchronized boolean isKnown(HashCode fingerprint) {
        long now = nanoTime.getAsLong();
        if (now - clearedNanos >= LIFETIME_NANOS || fingerprints.size() >= ENTRIES_MAX) {
            fingerprints.clear();
            clearedNanos = now;
        }
        return fingerprints.contains(fingerprint);
    }
}
