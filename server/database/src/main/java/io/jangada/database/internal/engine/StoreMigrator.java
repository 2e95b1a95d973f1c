package io.jangada.database.internal.engine;

import io.jangada.kv.store.Store;

import java.lang.System.Logger.Level;

/** Runs the steps of {@link Store#migrate}, and logs its progress. Owned by the apply thread. */
public final class StoreMigrator {

    private static final System.Logger LOG = System.getLogger(StoreMigrator.class.getName());
    private static final int STEPS_PER_REPORT = 1024;

    private final int stepBytes;
    private long steps;
    private boolean waitsForSpace;

    public StoreMigrator(int stepBytes) {
        this.stepBytes = stepBytes;
    }

    /** Returns whether another step can follow at once. */
    public boolean step(Store store, boolean isSpaceLow) {
        if (!store.isMigrating()) {
            return false;
        }
        if (isSpaceLow && !waitsForSpace) {
            LOG.log(
                    Level.INFO,
                    "moving the store's values into key order waits until the disk has more free"
                            + " space; the member serves meanwhile");
        }
        waitsForSpace = isSpaceLow;
        boolean more = store.migrate(stepBytes);
        if (!store.isMigrating()) {
            steps = 0;
            LOG.log(Level.INFO, "the store's values are now in key order");
        } else if (more && steps++ % STEPS_PER_REPORT == 0) {
            LOG.log(
                    Level.INFO,
                    "moving the store's values into key order: at revision %d of %d"
                            .formatted(store.migratedRevision(), store.revision()));
        }
        return more;
    }
}
