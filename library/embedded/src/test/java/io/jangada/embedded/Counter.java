package io.jangada.embedded;

import io.jangada.node.StreamingStateMachine;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Adds up decimal commands, and throws on any other. It has no synchronization of its own. */
class Counter implements StreamingStateMachine<Long> {
    private long sum;

    static Bytes add(long amount) {
        return Bytes.utf8(Long.toString(amount));
    }

    long sum() {
        return sum;
    }

    @Override
    public Long apply(long index, Bytes command) {
        return sum += Long.parseLong(command.text());
    }

    @Override
    public @Nullable ResultCodec<Long> resultCodec() {
        return ResultCodec.ofLong();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(sum);
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        sum = new DataInputStream(in).readLong();
    }
}
