package io.jangada.server.etcd.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.function.LongSupplier;

/**
 * The tokens of logins without a quorum or on a full disk. The password was checked against users
 * that may be stale, so only this process accepts such a token, and only while the user has that
 * password. A token is signed with a key in memory, so none is stored. Thread-safe.
 */
public final class LocalTokens {
    private static final String PREFIX = "local:";
    private static final int KEY_BYTES = 32;
    private static final HexFormat HEX = HexFormat.of();

    private final byte[] key = new byte[KEY_BYTES];
    private final LongSupplier clock;
    private final long ttlNanos;

    LocalTokens(SecureRandom random, LongSupplier clock, long ttlNanos) {
        random.nextBytes(key);
        this.clock = clock;
        this.ttlNanos = ttlNanos;
    }

    /** Whether {@code token} has the form of a local token of any member. */
    public static boolean isLocal(String token) {
        return token.startsWith(PREFIX);
    }

    public String issue(String user, String passwordHash) {
        return sign(user, clock.getAsLong(), passwordHash);
    }

    /** Returns the token's user, or null if the token is invalid or expired. */
    public @Nullable Caller caller(String token, AuthStore.State users) {
        String[] parts = token.split(":", -1);
        if (parts.length != 4) {
            return null;
        }
        try {
            String user = new String(HEX.parseHex(parts[1]), UTF_8);
            long issuedNanos = Long.parseLong(parts[2]);
            AuthStore.User account = users.users().get(user);
            boolean valid =
                    account != null
                            && clock.getAsLong() - issuedNanos <= ttlNanos
                            && MessageDigest.isEqual(
                                    sign(user, issuedNanos, account.hash()).getBytes(UTF_8),
                                    token.getBytes(UTF_8));
            return valid ? new Caller(user, users.revision()) : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private String sign(String user, long issuedNanos, String passwordHash) {
        String claims = PREFIX + HEX.formatHex(user.getBytes(UTF_8)) + ":" + issuedNanos + ":";
        return claims + Hashing.hmacSha256(key).hashString(claims + passwordHash, UTF_8);
    }
}
