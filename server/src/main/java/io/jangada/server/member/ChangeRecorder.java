package io.jangada.server.member;

import io.jangada.backup.archive.ChangeSpool;
import io.jangada.database.DurableDatabase;
import io.jangada.kv.Result;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.ServerStateMachine;

/** Writes what the apply thread does to the spool of the continuous backup. */
record ChangeRecorder(DurableDatabase database, ChangeSpool spool)
        implements ServerStateMachine.ApplyListener {
    @Override
    public void commandApplied(long index, Bytes command, Result result) {
        // The node reports no positions for a store on the heap.
        if (database.isDurable()) {
            spool.append(index, database.store().revision(), command);
        } else {
            spool.interrupt();
        }
    }

    @Override
    public void committing(long index) {
        spool.commit(index, database.store().revision());
    }

    @Override
    public void storeRestored() {
        spool.interrupt();
    }
}
