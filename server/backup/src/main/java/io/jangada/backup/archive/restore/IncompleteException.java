package io.jangada.backup.archive.restore;

import java.io.IOException;

/** A {@link Replay} has ended early at a damaged or missing file. */
public final class IncompleteException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long lastGoodRevision;

    IncompleteException(IOException refusal, long lastGoodRevision) {
        super(refusal.getMessage());
        this.lastGoodRevision = lastGoodRevision;
    }

    public long lastGoodRevision() {
        return lastGoodRevision;
    }
}
