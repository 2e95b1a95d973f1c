package io.jangada.embedded;

import io.jangada.embedded.internal.LibraryDirectory;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.offline.Diagnosis;
import io.jangada.embedded.internal.offline.ReportText;
import io.jangada.embedded.internal.offline.VerifiedDirectory;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Inspection;
import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The result of {@link OfflineTools#verify}. {@link #toString} gives a readable report that says
 * what to do about each finding. A figure that cannot be read is 0.
 */
public final class DirectoryReport {
    /**
     * Orders the members of one cluster by how up to date their logs are: by {@link #lastTerm}, and
     * then by {@link #lastIndex} (Raft thesis §3.6.1). The greatest is the best survivor.
     */
    public static final Comparator<DirectoryReport> BY_LOG =
            Comparator.comparingLong(DirectoryReport::lastTerm)
                    .thenComparingLong(DirectoryReport::lastIndex);

    private final VerifiedDirectory verified;
    private final Inspection storage;
    private final boolean snapshotLoaded;

    DirectoryReport(VerifiedDirectory verified, boolean snapshotLoaded) {
        this.verified = verified;
        this.storage = verified.storage();
        this.snapshotLoaded = snapshotLoaded;
    }

    public Path directory() {
        return verified.path();
    }

    /** Returns the cluster's id in hexadecimal. A restore or a forced new cluster changes it. */
    public String clusterId() {
        Identity identity = storage.identity();
        return Long.toHexString(identity == null ? 0 : identity.clusterId());
    }

    /** Returns the member that the directory belongs to. */
    public long memberId() {
        Identity identity = storage.identity();
        return identity == null ? 0 : identity.memberId().value();
    }

    /** Returns the index of the last entry that the member can use without help from a peer. */
    public long lastIndex() {
        Inspection.Place usable = storage.usable();
        return usable == null ? 0 : usable.index();
    }

    /** Returns the term of the entry at {@link #lastIndex}. */
    public long lastTerm() {
        Inspection.Place usable = storage.usable();
        return usable == null ? 0 : usable.term();
    }

    /** Returns the last index that the newest intact snapshot includes, or 0 if there is none. */
    public long snapshotIndex() {
        return storage.snapshots().isEmpty() ? 0 : storage.snapshots().getLast().index();
    }

    /** Returns everything that was found, including what an ordinary crash leaves behind. */
    public List<Finding> findings() {
        return verified.findings();
    }

    /** Returns whether no finding {@linkplain Finding#isCorruption is corruption}. */
    public boolean isSound() {
        return verified.isSound();
    }

    /** Returns whether a member would start on this directory. Its peers may still refuse it. */
    public boolean canStart() {
        return verified.canStart();
    }

    @Override
    public String toString() {
        ReportText text = new ReportText(directory());
        ClusterRecord record = verified.record();
        if (storage.identity() != null) {
            text.add("cluster", record == null ? "unknown" : record.name());
            text.add("cluster id", clusterId());
            text.add("member", memberId());
        }
        Entries log = storage.log();
        if (log != null) {
            text.add("last entry", "term %d, index %d".formatted(lastTerm(), lastIndex()));
            text.add("log", log.isEmpty() ? "empty" : "index " + log.first() + " to " + log.last());
            text.add("snapshot", describeSnapshot());
            text.add("configuration", describeConfiguration());
        }
        for (Diagnosis diagnosis : verified.diagnoses()) {
            Finding finding = diagnosis.finding();
            text.add(finding, finding.atNextStart(), finding.advice(remedy(diagnosis.cause())));
        }
        return text.finish(isSound());
    }

    private String describeSnapshot() {
        return snapshotIndex() == 0
                ? "none"
                : "up to index " + snapshotIndex() + (snapshotLoaded ? ", and it loads" : "");
    }

    private String describeConfiguration() {
        Members members = verified.configuration();
        return "voters "
                + ids(members.voters())
                + (members.isJoint() ? ", previous voters " + ids(members.outgoing()) : "")
                + (members.learners().isEmpty() ? "" : ", learners " + ids(members.learners()));
    }

    private static List<Long> ids(Collection<ServerId> members) {
        return members.stream().map(ServerId::value).toList();
    }

    private String remedy(Diagnosis.Cause cause) {
        return switch (cause) {
            case UNFINISHED_RESTORE -> "delete the directory and restore again";
            case INTERRUPTED_FORCE -> "repeat that call";
            case CORRUPT_BOOTS ->
                    "delete %s, start the member, and re-admit it if its peers refuse it"
                            .formatted(directory().resolve(LibraryDirectory.BOOTS));
            case UNLOADABLE_SNAPSHOT -> "use a version of the application that reads this snapshot";
            case CORRUPT_STORE, DERIVABLE_STORE_FILE, FOREIGN_STORE, OTHER ->
                    verified.isOnlyMember()
                            ? "restore a backup"
                            : "remove the member, and add one with a new id and an empty directory";
        };
    }
}
