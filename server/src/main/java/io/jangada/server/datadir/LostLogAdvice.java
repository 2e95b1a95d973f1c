package io.jangada.server.datadir;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.DataDirectory;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Tells the operator how to bring back a member that has lost its identity, its vote or a part of
 * its log.
 */
final class LostLogAdvice {
    /** Recovery names the file first, and puts any advice of its own after a semicolon. */
    private static final Pattern LOSS =
            Pattern.compile(
                    "((identity|vote): (the file is missing|both copies)|segment-|a segment"
                            + " )[^;]*");

    private LostLogAdvice() {}

    /** Returns any other reason for a refused start unchanged. */
    static String append(String reason, Path directory, ClusterRecord bootstrap) {
        if (!LOSS.matcher(reason).matches()) {
            return reason;
        }
        return ("%s; if the other members have a quorum, move %s out of the data directory, start"
                    + " this member with --initial-cluster-state existing and all members in"
                    + " --initial-cluster, run \"jangada member readmit %s\" against the others,"
                    + " and start it again if it has exited; otherwise see what \"jangada verify\""
                    + " advises")
                .formatted(reason, directory.resolve(DataDirectory.MEMBER), bootstrap.memberId());
    }
}
