package io.jangada.embedded;

import io.jangada.embedded.internal.LibraryDirectory;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.node.Chance;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Inspection;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.NewCluster;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Recovery;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;

/**
 * Makes a survivor's directory that of a new single-member cluster. {@link
 * Recovery#forceNewCluster} does the work; this class guards it and keeps the record in step.
 */
final class QuorumRecovery {
    private static final System.Logger LOG = System.getLogger(RaftNode.class.getName());

    private final Path path;
    private final long clusterId;
    private final ServerId self;

    QuorumRecovery(Path path, String clusterId, long memberId) {
        if (!Arguments.requireNonNull("clusterId", clusterId).matches("\\p{XDigit}{1,16}")) {
            throw new IllegalArgumentException(
                    "clusterId must be the hexadecimal id that verify reports, was "
                            + Arguments.quote(clusterId));
        }
        this.path = path;
        this.clusterId = Long.parseUnsignedLong(clusterId, 16);
        this.self = Arguments.requireId("memberId", memberId);
    }

    /** Returns the new cluster's id. */
    long forceNewCluster(BlockingCall call) throws IOException {
        LibraryDirectory directory = new LibraryDirectory(path);
        try (Disk readOnly = DirectoryVerifier.openReadOnly(path, call);
                directory) {
            directory.lock();
            ClusterRecord record = directory.readRecord();
            if (record == null) {
                throw refusal("it holds no member");
            }
            Inspection storage;
            try (readOnly) {
                storage = DirectoryVerifier.inspect(readOnly, record);
            }
            checkSurvivor(storage);
            Members alone = Members.of(self).withAddresses(ownAddress(record, storage).encode());
            // The storage accepts only its current and its previous id, and a crash may have left
            // the record at the previous one.
            ClusterRecord before = record.withClusterId(clusterId);
            if (!before.equals(record) && !isInterrupted(storage)) {
                directory.writeRecord(before);
            }
            long newClusterId = force(directory, before, alone);
            directory.writeRecord(record.withClusterId(newClusterId));
            return newClusterId;
        }
    }

    private void checkSurvivor(Inspection storage) throws IOException {
        Identity identity = storage.identity();
        Inspection.Place last = storage.usable();
        if (identity == null || last == null) {
            throw refusal(storage.findings().getLast().what());
        }
        if (!identity.memberId().equals(self)) {
            throw refusal(
                    "it belongs to member %d, not %d"
                            .formatted(identity.memberId().value(), self.value()));
        }
        if (identity.clusterId() != clusterId && !isInterrupted(storage)) {
            throw refusal(
                    "it belongs to cluster %x, not %x. If an earlier call has recovered it, just start the member"
                            .formatted(identity.clusterId(), clusterId));
        }
        if (last.index() == 0) {
            throw refusal("its log is empty, so the new cluster would have no data");
        }
    }

    /** The directory then has the new id already, and recovery checks the previous one. */
    private static boolean isInterrupted(Inspection storage) {
        return storage.findings().stream()
                .map(finding -> LibraryDirectory.reword(finding.what()))
                .anyMatch(what -> what.endsWith(LibraryDirectory.UNFINISHED_FORCE));
    }

    private Addresses ownAddress(ClusterRecord record, Inspection storage) throws IOException {
        Members latest = storage.members();
        List<String> urls;
        try {
            urls = latest == null ? null : Addresses.of(latest).urls().get(self);
        } catch (Malformed malformed) {
            throw refusal(malformed.what());
        }
        if (urls == null) {
            urls = record.addresses().urls().get(self);
        }
        if (urls == null) {
            throw refusal("its latest configuration does not include it");
        }
        return Addresses.NONE.with(self, urls);
    }

    private long force(LibraryDirectory directory, ClusterRecord record, Members alone)
            throws IOException {
        // A random id keeps apart two clusters that were forced from copies of one directory.
        NewCluster cluster = new NewCluster(Chance.system().bits(), latest -> alone);
        return switch (Recovery.forceNewCluster(
                directory.openMemberDisk(), record.expectedIdentity(), cluster, Limits.DEFAULT)) {
            case Opening.Refused(String reason) -> throw refusal(reason);
            case Opening.Recovered storage -> {
                storage.journal().close();
                storage.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
                yield storage.identity().clusterId();
            }
        };
    }

    private IOException refusal(String why) {
        return new IOException("cannot force a new cluster from directory " + path + ": " + why);
    }
}
