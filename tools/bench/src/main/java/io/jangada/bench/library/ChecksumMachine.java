package io.jangada.bench.library;

import io.jangada.bench.library.LibraryCluster.AppliedTotals;
import io.jangada.bench.library.LibraryCluster.CommandChecksum;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.node.RaftCodec;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.TypedStateMachine;
import io.jangada.raft.Bytes;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Keeps a checksum of its commands, with the codecs and snapshots that an application has. */
class ChecksumMachine implements TypedStateMachine<Bytes, Long>, StreamingStateMachine<Long> {
    final CommandChecksum sum = new CommandChecksum();

    RaftNodeBuilder<Long> newBuilder() {
        return RaftNode.builder(this);
    }

    @Override
    public Long apply(long index, Bytes command) {
        sum.add(command.buffer());
        return index;
    }

    @Override
    public RaftCodec<Bytes> commandCodec() {
        return RaftCodec.ofBytes();
    }

    @Override
    public RaftCodec<Long> resultCodec() {
        return RaftCodec.ofLong();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(sum.current().count());
        data.writeLong(sum.current().sum());
    }

    @Override
    public void readSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        sum.restore(new AppliedTotals(data.readLong(), data.readLong()));
    }
}
