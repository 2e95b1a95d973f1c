package io.jangada.node.internal.snapshotfile;

import io.jangada.node.internal.disk.DirectoryChanges;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The snapshots that the store does not count, but whose manifest a crash may leave, because a full
 * disk has interrupted their publication or deletion. Each keeps its data until the manifest is
 * durably gone, so recovery finds a whole snapshot or none. Owned by {@code Snapshots}.
 */
public final class AbandonedSnapshots {
    /** A manifest, and the files that it describes. */
    public record Snapshot(SnapshotFiles files, Manifest manifest) {}

    private record Entry(Snapshot abandoned, @Nullable Snapshot replaced) {}

    private final Disk disk;
    private final StorageId storageId;
    private final Queue<Entry> entries = new ArrayDeque<>();

    /** Whether the first entry's manifest may be deleted in the page cache only. */
    private boolean unsyncedDeletion;

    public AbandonedSnapshots(Disk disk, StorageId storageId) {
        this.disk = disk;
        this.storageId = storageId;
    }

    /**
     * @param replaced the stored snapshot whose manifest has the same name, if there is one
     */
    public void add(Snapshot abandoned, @Nullable Snapshot replaced) {
        entries.add(new Entry(abandoned, replaced));
    }

    /** Removes the files of all, and returns whether there were any. */
    public boolean removeAll() throws IOException {
        boolean any = !entries.isEmpty();
        while (!entries.isEmpty()) {
            remove(entries.element().abandoned(), entries.element().replaced());
            entries.remove();
        }
        return any;
    }

    private void remove(Snapshot abandoned, @Nullable Snapshot replaced) throws IOException {
        SnapshotFiles files = abandoned.files();
        if (replaced != null) {
            replaced.files().publish(disk, storageId, replaced.manifest());
        } else if (disk.list().contains(files.manifestFile())) {
            deleteManifest(abandoned);
        } else if (unsyncedDeletion) {
            // The directory forgets a deletion whose fsync failed, so it has to see another.
            files.publish(disk, storageId, abandoned.manifest());
            deleteManifest(abandoned);
        }
        unsyncedDeletion = false;
        boolean sharesData = replaced != null && replaced.files().equals(files);
        if (!sharesData && disk.list().contains(files.dataFile())) {
            disk.delete(files.dataFile());
            DirectoryChanges.syncIfRoom(disk);
        }
    }

    private void deleteManifest(Snapshot abandoned) throws IOException {
        unsyncedDeletion = true;
        DirectoryChanges.delete(disk, abandoned.files().manifestFile());
    }
}
