package io.jangada.kv.auth;

/**
 * The user behind a request, as authenticated by the member that received it.
 *
 * @param name the user name; empty if the caller is anonymous
 * @param revision the {@link AuthStore#revision} at authentication; 0 if the caller is anonymous,
 *     and the largest value if it is {@link #unexpiring}
 */
public record Caller(String name, long revision) {
    /** A caller without credentials. */
    public static final Caller ANONYMOUS = new Caller("", 0);

    /** A member acting on its own behalf, with the rights of root. */
    public static final Caller MEMBER = unexpiring(AuthStore.ROOT);

    /**
     * Returns a caller whose identity outlasts every change of users and roles, such as the name in
     * a certificate. It has the user's permissions at the time of each check.
     */
    public static Caller unexpiring(String name) {
        return new Caller(name, Long.MAX_VALUE);
    }
}
