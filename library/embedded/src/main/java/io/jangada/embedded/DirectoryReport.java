package io.jangada.embedded;

import io.jangada.node.storage.Finding;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * The result of {@link OfflineTools#verify}. {@link #toString} gives a readable report that says
 * what to do about each finding. A figure that cannot be read is 0.
 *
 * @param clusterId the cluster's id in hexadecimal. A restore or a forced new cluster changes it
 * @param memberId the member that the directory belongs to
 * @param lastIndex the index of the last entry that the member can use without help from a peer
 * @param lastTerm the term of the entry at {@link #lastIndex}
 * @param snapshotIndex the last index that the newest intact snapshot includes, or 0 if there is
 *     none
 * @param findings everything that was found, including what an ordinary crash leaves behind
 * @param isSound whether no finding {@linkplain Finding#isCorruption is corruption}
 * @param canStart whether a member would start on this directory. Its peers may still refuse it
 * @param text the report for an operator
 */
public record DirectoryReport(
        Path directory,
        String clusterId,
        long memberId,
        long lastIndex,
        long lastTerm,
        long snapshotIndex,
        List<Finding> findings,
        boolean isSound,
        boolean canStart,
        String text) {
    /**
     * Orders the members of one cluster by how up to date their logs are: by {@link #lastTerm}, and
     * then by {@link #lastIndex} (Raft thesis §3.6.1). The greatest is the best survivor.
     */
    public static final Comparator<DirectoryReport> BY_LOG =
            Comparator.comparingLong(DirectoryReport::lastTerm)
                    .thenComparingLong(DirectoryReport::lastIndex);

    @Override
    public String toString() {
        return text;
    }
}
