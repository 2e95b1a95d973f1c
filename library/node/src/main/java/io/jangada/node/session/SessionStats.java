package io.jangada.node.session;

/**
 * A live view of one member's session table, for monitoring. Any thread may read it. The counters
 * start at 0 with the member, and include the log that it replays. Applications do not implement
 * this interface.
 */
public interface SessionStats {
    /** Returns the number of open sessions. */
    int sessions();

    /** Returns the number of applied requests that the sessions remember. */
    int requests();

    /** Returns the total size of the cached responses. */
    long cachedBytes();

    /** Counts the retries that this member answered with the cached response. */
    long retriesAnswered();

    /** Counts the retries that this member answered with "applied, response unavailable". */
    long responsesUnavailable();

    /** Counts the sessions that ended because they were idle. */
    long expired();

    /** Counts the sessions that ended to keep the table within its {@link SessionLimits}. */
    long evicted();

    /** Counts the exceptions and oversized summaries of the {@link ResultCodec}. */
    long codecFailures();
}
