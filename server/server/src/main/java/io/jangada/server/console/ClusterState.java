package io.jangada.server.console;

import io.jangada.kv.History;
import io.jangada.server.metrics.DurationHistogram;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * All that the cluster view shows, as one member sees it. The page's {@code api/types.js} declares
 * the same fields. IDs are hexadecimal.
 *
 * @param self the member whose view this is
 * @param timeMillis that member's wall clock
 * @param reportsAgeMillis how long ago it asked the other members for their reports
 * @param gatewayEnabled whether the console may read keys and perform actions
 * @param histories those of this member's store, oldest first
 */
record ClusterState(
        String clusterId,
        int clusterVersion,
        String self,
        long timeMillis,
        long reportsAgeMillis,
        boolean gatewayEnabled,
        CallerAccess access,
        List<Member> members,
        StoreSummary store,
        List<HistorySummary> histories,
        MemorySummary memory,
        Counters counters,
        List<Event> timeline) {

    /**
     * @param name empty until the member has started once
     * @param peerUrls empty, like the client URLs, in the view of a learner or of a member that has
     *     not caught up
     * @param voter whether the member counts for the quorum now
     * @param learner whether the member waits to be promoted by an operator. A member that is
     *     neither becomes a voter when it has caught up
     * @param release empty if the member has not connected to this one
     * @param refused whether this member has refused the data directory that it last saw of that
     *     one
     * @param report null if the member has not responded
     */
    record Member(
            String id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            boolean voter,
            boolean learner,
            String release,
            boolean refused,
            @Nullable MemberReport report) {}

    record StoreSummary(
            long revision, long compactRevision, long keys, long bytes, long quotaBytes) {}

    /** A {@link History}, with its cause in words. */
    record HistorySummary(
            String id, String cause, long forkRevision, long firstRevision, long timeMillis) {
        static HistorySummary of(History history) {
            return new HistorySummary(
                    history.name(),
                    history.cause().text(),
                    history.forkRevision(),
                    history.firstRevision(),
                    history.timeMillis());
        }
    }

    /** This member's memory account. */
    record MemorySummary(long accountBytes, List<MemoryUse> kinds) {}

    /**
     * @param maxBytes the most that the kind can use while the others keep to their guarantees
     */
    record MemoryUse(String kind, long usedBytes, long maxBytes, int waitingCalls) {}

    /**
     * Totals since the member's start, from which the page computes rates.
     *
     * @param clockMillis a monotonic clock
     * @param reads Range calls
     * @param writes Put, DeleteRange and Txn calls
     * @param requestLatency of those calls
     */
    record Counters(
            long clockMillis,
            long reads,
            long writes,
            DurationHistogram.Totals requestLatency,
            DurationHistogram.Totals fsyncLatency) {}

    /** A {@link ClusterEventHistory.Event}, with the name of its member. */
    record Event(
            long sequence,
            long timeMillis,
            ClusterEventHistory.Kind kind,
            String member,
            String name,
            long number) {}
}
