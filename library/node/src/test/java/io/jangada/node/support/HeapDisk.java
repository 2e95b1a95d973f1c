package io.jangada.node.support;

import io.jangada.node.internal.lineage.BootFile;
import io.jangada.node.internal.recorder.FlightRecorderFormat;
import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** An in-memory disk that never loses data, and fails only when a test says so. */
public final class HeapDisk implements Disk {
    private final TreeMap<String, byte[]> files = new TreeMap<>();
    private boolean locked;
    public boolean failing;
    public boolean recorderFailing;
    public boolean bootsFailing;

    /** If set, creating a file fails for lack of space. */
    public boolean full;

    /** Whether a write to the log or the vote finds no room, as on a copy-on-write disk. */
    public boolean refusesOverwrites;

    /** The latency of every write, including those already in flight. */
    public long writeNanos;

    /** Runs at each fsync, for example to advance the clock. */
    public Runnable onFsync = () -> {};

    private LongSupplier clock = () -> 0;
    private final ArrayDeque<InFlightWrite> inFlight = new ArrayDeque<>();

    private record InFlightWrite(long since, Operation operation, Completion done) {}

    /** The number of attempts to create a file. */
    public int creates;

    public long writtenBytes;

    /** Returns the content of a file, which the caller may modify. */
    public byte[] bytes(String name) {
        return Objects.requireNonNull(files.get(name));
    }

    private byte[] file(String name) throws IOException {
        byte[] bytes = files.get(name);
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        return bytes;
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public long size(String file) throws IOException {
        return file(file).length;
    }

    @Override
    public int read(String file, long position, ByteBuffer target) throws IOException {
        byte[] bytes = file(file);
        int count = (int) Math.min(target.remaining(), Math.max(0, bytes.length - position));
        target.put(bytes, (int) Math.min(position, bytes.length), count);
        return count;
    }

    @Override
    public void create(String file, long bytes) throws IOException {
        creates++;
        if (full) {
            throw new NoSpace("no space left", null);
        }
        files.put(file, new byte[(int) bytes]);
    }

    @Override
    public void write(String file, long position, ByteBuffer bytes) throws IOException {
        writtenBytes += bytes.remaining();
        if (bootsFailing && file.equals(BootFile.FILE)) {
            throw new IOException("input/output error");
        }
        if (recorderFailing && file.equals(FlightRecorderFormat.FILE_NAME)) {
            throw new IOException("input/output error");
        }
        byte[] old = file(file);
        int end = (int) position + bytes.remaining();
        byte[] target = end > old.length ? Arrays.copyOf(old, end) : old;
        bytes.get(target, (int) position, bytes.remaining());
        files.put(file, target);
    }

    @Override
    public void force(String file) throws IOException {
        file(file);
        onFsync.run();
    }

    @Override
    public void forceDirectory() {}

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, file(from));
        files.remove(from);
    }

    @Override
    public void truncate(String file, long bytes) throws IOException {
        files.put(file, Arrays.copyOf(file(file), (int) bytes));
    }

    @Override
    public void delete(String file) {
        files.remove(file);
    }

    @Override
    public void lock(String owner) throws IOException {
        if (locked) {
            throw new InUse("in use");
        }
        locked = true;
    }

    @Override
    public void requireLock() {}

    /** Simulates a new process: writes of the previous one never complete. */
    void reopen(LongSupplier virtual) {
        clock = virtual;
        inFlight.clear();
    }

    /** Completes the writes whose latency has elapsed. */
    boolean doWork() {
        boolean worked = false;
        for (InFlightWrite next = inFlight.peek();
                next != null && clock.getAsLong() - next.since >= writeNanos;
                next = inFlight.peek()) {
            inFlight.remove();
            complete(next.operation, next.done);
            worked = true;
        }
        return worked;
    }

    @Override
    public void submit(Operation operation, Completion done) {
        if (writeNanos > 0 && operation instanceof Operation.Write) {
            inFlight.add(new InFlightWrite(clock.getAsLong(), operation, done));
        } else {
            complete(operation, done);
        }
    }

    private void complete(Operation operation, Completion done) {
        try {
            if (failing) {
                throw new IOException("input/output error");
            }
            switch (operation) {
                case Operation.Write(String file, List<Piece> pieces) -> {
                    if (refusesOverwrites) {
                        pieces.forEach(piece -> piece.bytes().position(piece.bytes().limit()));
                        throw new NoSpace("no space left", null);
                    }
                    for (Piece piece : pieces) {
                        write(file, piece.position(), piece.bytes());
                    }
                }
                case Operation.Read(String file, long position, ByteBuffer target) ->
                        read(file, position, target);
            }
        } catch (IOException failed) {
            done.done(failed);
            return;
        }
        done.done(null);
    }

    @Override
    public void close() {
        locked = false;
    }
}
