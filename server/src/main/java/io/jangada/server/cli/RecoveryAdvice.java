package io.jangada.server.cli;

import io.jangada.node.storage.BootFile;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Inspection;
import io.jangada.raft.Members;
import io.jangada.server.datadir.DataDirectory;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/**
 * Explains a finding of {@code jangada verify} to the operator: what the next start does about it,
 * and what the operator should do.
 *
 * @param atNextStart what the server does at its next start
 * @param action what the operator should do
 */
record RecoveryAdvice(String atNextStart, String action) {
    /** The text of the finding for a restore that did not finish. */
    static final String UNFINISHED_RESTORE =
            DataDirectory.RESTORING + ": a restore into the directory was not finished";

    /** The text of the finding for a corrupt file of peer incarnations. */
    static final String UNREADABLE_PEERS_FILE = DataDirectory.PEERS + ": the file cannot be read";

    private static final String START_AND_WATCH_DISK = "start the member, and monitor its disk";

    /** Returns the advice for {@code finding} in the data directory {@code directory}. */
    static RecoveryAdvice of(Finding finding, Path directory, boolean isOnlyMember) {
        return switch (finding.effect()) {
            case NOTED -> new RecoveryAdvice("nothing", "nothing");
            case TORN ->
                    new RecoveryAdvice(
                            "the incomplete last write will be truncated; it was never"
                                    + " acknowledged, so no data is lost",
                            "start the member");
            case ASIDE ->
                    new RecoveryAdvice(
                            "the unreadable data will be truncated and saved in a file aside-…; it"
                                    + " is unknown whether it was acknowledged",
                            START_AND_WATCH_DISK);
            case SUSPECT ->
                    new RecoveryAdvice(
                            "the corrupt entry keeps its index, and the member will not vote until"
                                    + " a leader has sent the entry again",
                            "start the member while a majority of the other members is running");
            case MENDED ->
                    new RecoveryAdvice(
                            "the corrupt copy will be rewritten from the intact one",
                            START_AND_WATCH_DISK);
            case IGNORED ->
                    new RecoveryAdvice(
                            "the corrupt data will be skipped; no log entry is lost",
                            START_AND_WATCH_DISK);
            case UNUSED ->
                    new RecoveryAdvice(
                            "the snapshot will be set aside; the member will use the previous"
                                    + " snapshot or download one from a peer",
                            START_AND_WATCH_DISK);
            case AWAITED ->
                    new RecoveryAdvice(
                            "the member will download a snapshot from a peer, and will not vote"
                                    + " until it has one",
                            "start the member while a majority of the other members is running");
            case REFUSED -> {
                String remedy = specificRemedy(finding, directory);
                String generalRemedy =
                        isOnlyMember
                                ? "restore a backup, or run: jangada repair " + directory
                                : "run \"jangada member remove\", then add the member again with an"
                                        + " empty data directory";
                yield new RecoveryAdvice(
                        "the server will refuse to start", remedy == null ? generalRemedy : remedy);
            }
        };
    }

    /**
     * Returns the remedy for a finding that {@code jangada repair} cannot fix, or null if the
     * finding has no remedy of its own.
     */
    static @Nullable String specificRemedy(Finding finding, Path directory) {
        String what = finding.what();
        if (what.equals(UNFINISHED_RESTORE)) {
            return "delete " + directory + " and restore again";
        }
        if (what.startsWith(BootFile.FILE + ": both copies are corrupt")) {
            return "delete the file "
                    + directory.resolve(DataDirectory.MEMBER).resolve(BootFile.FILE)
                    + ", start the member, and re-admit it if its peers refuse it";
        }
        if (what.equals(UNREADABLE_PEERS_FILE)) {
            return "delete the file "
                    + directory.resolve(DataDirectory.PEERS)
                    + "; the member will create it again";
        }
        return what.endsWith("start it once more with --force-new-cluster")
                ? "start it once more with --force-new-cluster"
                : null;
    }

    /**
     * Whether this member is the only one in the latest known configuration. Learners count as
     * other members: a learner holds the entries that a repair discards, and it stops when
     * different entries arrive at their indexes.
     */
    static boolean isOnlyMember(Inspection found, boolean bootstrappedAlone) {
        Members members = found.members();
        if (found.hides()) {
            return false;
        }
        if (members == null || members.voters().isEmpty()) {
            return bootstrappedAlone;
        }
        return members.all().size() == 1;
    }

    /** Whether a finding is worse than what an ordinary crash can leave behind. */
    static boolean isCorruption(Finding finding) {
        return switch (finding.effect()) {
            case NOTED, TORN -> false;
            case ASIDE, SUSPECT, MENDED, IGNORED, UNUSED, AWAITED, REFUSED -> true;
        };
    }
}
