package io.jangada.server.etcd.lock;

import io.jangada.database.lock.PendingClaims;
import io.jangada.kv.Result;
import io.jangada.raft.Bytes;
import io.jangada.server.etcd.state.ServerStateMachine;

/** Shows the applied commands to a member's {@link PendingClaims}. */
public record ClaimListener(PendingClaims claims) implements ServerStateMachine.ApplyListener {
    @Override
    public void commandApplied(long index, Bytes command, Result result) {
        claims.onApplied(command, result);
    }

    @Override
    public void batchApplied(long index) {
        claims.onBatchApplied();
    }
}
