package io.jangada.server.etcd.watch;

/**
 * Computes the watch thread's pause, which batches events under high fan-out. When many watchers
 * receive each change, sending several changes together costs little more than sending one. With
 * few watchers there is no pause. Writes never wait for it.
 */
final class WatchFanOutDelay {
    private static final int PAUSE_THRESHOLD = 10;
    private static final long PAUSE_NANOS_PER_RESPONSE = 12_000;
    private static final long PAUSE_NANOS_MAX = 25_000_000;

    private WatchFanOutDelay() {}

    /** Returns the pause after a dispatch of {@code responses} responses. */
    static long pauseNanos(int responses) {
        return responses > PAUSE_THRESHOLD
                ? Math.min(responses * PAUSE_NANOS_PER_RESPONSE, PAUSE_NANOS_MAX)
                : 0;
    }
}
