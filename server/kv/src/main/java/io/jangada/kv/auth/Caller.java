package io.jangada.kv.auth;

/**
 * The user behind a request, as authenticated by the member that received it.
 *
 * @param name the user name; empty if the caller is anonymous
 * @param revision the {@link AuthStore#revision} at authentication; 0 if the caller is anonymous
 */
public record Caller(String name, long revision) {
    /** A caller without credentials. */
    public static final Caller ANONYMOUS = new Caller("", 0);

    /** A member acting on its own behalf, with the rights of root. */
    public static final Caller MEMBER = new Caller(AuthStore.ROOT, Long.MAX_VALUE);
}
