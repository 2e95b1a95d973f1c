package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeListing;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Reads back a timeline's newest full backup, and the changes since the one before it, whose last
 * files no earlier pass has seen. One such pass takes many small steps.
 */
final class BackupVerifier {
    static final long STEP_BYTES = 4 << 20;

    /** A request counts as at least this many bytes. */
    private static final long FILE_BYTES_MIN = STEP_BYTES / 8;

    private static final int REMEMBERED_MAX = 1000;

    sealed interface Finding {}

    record Intact() implements Finding {}

    /**
     * A damaged file that no other file replaces.
     *
     * @param file null unless a file of changes is damaged
     */
    record Broken(Timeline timeline, String defect, @Nullable ChangeFile file) implements Finding {}

    private final Timeline timeline;
    private final Consumer<String> onDamage;
    private final Consumer<Broken> onOlderBroken;
    private final SequencedSet<String> damaged = new LinkedHashSet<>();
    private long allowedBytes;

    // The pass in progress.
    private @Nullable FullBackup full;
    private @Nullable FullBackupScan scan;
    private @Nullable ChangeListing listing;
    private @Nullable Broken lastDamage;
    private long firstFolder;
    private long position;
    private long endIndex;

    /**
     * @param onDamage is called once for each corrupt file, with its location and the cause
     * @param onOlderBroken receives the files that the newest moment does not need, which end no
     *     pass
     */
    BackupVerifier(Timeline timeline, Consumer<String> onDamage, Consumer<Broken> onOlderBroken) {
        this.timeline = timeline;
        this.onDamage = onDamage;
        this.onOlderBroken = onOlderBroken;
    }

    /** Reads a whole full backup at once, and returns whether it is intact. */
    boolean verifyNow(FullBackup backup) throws IOException {
        if (damaged.contains(backup.path())) {
            return false;
        }
        try (FullBackupScan whole = new FullBackupScan(timeline, backup)) {
            while (whole.readPiece() > 0) {}
            return true;
        } catch (DamagedFileException damage) {
            note(backup.path(), damage);
            return false;
        }
    }

    /**
     * Reads {@link #STEP_BYTES} on average, and returns null unless that has ended a pass.
     *
     * @param restorableIndex how far a pass that begins now must get
     * @param onlyNeeded whether that pass skips the changes before the newest full backup
     */
    @Nullable Finding step(long restorableIndex, boolean onlyNeeded) throws IOException {
        allowedBytes = Math.min(0, allowedBytes) + STEP_BYTES;
        boolean continues = false;
        try {
            FullBackup base = full == null ? begin(restorableIndex, onlyNeeded) : full;
            Finding finding = null;
            while (finding == null && allowedBytes > 0) {
                finding =
                        listing == null
                                ? readPieceOf(base)
                                : readNextFile(listing, base.moment().index());
            }
            continues = finding == null;
            return finding;
        } finally {
            if (!continues) {
                endPass();
            }
        }
    }

    private FullBackup begin(long restorableIndex, boolean onlyNeeded) throws IOException {
        List<FullBackup> fulls = timeline.fullBackups();
        if (fulls.isEmpty()) {
            throw new IOException(timeline + " lists no full backup");
        }
        firstFolder = TimelineTail.firstFolder(fulls);
        long newest = fulls.getLast().moment().index();
        position = firstFolder > 0 && !onlyNeeded ? firstFolder : newest;
        endIndex = restorableIndex;
        // An idle cluster replaces a damaged full backup by one with the same index.
        full =
                fulls.reversed().stream()
                        .filter(each ->
                                each.moment().index() == newest && !damaged.contains(each.path()))
                        .findFirst()
                        .orElse(fulls.getLast());
        return full;
    }

    private @Nullable Finding readPieceOf(FullBackup base) throws IOException {
        try {
            scan = scan == null ? new FullBackupScan(timeline, base) : scan;
            int bytes = scan.readPiece();
            allowedBytes -= bytes;
            if (bytes == 0) {
                damaged.remove(base.path());
                listing = new ChangeListing(timeline, firstFolder, position);
            }
            return null;
        } catch (DamagedFileException damage) {
            return new Broken(timeline, note(base.path(), damage), null);
        }
    }

    private @Nullable Finding readNextFile(ChangeListing files, long fullIndex) throws IOException {
        if (position >= endIndex) {
            return new Intact();
        }
        ChangeFile file = files.next();
        long nextStart = file == null ? endIndex : file.afterIndex();
        if (nextStart > position) {
            ChangeFile needed = lastDamage == null ? null : lastDamage.file();
            if (lastDamage != null && needed != null && needed.continues(position)) {
                if (needed.last().index() > fullIndex) {
                    return lastDamage;
                }
                onOlderBroken.accept(lastDamage);
            }
            if (nextStart > fullIndex) {
                // The uploader's next review replaces missing files.
                throw new NoSuchFileException(
                        "the changes after entry " + position + " in " + timeline);
            }
            position = nextStart;
        }
        if (file != null && file.continues(position)) {
            allowedBytes -= FILE_BYTES_MIN;
            try (ChangeReader reader = timeline.open(file)) {
                allowedBytes -=
                        Math.max(0, reader.verifyUpTo(file.last().index()) - FILE_BYTES_MIN);
                position = file.last().index();
                damaged.remove(file.path());
            } catch (DamagedFileException damage) {
                lastDamage = new Broken(timeline, note(file.path(), damage), file);
            }
        }
        return null;
    }

    private String note(String path, DamagedFileException damage) {
        String defect = timeline.describe(path, damage);
        if (damaged.add(path)) {
            onDamage.accept(defect);
        }
        if (damaged.size() > REMEMBERED_MAX) {
            damaged.removeFirst();
        }
        return defect;
    }

    /** Ends the pass in progress if it has begun before the full backup at {@code index}. */
    void onDeletingBefore(long index) {
        if (full != null && Math.min(position, full.moment().index()) < index) {
            endPass();
        }
    }

    void endPass() {
        try {
            if (scan != null) {
                scan.close();
            }
        } catch (IOException _) {
            // The file was only read.
        }
        full = null;
        scan = null;
        listing = null;
        lastDamage = null;
    }
}
