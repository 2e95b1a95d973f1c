package io.jangada.server.etcd.state;

import io.jangada.database.DurableDatabase;
import io.jangada.frontend.memory.StateMemory;
import io.jangada.frontend.memory.StateMemory.Use;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Resolves authentication tokens to users, and stores etcd's simple tokens. A simple token goes
 * through the log, so that every member knows it. Each member expires it after its TTL has passed
 * without a use there. The apply thread adds tokens; any thread may look one up, which also extends
 * it.
 *
 * <p>A starting member replays old logins. Until it has caught up, it therefore ages tokens by the
 * wall-clock time in their entries. After that it ignores this time, so the members' clocks may
 * differ freely. Logins that the store on disk has already applied are not replayed, so each valid
 * one is also {@linkplain #keepIn kept} as a record of the database.
 */
public final class AuthTokens {
    /**
     * The first byte of a login entry; see {@link PublishAttributes} for other tags. It is followed
     * by the token's 16 letters, the time of issue (milliseconds since 1970, 8 bytes, big-endian)
     * and the user name in UTF-8.
     */
    private static final byte LOGIN_TAG = (byte) 0xA4;

    /** The tag of the older login entry without a time. Its token counts as expired. */
    private static final byte LOGIN_TAG_WITHOUT_TIME = (byte) 0xA3;

    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int LENGTH = 16;
    private static final String RECORD_PREFIX = "login/";
    private static final int TIME_OFFSET = 1 + LENGTH;
    private static final int USER_OFFSET = TIME_OFFSET + Long.BYTES;

    private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Without memory for tokens, a further login of root replaces its least recently used one. */
    static final int ROOT_TOKENS_KEPT = 256;

    private final Supplier<AuthStore> auth;
    private final @Nullable JwtTokens jwt;
    private final LongSupplier clock;
    private final InstantSource wallClock;
    private final long ttlNanos;
    private final SecureRandom random = new SecureRandom();
    private final LocalTokens local;
    private final ConsoleSessions sessions;
    private volatile Runnable onRevocation = () -> {};

    private final SimpleTokens tokens = new SimpleTokens();
    private final AtomicLong heapBytes = new AtomicLong();
    private volatile @Nullable StateMemory memory;

    /** When {@link #dropExpired} may next find a token. */
    private volatile long nextExpiryNanos;

    private volatile boolean caughtUp;

    /** Stores or, for null, deletes a login entry by its record's name. Apply thread only. */
    private BiConsumer<String, @Nullable Bytes> records = (_, _) -> {};

    /** The users and roles that all tokens were last checked against. */
    private AuthStore.State lastCheckedState = AuthStore.State.INITIAL;

    /**
     * @param auth supplies the current users and roles
     * @param jwt the JWT provider, which replaces simple tokens; or null
     * @param ttl how long an unused token stays valid
     */
    public AuthTokens(Supplier<AuthStore> auth, @Nullable JwtTokens jwt, Duration ttl) {
        this(auth, jwt, ttl, System::nanoTime, InstantSource.system());
    }

    AuthTokens(
            Supplier<AuthStore> auth,
            @Nullable JwtTokens jwt,
            Duration ttl,
            LongSupplier clock,
            InstantSource wallClock) {
        this.auth = auth;
        this.jwt = jwt;
        this.clock = clock;
        this.wallClock = wallClock;
        this.ttlNanos = ttl.toNanos();
        this.nextExpiryNanos = clock.getAsLong();
        this.local = new LocalTokens(random, clock, ttlNanos);
        this.sessions = new ConsoleSessions(random, clock, ttlNanos, () -> onRevocation.run());
    }

    /** Returns the tokens of logins without a quorum, which {@link #caller} does not accept. */
    public LocalTokens local() {
        return local;
    }

    public ConsoleSessions sessions() {
        return sessions;
    }

    /** Runs {@code action}, on any thread, whenever the login of an open call may have ended. */
    public void setRevocationListener(Runnable action) {
        onRevocation = action;
    }

    /** Returns a log entry that gives {@code user} a new token. */
    public Bytes newLoginEntry(String user) {
        StringBuilder token = new StringBuilder();
        for (int i = 0; i < LENGTH; i++) {
            token.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        Bytes name = Bytes.utf8(user);
        ByteBuffer entry = ByteBuffer.allocate(USER_OFFSET + name.size());
        entry.put(LOGIN_TAG);
        Bytes.utf8(token.toString()).writeTo(entry);
        entry.putLong(wallClock.millis());
        name.writeTo(entry);
        return Bytes.owned(entry.array());
    }

    static boolean isLoginEntry(Bytes command) {
        return !command.isEmpty()
                && (command.at(0) == LOGIN_TAG || command.at(0) == LOGIN_TAG_WITHOUT_TIME);
    }

    /**
     * Returns the token of the {@link #newLoginEntry} at {@code index}. The index makes it unique.
     */
    public static String token(Bytes login, long index) {
        return login.slice(1, TIME_OFFSET).text() + "." + index;
    }

    private static String indexSuffix(String token) {
        return token.substring(token.lastIndexOf('.') + 1);
    }

    /** Applies a login entry, which makes its token valid on this member. */
    public void applyLogin(Bytes login, long index) {
        boolean _ = dropExpired();
        if (login.at(0) == LOGIN_TAG && add(login, index)) {
            records.accept(RECORD_PREFIX + index, login);
            limitRootTokens();
        }
    }

    void chargeTo(StateMemory state) {
        memory = state;
        state.track(Use.TOKENS, heapBytes::get);
    }

    /**
     * Returns the memory that must be free for a login. Root and a user without a token need none.
     */
    public long bytesNeededFor(String user) {
        return user.equals(AuthStore.ROOT) || !tokens.hasAny(user) ? 0 : StateCosts.ofToken(user);
    }

    private void limitRootTokens() {
        StateMemory state = memory;
        if (state != null
                && tokens.count(AuthStore.ROOT) > ROOT_TOKENS_KEPT
                && !state.hasRoom(Use.TOKENS, StateCosts.ofToken(AuthStore.ROOT))) {
            drop(tokens.leastRecentlyUsed(AuthStore.ROOT));
        }
    }

    /** Drops expired tokens, at most once a second. Returns whether it has looked for them. */
    boolean dropExpired() {
        if (!isExpiryDue()) {
            return false;
        }
        long now = clock.getAsLong();
        long unusedNanos =
                tokens.users().stream().mapToLong(user -> dropExpired(user, now)).max().orElse(0);
        nextExpiryNanos = now + Math.max(EXPIRY_INTERVAL_NANOS, ttlNanos - unusedNanos);
        return true;
    }

    /** Returns for how long at most the user's remaining tokens have been unused. */
    private long dropExpired(String user, long now) {
        while (tokens.hasAny(user)) {
            Login first = tokens.first(user);
            if (now - first.queuedNanos <= ttlNanos) {
                return now - first.queuedNanos;
            } else if (now - first.lastUsedNanos <= ttlNanos) {
                tokens.requeue(first);
            } else {
                drop(first);
            }
        }
        return 0;
    }

    /** Whether {@link #dropExpired} may find a token. Any thread. */
    boolean isExpiryDue() {
        return heapBytes.get() > 0 && clock.getAsLong() - nextExpiryNanos > 0;
    }

    private boolean add(Bytes login, long index) {
        String user = login.slice(USER_OFFSET, login.size()).text();
        AuthStore.User account = auth.get().state().users().get(user);
        if (account == null || !auth.get().isEnabled()) {
            return false;
        }
        Login replaced = tokens.find(Long.toString(index));
        if (replaced != null) {
            drop(replaced);
        }
        long now = clock.getAsLong();
        long ageNanos = ageNanos(login);
        tokens.add(
                new Login(
                        Long.toString(index),
                        token(login, index),
                        user,
                        account.hash(),
                        now - ageNanos));
        long dueInNanos = Math.max(EXPIRY_INTERVAL_NANOS, ttlNanos - ageNanos);
        if (heapBytes.getAndAdd(StateCosts.ofToken(user)) == 0
                || dueInNanos < nextExpiryNanos - now) {
            nextExpiryNanos = now + dueInNanos;
        }
        return true;
    }

    private void drop(Login stored) {
        tokens.remove(stored);
        heapBytes.addAndGet(-StateCosts.ofToken(stored.user));
        records.accept(RECORD_PREFIX + stored.name, null);
    }

    /**
     * Loads the logins from the records of a database that was just opened, and keeps later ones
     * there. A record is deleted atomically with the command that invalidates its token.
     */
    void keepIn(DurableDatabase database) {
        database.records()
                .forEach((name, login) -> {
                    if (name.startsWith(RECORD_PREFIX)) {
                        long index = Long.parseLong(name.substring(RECORD_PREFIX.length()));
                        boolean _ = add(login, index);
                    }
                });
        records = database::setRecord;
        lastCheckedState = database.auth().state();
    }

    /** Returns the age of a replayed login, or 0 once this member has caught up. */
    private long ageNanos(Bytes login) {
        long issuedMillis = login.slice(TIME_OFFSET, USER_OFFSET).buffer().getLong();
        return caughtUp
                ? 0
                : TimeUnit.MILLISECONDS.toNanos(Math.max(0, wallClock.millis() - issuedMillis));
    }

    /** Records that everything acknowledged before this member's start has been applied. */
    public void markCaughtUp() {
        caughtUp = true;
    }

    /**
     * Drops the tokens whose user was deleted or changed its password, and all tokens when
     * authentication is disabled. Called after each command, so that undoing such a change does not
     * revive a token.
     */
    @SuppressWarnings("ReferenceEquality") // a state is replaced, never changed
    void dropInvalidated() {
        AuthStore.State state = auth.get().state();
        if (state != lastCheckedState) {
            AuthStore.State before = lastCheckedState;
            lastCheckedState = state;
            // All tokens of a user have the same hash, because this follows every change.
            for (String user : tokens.users()) {
                while (tokens.hasAny(user) && !tokens.first(user).isValidIn(state)) {
                    drop(tokens.first(user));
                }
            }
            sessions.endInvalidated(state);
            if (before.enabled() != state.enabled() || !keepsPasswords(before, state)) {
                onRevocation.run();
            }
        }
    }

    private static boolean keepsPasswords(AuthStore.State before, AuthStore.State after) {
        return before.users().entrySet().stream()
                .allMatch(user -> hasPassword(after, user.getKey(), user.getValue().hash()));
    }

    /** Whether the user exists, with the password that has this hash. */
    public static boolean hasPassword(AuthStore.State state, String user, String hash) {
        AuthStore.User account = state.users().get(user);
        return account != null && account.hash().equals(hash);
    }

    /** Returns whether the token's login comes after this index in the log. */
    public boolean isIssuedAfter(String token, long index) {
        try {
            return jwt == null && Long.parseLong(indexSuffix(token)) > index;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    /** Returns the JWT provider, or null if simple tokens are used. */
    public @Nullable JwtTokens jwt() {
        return jwt;
    }

    /** Returns the token's user, or null if the token is invalid or expired. */
    public @Nullable Caller caller(String token) {
        if (ConsoleSessions.isSession(token)) {
            return sessions.caller(token, auth.get().state());
        }
        return jwt != null ? jwt.caller(token) : use(find(token));
    }

    /**
     * Like {@link #caller}, for each step of a call. It looks a known simple token up only once.
     */
    public Supplier<@Nullable Caller> resolve(String token) {
        Login stored = jwt == null ? find(token) : null;
        return stored != null ? () -> use(stored) : () -> caller(token);
    }

    private @Nullable Login find(String token) {
        Login stored = tokens.find(indexSuffix(token));
        return stored != null && stored.matches(token) ? stored : null;
    }

    /** A token that was dropped stays invalid, even if its user gets the same password again. */
    private @Nullable Caller use(@Nullable Login stored) {
        return stored != null && stored.equals(tokens.find(stored.name))
                ? stored.use(auth.get().state(), clock.getAsLong(), ttlNanos)
                : null;
    }
}
