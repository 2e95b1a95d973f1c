package io.jangada.server.etcd.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

import javax.crypto.KeyGenerator;
import javax.crypto.Mac;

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

    private final Set<ByteBuffer> fingerprints = new HashSet<>();
    private long clearedNanos;

    /**
     * Created at the first login, because loading the security providers would slow every start.
     */
    private @Nullable Mac mac;

    VerifiedPasswords(BiPredicate<String, String> fullCheck, LongSupplier nanoTime) {
        this.fullCheck = fullCheck;
        this.nanoTime = nanoTime;
        this.clearedNanos = nanoTime.getAsLong();
    }

    private static Mac newMac() {
        try {
            Mac keyed = Mac.getInstance("HmacSHA256");
            keyed.init(KeyGenerator.getInstance("HmacSHA256").generateKey());
            return keyed;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java runtime lacks HmacSHA256", missing);
        }
    }

    boolean matches(String password, String hash) {
        ByteBuffer fingerprint;
        synchronized (this) {
            if (mac == null) {
                mac = newMac();
            }
            long now = nanoTime.getAsLong();
            if (now - clearedNanos >= LIFETIME_NANOS || fingerprints.size() >= ENTRIES_MAX) {
                fingerprints.clear();
                clearedNanos = now;
            }
            // The stored hash is included, so a change of the password takes effect at once.
            String both = hash.length() + ":" + hash + password;
            fingerprint = ByteBuffer.wrap(mac.doFinal(both.getBytes(UTF_8)));
            if (fingerprints.contains(fingerprint)) {
                return true;
            }
        }
        if (!fullCheck.test(password, hash)) {
            return false;
        }
        synchronized (this) {
            fingerprints.add(fingerprint);
        }
        return true;
    }
}
