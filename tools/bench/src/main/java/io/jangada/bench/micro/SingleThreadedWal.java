package io.jangada.bench.micro;

import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.internal.wal.Lane;
import io.jangada.node.internal.wal.WalListener;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.internal.HardState;

import java.io.IOException;
import java.util.List;

/**
 * Runs a new write-ahead log with all of its I/O on the calling thread. A real member preallocates
 * segments on a separate thread; here, zeroing them is part of the measurement.
 */
final class SingleThreadedWal implements AutoCloseable, WalListener {
    private final WriteAheadLog wal;
    private long write;
    private long durable;
    private long last;
    private boolean prepare;

    SingleThreadedWal(Disk disk) throws IOException {
        Identity identity = Identity.expected(1, new ServerId(1), 1, "bench");
        wal =
                switch (Recovery.open(disk, identity, true, Limits.DEFAULT)) {
                    case RecoveryResult.Recovered recovered -> recovered.wal();
                    case RecoveryResult.Refused(String reason) -> throw new IOException(reason);
                };
        wal.start(this, System::nanoTime);
        prepare();
    }

    private void prepare() {
        while (prepare) {
            prepare = wal.doWork(Lane.PREPARE);
        }
    }

    /** Appends one batch and returns when it is durable. */
    long append(List<Payload> payloads, Sizes sizes) {
        write++;
        wal.append(write, Entries.of(last + 1, 1, sizes), payloads, false);
        while (durable < write) {
            wal.doWork(Lane.APPEND);
            prepare();
        }
        last += payloads.size();
        return last;
    }

    @Override
    public void persisted(long newDurable) {
        durable = newDurable;
    }

    @Override
    public void saved(HardState hardState) {}

    @Override
    public void failed(String what, Throwable cause) {
        throw new IllegalStateException(what, cause);
    }

    @Override
    public void due(Lane lane) {
        prepare |= lane == Lane.PREPARE;
    }

    @Override
    public void close() throws IOException {
        wal.close();
    }
}
