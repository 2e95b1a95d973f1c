package io.jangada.server.config;

import java.time.Duration;
import java.util.List;

/**
 * When a request is logged as slow. Zero turns a threshold off.
 *
 * @param total the threshold for the whole request
 * @param apply the threshold for its apply phase alone
 */
public record SlowRequestConfig(Duration total, Duration apply) {
    private static final Duration THRESHOLD_MAX = Duration.ofDays(365);

    static SlowRequestConfig of(Flags flags, List<String> warnings) throws StartupException {
        return new SlowRequestConfig(
                flags.get(ServerFlags.WARNING_UNARY_REQUEST_DURATION, warnings),
                flags.get(ServerFlags.WARNING_APPLY_DURATION, warnings));
    }

    /** Earlier releases ignore these flags, so no value may keep a member from starting. */
    static Duration parseThreshold(FlagValue value) {
        try {
            Duration given = value.interval(value.duration(), Duration.ZERO);
            return given.compareTo(THRESHOLD_MAX) < 0 ? given : THRESHOLD_MAX;
        } catch (StartupException _) {
            value.warn(
                    "\"" + value.text() + "\" is not a duration such as 300ms, and has no effect");
            return Duration.ZERO;
        }
    }

    public boolean isEnabled() {
        return total.isPositive() || apply.isPositive();
    }
}
