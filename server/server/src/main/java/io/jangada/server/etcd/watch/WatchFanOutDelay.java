package io.jangada.server.etcd.watch;

/**
 * Computes the watch thread's pause, which batches events under high fan-out. When many watchers
 * receive each change, sending several changes together costs little more than sending one. There
 * is no pause with few watchers, or while changes come one at a time. Writes never wait for it.
 */
final class WatchFanOutDelay {
    private static final int PAUSE_THRESHOLD = 10;
    private static final long PAUSE_NANOS_PER_RESPONSE = 12_000;
    private static final long PAUSE_NANOS_MAX = 25_000_000;

    private WatchFanOutDelay() {}

    /**
     * Returns the pause after a dispatch of {@code responses} responses.
     *
     * @param revisions those that the dispatch has covered, and those that have arrived during it
     */
    static long pauseNanos(int responses, long revisions) {
        return responses > PAUSE_THRESHOLD && revisions > 1
                ? Math.min(responses * PAUSE_NANOS_PER_RESPONSE, PAUSE_NANOS_MAX)
                : 0;
    }
}
