package io.jangada.node.internal.driver;

import io.jangada.node.boot.RefusalAdvice;
import io.jangada.raft.LostEntriesException;
import io.jangada.raft.ServerId;

/**
 * Builds the fatal error messages for a member whose data directory was emptied, replaced or rolled
 * back.
 */
final class DataLossMessages {
    private DataLossMessages() {}

    /** The leader holds an acknowledgement for entries that are not in this member's log. */
    static String entriesMissing(ServerId self, LostEntriesException lost) {
        return explain(
                self,
                "it acknowledged the log up to index %d, but its log now ends at index %d"
                        .formatted(lost.acknowledgedIndex(), lost.durableIndex()),
                "start it again and run " + command(self));
    }

    /** Peers remember another incarnation for this member's id. */
    static String incarnationRefused(ServerId self, ServerId by) {
        return explain(
                self,
                "member " + by + " knows it with another data directory",
                "run " + command(self) + " and start it again");
    }

    private static String command(ServerId self) {
        return "\"jangada member readmit " + self + "\" against the healthy members";
    }

    private static String explain(ServerId self, String evidence, String readmission) {
        return ("member %s has lost its data: %s. The directory was emptied, replaced or rolled"
                        + " back. Start the member on its current data directory if that still"
                        + " exists; otherwise %s, or remove it (member remove %s) and add it"
                        + " again with an empty one; %s")
                .formatted(self, evidence, readmission, self, RefusalAdvice.MAJORITY);
    }
}
