package io.jangada.server.etcd.state;

import io.jangada.kv.auth.Caller;
import io.jsonwebtoken.Claims;
import io.jsonwebtoken.Jws;
import io.jsonwebtoken.JwtException;
import io.jsonwebtoken.JwtParser;
import io.jsonwebtoken.Jwts;
import io.jsonwebtoken.security.SecureDigestAlgorithm;

import org.jspecify.annotations.Nullable;

import java.security.Key;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import javax.crypto.SecretKey;

/**
 * Issues and verifies JSON Web Tokens with etcd's claims: the user, the auth revision and the
 * expiry. The tokens are self-contained, so members store none. A token older than the latest
 * change of users and roles is rejected, and its client logs in again. Thread-safe.
 */
public final class JwtTokens {
    private static final String USER = "username";
    private static final String REVISION = "revision";

    /** The size of the cache of verified tokens, whose signatures are not checked again. */
    private static final int CACHE_SIZE_MAX = 4096;

    private record VerifiedToken(Caller caller, Instant expiry) {}

    private final String method;
    private final @Nullable Key signingKey;
    private final JwtParser parser;
    private final Duration ttl;
    private final Map<String, VerifiedToken> verified = new ConcurrentHashMap<>();

    /**
     * Creates a provider for one signing method.
     *
     * @param method the signing method, such as {@code RS256}
     * @param signingKey the signing key; null on a member that only verifies
     * @param verificationKey the verification key: a public key, or the shared secret of a
     *     symmetric method
     * @param ttl how long a token is valid
     * @throws IllegalArgumentException if the keys do not fit the method or each other
     */
    public JwtTokens(String method, @Nullable Key signingKey, Key verificationKey, Duration ttl) {
        this.method = method;
        this.signingKey = signingKey;
        this.ttl = ttl;
        this.parser =
                switch (verificationKey) {
                    case PublicKey key -> Jwts.parser().verifyWith(key).build();
                    case SecretKey key -> Jwts.parser().verifyWith(key).build();
                    default ->
                            throw new IllegalArgumentException(
                                    "the verification key must be a public key or a shared secret,"
                                            + " was a "
                                            + verificationKey.getClass().getSimpleName());
                };
        if (signingKey != null) {
            try {
                if (caller(sign("", 0)) == null) {
                    throw new IllegalArgumentException(
                            "the public key does not match the private key");
                }
            } catch (JwtException unsuitable) {
                throw new IllegalArgumentException(unsuitable.getMessage(), unsuitable);
            }
            verified.clear();
        }
    }

    /** Returns whether {@code name} is a supported signing method. */
    public static boolean isMethod(String name) {
        return !name.equals("none") && Jwts.SIG.get().containsKey(name);
    }

    /** Returns a new token for the user, or null on a member that only verifies. */
    public @Nullable String issue(String user, long revision) {
        return signingKey == null ? null : sign(user, revision);
    }

    private String sign(String user, long revision) {
        @SuppressWarnings("unchecked")
        SecureDigestAlgorithm<Key, ?> algorithm =
                (SecureDigestAlgorithm<Key, ?>) Jwts.SIG.get().forKey(method);
        return Jwts.builder()
                .claim(USER, user)
                .claim(REVISION, revision)
                .expiration(Date.from(Instant.now().plus(ttl)))
                .signWith(java.util.Objects.requireNonNull(signingKey), algorithm)
                .compact();
    }

    /** Returns the token's user, or null if the token is invalid or expired. */
    @Nullable Caller caller(String token) {
        VerifiedToken known = verified.get(token);
        if (known == null) {
            known = verify(token);
            if (known == null) {
                return null;
            }
            if (verified.size() >= CACHE_SIZE_MAX) {
                verified.clear();
            }
            verified.put(token, known);
        }
        return known.expiry.isAfter(Instant.now()) ? known.caller : null;
    }

    private @Nullable VerifiedToken verify(String token) {
        try {
            Jws<Claims> parsed = parser.parseSignedClaims(token);
            Claims claims = parsed.getPayload();
            Date expiry = claims.getExpiration();
            if (!parsed.getHeader().getAlgorithm().equals(method)
                    || expiry == null
                    || !(claims.get(USER) instanceof String user)
                    || !(claims.get(REVISION) instanceof Number revision)) {
                return null;
            }
            return new VerifiedToken(new Caller(user, revision.longValue()), expiry.toInstant());
        } catch (JwtException | IllegalArgumentException invalid) {
            return null;
        }
    }
}
