package io.jangada.sim.testkit;

import io.jangada.node.StreamingStateMachine;
import io.jangada.raft.Bytes;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** {@link Ledger} with snapshots as streams. */
class StreamingLedger implements StreamingStateMachine<String> {
    final Ledger ledger = new Ledger();

    @Override
    public String apply(long index, Bytes command) {
        return ledger.apply(index, command);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        out.write(Bytes.utf8(Ledger.encode(ledger.total, ledger.balances)).toArray());
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        ledger.balances.clear();
        ledger.load(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
}
