package io.jangada.simtools.backup;

import io.jangada.backup.archive.restore.Downloads;
import io.jangada.backup.archive.restore.Replay;
import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.standby.backup.StandbyReplayer;

import java.io.IOException;
import java.util.function.Consumer;

/** The result of the shipped replay. */
record RestoredStore(Moment moment, StoreBytes contents, int matchedHashes) {
    static RestoredStore replay(
            Timeline timeline, RestorePoint point, Downloads downloads, Consumer<String> warnings)
            throws IOException {
        try (DurableDatabase restored = new DurableDatabase(new MemoryEngineDirectory(), 1 << 20)) {
            restored.open();
            Replay.Result result =
                    new Replay(timeline, point, restored, new StandbyReplayer(restored), warnings)
                            .run(downloads);
            try (StoreImage store = result.snapshot()) {
                return new RestoredStore(result.moment(), StoreBytes.of(store), result.hashes());
            }
        }
    }

    String hash() {
        return contents.hash();
    }
}
