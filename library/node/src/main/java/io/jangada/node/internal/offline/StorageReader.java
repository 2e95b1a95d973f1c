package io.jangada.node.internal.offline;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.apply.LoggedCommand;
import io.jangada.node.internal.apply.SnapshotEnvelope;
import io.jangada.node.internal.lineage.BootFile;
import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.storage.Inspection;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Bytes;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads what an {@link Inspection} leaves out of a stopped member's directory: the boots, the state
 * in the newest snapshot, and commands. It changes nothing, and its methods block.
 */
public final class StorageReader {
    private final Disk disk;
    private final Inspection inspection;

    /**
     * Creates a reader of an inspected directory.
     *
     * @param disk the disk that was given to {@link Inspection#of}; the caller closes it
     */
    public StorageReader(Disk disk, Inspection inspection) {
        this.disk = disk;
        this.inspection = inspection;
    }

    /** Reports a finding if the file of boots is unreadable. */
    public void checkBoots(Consumer<Finding> findings) {
        Identity identity = inspection.identity();
        try {
            if (identity != null) {
                BootFile.open(disk, identity);
            }
        } catch (IOException unreadable) {
            findings.accept(
                    new Finding(Finding.Effect.REFUSED, String.valueOf(unreadable.getMessage())));
        }
    }

    /**
     * Returns the index up to which a {@link DurableStateMachine} must have stored the entries:
     * that of the newest snapshot if it is a checkpoint, and otherwise 0.
     */
    public long checkpointIndex() throws IOException {
        List<Manifest> all = inspection.snapshots();
        return !all.isEmpty() && inspection.isCheckpoint(disk, all.getLast())
                ? all.getLast().index()
                : 0;
    }

    /**
     * Loads the newest snapshot into {@code machine}, and reports a finding if that throws. A
     * {@linkplain #checkpointIndex checkpoint} is only checked, since it has nothing for the
     * machine.
     *
     * @return whether there is a full snapshot and it was loaded
     */
    public boolean loadNewestSnapshot(StateMachine<?> machine, Consumer<Finding> findings)
            throws IOException {
        return load(machine::restorer, findings);
    }

    /** Like {@link #loadNewestSnapshot}, for a restorer that need not belong to a state machine. */
    public boolean readNewestSnapshot(Loader restorer, Consumer<Finding> findings)
            throws IOException {
        return load(() -> restorer, findings);
    }

    private boolean load(Supplier<Loader> restorer, Consumer<Finding> findings) throws IOException {
        if (inspection.snapshots().isEmpty()) {
            return false;
        }
        Manifest newest = inspection.snapshots().getLast();
        boolean full = checkpointIndex() == 0;
        try {
            Loader loader =
                    SnapshotEnvelope.skipHeader(full ? restorer.get() : Loader.whole(none -> {}));
            if (inspection.readSnapshot(disk, newest, loader::take)) {
                loader.end();
                return full;
            }
        } catch (RuntimeException malformed) {
            findings.accept(
                    new Finding(
                            Finding.Effect.REFUSED,
                            "the snapshot at index %d cannot be loaded: %s"
                                    .formatted(newest.index(), malformed.getMessage())));
        }
        return false;
    }

    /**
     * Returns the command at {@code index} as {@link StateMachine#apply} receives it. The entry
     * need not be committed.
     *
     * @throws IOException if the log has no readable command of the state machine at that index;
     *     the message says why
     */
    public Bytes readCommand(long index) throws IOException {
        return LoggedCommand.read(disk, inspection, index);
    }
}
