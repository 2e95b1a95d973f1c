package io.jangada.server.cli;

import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.node.storage.BootFile;
import io.jangada.node.storage.Finding;
import io.jangada.server.datadir.ServerDirectory;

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

    /** The start of the finding for a corrupt storage engine. */
    static final String CORRUPT_STORE = ServerDirectory.STORE + ": ";

    /** The text of the finding for the engine's file that names its manifest. */
    static final String DAMAGED_CURRENT = "CURRENT: this file of the store is damaged or missing";

    private static final String FOREIGN_STORE_REMEDY =
            "put this member's own store back, or move that one away";

    /** Returns the advice for {@code finding} in the data directory {@code directory}. */
    static RecoveryAdvice of(Finding finding, Path directory, boolean isOnlyMember) {
        if (finding.what().startsWith(CORRUPT_STORE)) {
            return ofCorruptStore(finding, directory);
        }
        if (finding.what().equals(DAMAGED_CURRENT)) {
            return new RecoveryAdvice(
                    "the file will be written again; no data is lost", finding.advice(""));
        }
        String remedy = specificRemedy(finding, directory);
        String generalRemedy =
                isOnlyMember
                        ? "restore a backup, or run: jangada repair " + directory
                        : "run \"jangada member remove\", then add the member again with an"
                                + " empty data directory";
        return new RecoveryAdvice(
                finding.effect() == Finding.Effect.REFUSED
                        ? "the server will refuse to start"
                        : finding.atNextStart(),
                finding.advice(remedy == null ? generalRemedy : remedy));
    }

    /** A start does not read the whole store, so it need not notice the corruption. */
    private static RecoveryAdvice ofCorruptStore(Finding finding, Path directory) {
        return finding.effect() == Finding.Effect.REFUSED
                ? new RecoveryAdvice(
                        "the server will fail the reads of the corrupt data, or refuse to start if"
                                + " it needs that data to open the store",
                        "restore a backup, or run: jangada repair " + directory)
                : new RecoveryAdvice(
                        "the member will serve what is intact, and replace the store from another"
                                + " member",
                        "start the member while a majority of the other members is running");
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
        if (what.endsWith(FOREIGN_STORE_REMEDY)) {
            return FOREIGN_STORE_REMEDY;
        }
        return what.endsWith("start it once more with --force-new-cluster")
                ? "start it once more with --force-new-cluster"
                : null;
    }
}
