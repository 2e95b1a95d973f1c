package io.jangada.node.session;

import java.time.Duration;

/**
 * The limits of client sessions. They decide the replicated state, so they are part of the format
 * and cannot be configured.
 */
public final class SessionLimits {
    /** A sequence number must be less than {@link RequestId#firstIncomplete} plus this. */
    public static final int WINDOW = 1024;

    /** The most open sessions. Opening another ends the least recently used one. */
    public static final int SESSIONS_MAX = 16_384;

    /**
     * The most applied requests that all sessions together remember. Applying another ends the
     * least recently used sessions until there is room.
     */
    public static final int REQUESTS_MAX = 131_072;

    /** The size of the largest encoded response that is cached: 64 KiB. */
    public static final int RESPONSE_BYTES_MAX = 64 << 10;

    /** The size of all cached responses together: 16 MiB. Beyond it the oldest are dropped. */
    public static final int CACHE_BYTES_MAX = 16 << 20;

    /** The size of the largest {@linkplain ResultCodec#summarize summary}. */
    public static final int SUMMARY_BYTES_MAX = 32;

    /** The shortest idle timeout: 100 ms. */
    public static final Duration IDLE_TIMEOUT_MIN = Duration.ofMillis(100);

    /** The longest idle timeout: one day. */
    public static final Duration IDLE_TIMEOUT_MAX = Duration.ofDays(1);

    private SessionLimits() {}
}
