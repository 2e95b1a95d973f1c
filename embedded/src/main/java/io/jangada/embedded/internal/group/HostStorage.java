package io.jangada.embedded.internal.group;

import io.jangada.embedded.internal.LibraryDirectory;
import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.node.Clock;
import io.jangada.node.internal.sharedlog.GroupFiles;
import io.jangada.node.internal.sharedlog.SharedLog;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Check;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A host's catalog, its shared log and the files of its replicas. Thread-safe for different groups.
 */
public record HostStorage(
        HostDirectory directory,
        GroupFiles files,
        Disk catalogDisk,
        GroupCatalog catalog,
        SharedLog log,
        Limits limits)
        implements Closeable {
    /** Finishes interrupted deletions, and replays the shared log. */
    public static HostStorage open(HostDirectory directory, GroupLimits limits, Clock clock)
            throws IOException {
        LibraryDirectory.deleteTree(directory.probes());
        GroupFiles files = new GroupFiles(GroupFiles.DESCRIPTORS_MAX);
        Disk catalogDisk = files.open(directory.catalog());
        try {
            GroupCatalog catalog =
                    GroupCatalog.open(catalogDisk, limits.groupsMax(), GroupCatalog.ENTRIES_MAX);
            for (long group : directory.listReplicas()) {
                if (catalog.hasTombstone(group)) {
                    directory.deleteReplica(group);
                } else if (Files.exists(directory.replica(group).resolve(DataDirectory.MEMBER))) {
                    catalog.adopt(group);
                }
            }
            long live = catalog.replicas().stream().filter(CatalogEntry::isLive).count();
            if (live > limits.groupsMax()) {
                throw new IOException(
                        "the directory holds %d groups, but memoryBudget allows %d; raise it"
                                .formatted(live, limits.groupsMax()));
            }
            Map<Long, Path> paths = new HashMap<>();
            catalog.replicas()
                    .forEach(entry ->
                            paths.put(
                                    entry.key(),
                                    directory
                                            .replica(entry.group())
                                            .resolve(DataDirectory.MEMBER)));
            SharedLog log =
                    SharedLog.open(
                            FileDisk.open(directory.log()),
                            catalogDisk,
                            HostDirectory.lockOwner(),
                            limits.sharedLogBytes(),
                            paths.keySet(),
                            key -> files.open(Objects.requireNonNull(paths.get(key))),
                            clock::now);
            return new HostStorage(directory, files, catalogDisk, catalog, log, limits.storage());
        } catch (IOException | RuntimeException failure) {
            try (catalogDisk) {
                throw failure;
            }
        }
    }

    /** Deletes the files of a replica that is closed, and that has a tombstone or has never run. */
    public void deleteFiles(long group) throws IOException {
        CatalogEntry entry = catalog.get(group);
        Check.that(!entry.isLive(), "the files of a live replica must not be deleted");
        if (catalog.hasTombstone(group)) {
            log.discard(entry.key());
        }
        directory.deleteReplica(group);
    }

    @Override
    public void close() throws IOException {
        try (catalogDisk) {
            log.close();
        }
    }
}
