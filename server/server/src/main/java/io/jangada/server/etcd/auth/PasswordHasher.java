package io.jangada.server.etcd.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;
import org.springframework.security.crypto.bcrypt.BCrypt;

import java.util.Base64;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Hashes and verifies passwords with bcrypt. That is slow by design, so it runs on dedicated
 * threads, where password guessing cannot delay reads.
 */
public final class PasswordHasher {
    /** bcrypt ignores any further bytes. */
    public static final int BYTES_MAX = 72;

    private static final int THREADS = 2;
    private static final int WAITING_MAX = 1000;

    private final int cost;
    private final String unmatchableHash;

    private final Executor threads = newPool();
    private final VerifiedPasswords verified =
            new VerifiedPasswords(BCrypt::checkpw, System::nanoTime);

    /**
     * @param cost bcrypt's cost factor; each increment doubles the time
     */
    PasswordHasher(int cost) {
        this.cost = cost;
        this.unmatchableHash =
                encoded(String.format(Locale.ROOT, "$2a$%02d$%s", cost, ".".repeat(53)));
    }

    private static Executor newPool() {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        1,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(WAITING_MAX),
                        Thread.ofPlatform().name("jangada-login-", 0).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    String hash(String password) {
        return hash(password, cost);
    }

    /**
     * Returns the hash as the auth store keeps it. It blocks for as long as {@code cost} demands.
     */
    public static String hash(String password, int cost) {
        if (password.getBytes(UTF_8).length > BYTES_MAX) {
            throw Status.UNKNOWN
                    .withDescription("bcrypt: password length exceeds 72 bytes")
                    .asRuntimeException();
        }
        return encoded(BCrypt.hashpw(password, BCrypt.gensalt(cost)));
    }

    /** Returns a hash that matches no password. */
    String unmatchableHash() {
        return unmatchableHash;
    }

    private static String encoded(String bcrypt) {
        return Base64.getEncoder().encodeToString(bcrypt.getBytes(US_ASCII));
    }

    /**
     * Returns whether the password matches. A malformed hash, which a client can set when it
     * changes a password, matches nothing. A null hash takes as long as a real one and matches
     * nothing.
     */
    boolean matches(String password, @Nullable String hash) {
        try {
            byte[] decoded = Base64.getDecoder().decode(hash == null ? unmatchableHash : hash);
            String bcrypt = ByteString.copyFrom(decoded).toStringUtf8();
            return verified.matches(password, bcrypt);
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /**
     * Runs {@code work} on a password thread, unless the call ends first. It may throw the call's
     * status.
     */
    void submit(ServiceCall call, Runnable work) {
        try {
            threads.execute(() -> call.run(work));
        } catch (RejectedExecutionException _) {
            call.onError(EtcdError.TOO_MANY_REQUESTS.exception());
        }
    }
}
