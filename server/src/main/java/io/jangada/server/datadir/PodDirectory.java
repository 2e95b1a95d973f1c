package io.jangada.server.datadir;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.DurableText;
import io.jangada.node.storage.FileDisk;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.kubernetes.ClusterEntry.Volume;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The data directory of a pod, which may be new, restored, or left by a removed member. */
record PodDirectory(ServerConfig config) {
    private static final System.Logger LOG = System.getLogger(PodDirectory.class.getName());

    /** The name of {@code member/} while it is being deleted. */
    private static final String DISCARDED = "discarded.tmp";

    /** Returns null if the directory holds a member, which starts as it would anywhere else. */
    @Nullable Volume classify(Predicate<ClusterRecord> confirmsRemoval) throws StartupException {
        if (config.forceNewCluster()) {
            return null;
        }
        Path path = config.dataDir();
        ServerDirectory directory = new ServerDirectory(path);
        directory.requireNoUnfinishedRestore();
        DirectoryLayout layout = new DirectoryLayout(path);
        ClusterRecord record = layout.readBootstrap();
        if (record == null) {
            if (directory.hasIdentity()) {
                return null;
            }
            return config.existing() ? Volume.EMPTY_OF_EXISTING_CLUSTER : Volume.UNUSED;
        }
        if (!record.restoreDigest().isEmpty() && record.isOnlyMember() && !layout.wasStarted()) {
            return Volume.UNUSED;
        }
        return RemovalMarker.exists(path, record) || confirmsRemoval.test(record)
                ? Volume.REMOVED
                : null;
    }

    /** Deletes any former member. Call it only once a quorum has added the pod under a new ID. */
    void discardMember() throws StartupException {
        Path path = config.dataDir();
        Path member = path.resolve(DataDirectory.MEMBER);
        Path discarded = path.resolve(DISCARDED);
        try {
            deleteTree(discarded);
            if (ServerDirectory.hasMember(path)) {
                LOG.log(Level.WARNING, "deleting " + member + ", which the cluster does not use");
                try (Disk disk = FileDisk.open(member)) {
                    disk.lock("the deletion of a former member");
                    Files.move(member, discarded, StandardCopyOption.ATOMIC_MOVE);
                }
                DurableText.force(path);
                deleteTree(discarded);
            }
        } catch (IOException failed) {
            throw new ServerDirectory(path).unusable(failed);
        }
    }

    private static void deleteTree(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
