package io.jangada.backup.archive.spool;

import io.jangada.database.DurableDatabase;
import io.jangada.raft.Bytes;

/** Writes what the apply thread does to the spool of the continuous backup. */
public record ChangeRecorder(DurableDatabase database, ChangeSpool spool) {

    public void commandApplied(long index, Bytes command) {
        spool.append(index, database.store().revision(), command);
    }

    public void committing(long index) {
        spool.commit(index, database.store().revision());
    }

    public void storeRestored() {
        spool.interrupt();
    }
}
