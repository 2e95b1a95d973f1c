package io.jangada.standby.state;

/**
 * Says which users and roles of the source the standby holds.
 *
 * @param version what the source reported before they were read
 * @param readMillis when that was, in milliseconds since 1970
 */
public record AuthStamp(String version, long readMillis) implements StandbyState.Part {
    public static final AuthStamp NONE = new AuthStamp("", 0);
}
