package io.jangada.backup.etcdfile;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/**
 * An external merge sort. Records that exceed its memory go to a temporary file in sorted runs. The
 * file loses its name as soon as it is open, so the operating system frees it however the process
 * ends. Not thread-safe. Methods and iterators throw {@link UncheckedIOException} if the file
 * fails.
 */
final class ExternalSorter implements Iterable<byte[]>, AutoCloseable {
    /** An array's header, its padding and the reference to it. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    private static final int BUFFER_BYTES = 32 << 10;

    /** A sorted part of the file. */
    private record Run(long offset, long records) {}

    private final Comparator<byte[]> order;
    private final Path directory;
    private final long memoryBytes;
    private final List<byte[]> pending = new ArrayList<>();
    private List<Run> runs = new ArrayList<>();
    private @Nullable FileChannel file;
    private long pendingBytes;
    private int recordBytesMax;

    /**
     * @param directory where to create the file, if one is needed
     * @param memoryBytes the heap to use; two records are held even if they exceed it
     */
    ExternalSorter(Comparator<byte[]> order, Path directory, long memoryBytes) {
        this.order = order;
        this.directory = directory;
        this.memoryBytes = memoryBytes;
    }

    /** Adds a record. No iterator may be used afterwards that was created before. */
    void add(byte[] record) {
        pending.add(record);
        pendingBytes += record.length + RECORD_OVERHEAD_BYTES;
        recordBytesMax = Math.max(recordBytesMax, record.length);
        if (pendingBytes >= memoryBytes) {
            spill();
        }
    }

    /** Returns all records in order. */
    @Override
    public Iterator<byte[]> iterator() {
        if (file == null) {
            pending.sort(order);
            return pending.iterator();
        }
        FileChannel source = pending.isEmpty() ? file : spill();
        int fanIn = (int) Math.max(2, memoryBytes / (BUFFER_BYTES + (long) recordBytesMax));
        while (runs.size() > fanIn) {
            source = mergeRuns(source, fanIn);
        }
        return merge(source, runs);
    }

    private FileChannel spill() {
        try {
            if (file == null) {
                file = createUnlinked();
            }
            pending.sort(order);
            runs.add(append(file, pending.iterator()));
            pending.clear();
            pendingBytes = 0;
            return file;
        } catch (IOException cause) {
            throw failed(cause);
        }
    }

    /** Replaces the file by one in which every {@code fanIn} runs have become one. */
    private FileChannel mergeRuns(FileChannel source, int fanIn) {
        try (source) {
            FileChannel target = createUnlinked();
            file = target;
            List<Run> merged = new ArrayList<>();
            for (int from = 0; from < runs.size(); from += fanIn) {
                List<Run> group = runs.subList(from, Math.min(runs.size(), from + fanIn));
                merged.add(append(target, merge(source, group)));
            }
            runs = merged;
            return target;
        } catch (IOException cause) {
            throw failed(cause);
        }
    }

    private Iterator<byte[]> merge(FileChannel source, List<Run> group) {
        return Iterators.mergeSorted(
                group.stream().map(run -> new RunReader(source, run)).toList(), order);
    }

    private FileChannel createUnlinked() throws IOException {
        return FileChannel.open(
                Files.createTempFile(directory, "jangada-sort-", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE); // On Unix this unlinks it at once.
    }

    private static Run append(FileChannel target, Iterator<byte[]> records) throws IOException {
        long offset = target.position();
        long count = 0;
        // Closing the stream would close the file.
        var out =
                new DataOutputStream(
                        new BufferedOutputStream(Channels.newOutputStream(target), BUFFER_BYTES));
        for (; records.hasNext(); count++) {
            byte[] record = records.next();
            out.writeInt(record.length);
            for (int at = 0; at < record.length; at += BUFFER_BYTES) {
                // The JDK copies each write through a direct buffer of its size.
                out.write(record, at, Math.min(BUFFER_BYTES, record.length - at));
            }
        }
        out.flush();
        return new Run(offset, count);
    }

    private UncheckedIOException failed(IOException cause) {
        return new UncheckedIOException(
                new IOException(
                        "cannot sort the keys in a temporary file in %s: %s"
                                .formatted(directory, cause),
                        cause));
    }

    @Override
    public void close() {
        pending.clear();
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException _) {
            // The descriptor is released all the same, and nothing needs the contents.
        }
    }

    /** Reads one run, without moving the file's own position. */
    private final class RunReader extends AbstractIterator<byte[]> {
        private final FileChannel source;
        private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).flip();
        private long offset;
        private long recordsLeft;

        RunReader(FileChannel source, Run run) {
            this.source = source;
            this.offset = run.offset;
            this.recordsLeft = run.records;
        }

        @Override
        protected byte @Nullable [] computeNext() {
            try {
                return recordsLeft-- == 0
                        ? endOfData()
                        : read(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
            } catch (IOException cause) {
                throw failed(cause);
            }
        }

        private byte[] read(int length) throws IOException {
            byte[] bytes = new byte[length];
            for (int at = 0; at < length; ) {
                if (!buffer.hasRemaining()) {
                    if (source.read(buffer.clear(), offset) < 0) {
                        throw new EOFException();
                    }
                    offset += buffer.flip().remaining();
                }
                int count = Math.min(length - at, buffer.remaining());
                buffer.get(bytes, at, count);
                at += count;
            }
            return bytes;
        }
    }
}
