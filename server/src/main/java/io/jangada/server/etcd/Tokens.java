package io.jangada.server.etcd;

import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Who has proved who it is. A token goes through the log, so that every member knows it, and is
 * forgotten by each that has not seen it for a while. Written by the apply thread, asked and kept
 * alive by any.
 *
 * <p>A member that starts applies logins of long ago. So until it has caught up it goes by the time
 * that they name, and then no more: from there on the clocks of members may differ as they like.
 */
public final class Tokens {
    /**
     * What a log entry with a token begins with; see {@link Announcement}. Then come its letters,
     * when it was given (milliseconds since 1970, 8 bytes, big-endian) and its user in UTF-8.
     */
    private static final byte LOGIN = (byte) 0xA4;

    /** As it was written before it named a time. Such a token has run out. */
    private static final byte TIMELESS = (byte) 0xA3;

    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int LENGTH = 16;
    private static final int TIME_AT = 1 + LENGTH;
    private static final int USER_AT = TIME_AT + Long.BYTES;

    /** Of one user: with the password it had then, so that another one ends it. */
    private static final class Known {
        final byte[] token;
        final String user;
        final String hash;
        volatile long seen;

        Known(String token, String user, String hash, long seen) {
            this.token = token.getBytes(StandardCharsets.UTF_8);
            this.user = user;
            this.hash = hash;
            this.seen = seen;
        }

        /** In the same time, however many of its letters are right. */
        boolean is(String shown) {
            return MessageDigest.isEqual(token, shown.getBytes(StandardCharsets.UTF_8));
        }

        boolean isIn(AuthStore.State state) {
            AuthStore.User there = state.users().get(user);
            return there != null && there.hash().equals(hash);
        }
    }

    private final Supplier<AuthStore> auth;
    private final @Nullable SignedTokens signed;
    private final LongSupplier clock;
    private final InstantSource calendar;
    private final long nanos;
    private final SecureRandom random = new SecureRandom();

    /** By the end of each, which is no secret. */
    private final Map<String, Known> known = new ConcurrentHashMap<>();

    /** The index of the last login that was applied here. */
    private volatile long newest;

    private volatile boolean caughtUp;

    /** Users and roles as they were when all tokens were last held against them. */
    private AuthStore.State reviewed = AuthStore.State.FIRST;

    /**
     * @param auth users and roles as they are now
     * @param signed tokens of another kind, which count instead; or null
     * @param life of a token that is not used
     */
    public Tokens(Supplier<AuthStore> auth, @Nullable SignedTokens signed, Duration life) {
        this(auth, signed, life, System::nanoTime, InstantSource.system());
    }

    Tokens(
            Supplier<AuthStore> auth,
            @Nullable SignedTokens signed,
            Duration life,
            LongSupplier clock,
            InstantSource calendar) {
        this.auth = auth;
        this.signed = signed;
        this.clock = clock;
        this.calendar = calendar;
        this.nanos = life.toNanos();
    }

    /** A log entry that gives {@code user} a new token. */
    Bytes login(String user) {
        StringBuilder token = new StringBuilder();
        for (int i = 0; i < LENGTH; i++) {
            token.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        Bytes name = Bytes.utf8(user);
        ByteBuffer entry = ByteBuffer.allocate(USER_AT + name.size());
        entry.put(LOGIN);
        Bytes.utf8(token.toString()).writeTo(entry);
        entry.putLong(calendar.millis());
        name.writeTo(entry);
        return Bytes.owned(entry.array());
    }

    static boolean is(Bytes command) {
        return !command.isEmpty() && (command.at(0) == LOGIN || command.at(0) == TIMELESS);
    }

    /** The token of a {@link #login} at this index of the log: so no two are alike. */
    static String token(Bytes login, long index) {
        return login.slice(1, TIME_AT).text() + "." + index;
    }

    private static String end(String token) {
        return token.substring(token.lastIndexOf('.') + 1);
    }

    /** From now on the token of this entry is known here. */
    void applied(Bytes login, long index) {
        long now = clock.getAsLong();
        known.values().removeIf(one -> now - one.seen > nanos);
        if (login.at(0) == LOGIN) {
            String user = login.slice(USER_AT, login.size()).text();
            AuthStore.User there = auth.get().state().users().get(user);
            if (there != null && auth.get().isEnabled()) {
                String token = token(login, index);
                known.put(end(token), new Known(token, user, there.hash(), now - age(login)));
            }
        }
        newest = index;
    }

    /** In nanoseconds. */
    private long age(Bytes login) {
        long given = login.slice(TIME_AT, USER_AT).buffer().getLong();
        return caughtUp ? 0 : TimeUnit.MILLISECONDS.toNanos(Math.max(0, calendar.millis() - given));
    }

    /** All that was acknowledged before this member started has been applied. */
    public void caughtUp() {
        caughtUp = true;
    }

    /**
     * After each command. Tokens end with their user, its password, or authentication as a whole,
     * and do not come back when those do.
     */
    @SuppressWarnings("ReferenceEquality") // a state is replaced, never changed
    void review() {
        AuthStore.State state = auth.get().state();
        if (state != reviewed) {
            reviewed = state;
            known.values().removeIf(one -> !state.enabled() || !one.isIn(state));
        }
    }

    /**
     * Whether another member may have given this token and this one has not heard of it yet, as its
     * end says.
     */
    boolean mayCome(String token) {
        try {
            return signed == null && Long.parseLong(end(token)) > newest;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    /** Those that say themselves whose they are; null where they go through the log. */
    @Nullable SignedTokens signed() {
        return signed;
    }

    /** Whose token it is; null if nobody's, or no more. */
    @Nullable Caller caller(String token) {
        if (signed != null) {
            return signed.caller(token);
        }
        Known one = known.get(end(token));
        AuthStore now = auth.get();
        long time = clock.getAsLong();
        if (one == null || !one.is(token) || time - one.seen > nanos || !one.isIn(now.state())) {
            return null;
        }
        one.seen = time;
        return new Caller(one.user, now.revision());
    }
}
