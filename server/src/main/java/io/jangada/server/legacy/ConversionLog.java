package io.jangada.server.legacy;

import io.jangada.database.ConversionListener;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Logs the conversion of the store from memory to disk. The apply thread owns it. */
public final class ConversionLog implements ConversionListener {
    private static final System.Logger LOG = System.getLogger(ConversionLog.class.getName());

    private final Path store;
    private long startNanos;

    public ConversionLog(Path store) {
        this.store = store;
    }

    @Override
    public void started(long storeBytes) {
        startNanos = System.nanoTime();
        LOG.log(
                Level.INFO,
                "moving the store (" + storeBytes + " bytes) from memory to " + location());
    }

    @Override
    public void postponed(long neededBytes, long usableBytes) {
        LOG.log(
                Level.WARNING,
                "the store stays in memory for now: moving it to %s needs %d free bytes, and the disk has %d; free space on the disk, or enlarge it"
                        .formatted(location(), neededBytes, usableBytes));
    }

    @Override
    public void superseded() {
        LOG.log(Level.INFO, "stopped moving the store, because a snapshot replaces it");
    }

    @Override
    public void finished(long index, long storeBytes) {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        LOG.log(
                Level.INFO,
                "moved the store (%d bytes) to %s at index %d in %d ms"
                        .formatted(storeBytes, location(), index, millis));
    }

    /** The store's path is normally a link, to {@code member/store} or to another disk. */
    Path location() {
        try {
            return store.toRealPath();
        } catch (IOException _) {
            return store;
        }
    }
}
