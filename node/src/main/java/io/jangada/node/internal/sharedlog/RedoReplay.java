package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Empties the log into the replicas' files at a start. A crash may interrupt it anywhere. */
final class RedoReplay {
    private RedoReplay() {}

    /** Returns the warnings for the operator. */
    static List<String> run(
            Disk disk,
            CheckpointFile checkpoint,
            Set<Long> replicaKeys,
            SharedLog.Directories directories)
            throws IOException {
        RedoScan scan = new RedoScan(disk, checkpoint);
        List<String> warnings = new ArrayList<>();
        if (scan.damagedBlocks > 0) {
            warnings.add(
                    "the shared log has a corrupt copy of %d of its blocks; no write is lost"
                            .formatted(scan.damagedBlocks));
        }
        SpillFiles spills = new SpillFiles(disk);
        spills.retain(replicaKeys);
        for (Map.Entry<Long, List<RedoRecord>> entry : scan.records.entrySet()) {
            long key = entry.getKey();
            // A spill file has all acknowledged writes that the replica's own files lack.
            if (replicaKeys.contains(key) && !spills.has(key)) {
                try (Disk files = directories.open(key)) {
                    RedoWriter.write(files, entry.getValue(), /* fsync= */ true);
                } catch (IOException failure) {
                    spills.write(key, entry.getValue());
                    warnings.add(
                            "the shared log cannot be replayed for replica %d, whose writes are kept: %s"
                                    .formatted(key, DiskErrors.describe(failure)));
                }
            }
        }
        // Skipping a whole pass keeps the blocks of a torn batch from completing a later one.
        checkpoint.advance(checkpoint.start() + checkpoint.ringBlocks());
        return warnings;
    }
}
