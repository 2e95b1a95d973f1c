package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Reads entries that are no longer cached from the segment files and verifies their checksums. Runs
 * on {@link Lane#FETCH}.
 *
 * <p>The queue is concurrent because the Raft thread fills it.
 */
public final class WalFetcher {
    private static final int READ_BYTES = 256 << 10;

    /** A small entry in a block of its own, and a block for a record that follows it. */
    private static final int PADDED_ENTRY_BYTES = 8 << 10;

    private static final int RUNS_MAX = 1024;

    private final WalContext wal;
    private final WalEntryIndex entryIndex;
    private final ArrayBlockingQueue<Request> requests;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private boolean reading;
    private int requestedBytes;

    WalFetcher(WalContext wal) {
        this.wal = wal;
        this.entryIndex = wal.opened().entryIndex();
        this.requests = new ArrayBlockingQueue<>(wal.limits().fetchesMax());
    }

    /** The requested range, and the entries read so far. */
    public static final class Request {
        final long first;
        final long last;
        final long bytesMax;
        final FetchCallback done;
        private final List<Payload> payloads = new ArrayList<>();
        private final List<Long> terms = new ArrayList<>();
        private long bytes;

        public Request(long first, long last, long bytesMax, FetchCallback done) {
            this.first = first;
            this.last = last;
            this.bytesMax = bytesMax;
            this.done = done;
        }

        private long next() {
            return first + payloads.size();
        }

        private boolean wants(int size) {
            return next() <= last && (payloads.isEmpty() || bytes + size <= bytesMax);
        }

        private void add(long term, Payload payload) {
            terms.add(term);
            payloads.add(payload);
            bytes += payload.size();
        }

        private void finish() {
            long[] found = terms.stream().mapToLong(Long::longValue).toArray();
            int[] sizes = payloads.stream().mapToInt(Payload::size).toArray();
            done.fetched(Entries.of(first, found, Sizes.of(sizes)), payloads);
        }
    }

    public boolean fetch(Request request) {
        boolean accepted = requests.offer(request);
        wal.listener().due(Lane.FETCH);
        return accepted;
    }

    public boolean doWork() {
        if (reading || wal.hasFailed()) {
            return false;
        }
        Request request = requests.poll();
        if (request == null) {
            return false;
        }
        List<WalEntryIndex.Run> runs = entryIndex.runs(request.first, RUNS_MAX);
        if (runs.isEmpty()) {
            request.finish();
            return true;
        }
        read(request, runs, runs.getFirst().offset(), firstReadBytes(request, runs.getFirst()));
        return true;
    }

    /** One of many members allocates each read, and usually wants a few small entries. */
    private int firstReadBytes(Request request, WalEntryIndex.Run run) {
        long entries = Math.min(request.last - run.first(), READ_BYTES) + 1;
        return wal.budget().isShared()
                ? (int) Math.min(READ_BYTES, entries * PADDED_ENTRY_BYTES)
                : READ_BYTES;
    }

    private void read(Request request, List<WalEntryIndex.Run> runs, int offset, int bytes) {
        if (bytes > chunk.capacity()) {
            chunk =
                    wal.budget().isShared()
                            ? ByteBuffer.allocate(bytes)
                            : ByteBuffer.allocateDirect(bytes);
        }
        chunk.clear().limit(bytes);
        requestedBytes = bytes;
        reading = true;
        wal.disk()
                .submit(
                        new Disk.Operation.Read(
                                FileLayout.segmentFile(runs.getFirst().number()), offset, chunk),
                        failure -> {
                            onRead(request, runs, offset, failure);
                            if (!reading && !chunk.isDirect()) {
                                chunk =
                                        ByteBuffer.allocate(
                                                0); // One of many members keeps no buffer.
                            }
                        });
    }

    private void onRead(
            Request request,
            List<WalEntryIndex.Run> runs,
            int offset,
            @Nullable IOException failure) {
        reading = false;
        if (wal.hasFailed()) {
            return;
        }
        if (entryIndex.isCompacted(runs.getFirst().number())) {
            request.finish(); // compacted while it was read
            wal.listener().due(Lane.FETCH);
            return;
        }
        String file = FileLayout.segmentFile(runs.getFirst().number());
        if (failure != null) {
            String what = "read of " + file + " at offset " + offset + " failed";
            salvage(request, runs.getFirst(), () -> wal.fail(what, failure));
            return;
        }
        chunk.flip();
        ParseStop stop = parse(request, runs, offset);
        if (request.payloads.isEmpty() && stop.reason != StopReason.ENOUGH) {
            if (stop.reason == StopReason.PLACEHOLDER) {
                salvage(request, runs.getFirst(), () -> {}); // Recovery has reported it.
                return;
            }
            if (stop.reason == StopReason.CORRUPT || isAtEndOfFile()) {
                String what =
                        "%s at offset %d: entry %d is corrupt"
                                .formatted(file, stop.offset, request.first);
                salvage(
                        request,
                        runs.getFirst(),
                        () -> wal.fail(what, new IOException("checksum mismatch")));
                return;
            }
            read(request, runs, stop.offset, stop.bytes);
            return;
        }
        request.finish();
        wal.listener().due(Lane.FETCH);
    }

    /**
     * Ends a request whose first run cannot be read as a whole. It takes each entry from its own
     * record or from its repaired copy, and reports the damage if the first entry has neither.
     */
    private void salvage(Request request, WalEntryIndex.Run run, Runnable ifNotRepaired) {
        NavigableMap<Long, RepairFiles.Entry> intact = readIntactEntries(run);
        while (request.next() <= Math.min(run.last(), request.last)) {
            RepairFiles.Entry entry = intact.get(request.next());
            entry = entry == null ? wal.opened().repairs().read(request.next(), false) : entry;
            if (entry == null || !request.wants(entry.payload().size())) {
                break;
            }
            request.add(entry.term(), entry.payload());
        }
        if (request.payloads.isEmpty() && !entryIndex.isCompacted(run.number())) {
            Long nextIntact = intact.higherKey(request.first);
            long last = nextIntact == null ? run.last() : nextIntact - 1;
            if (!wal.listener().damaged(request.first, last, run.describe())) {
                ifNotRepaired.run();
            }
        }
        if (!wal.hasFailed()) {
            request.finish();
            wal.listener().due(Lane.FETCH);
        }
    }

    private NavigableMap<Long, RepairFiles.Entry> readIntactEntries(WalEntryIndex.Run run) {
        NavigableMap<Long, RepairFiles.Entry> intact = new TreeMap<>();
        String file = FileLayout.segmentFile(run.number());
        FileWindow window =
                FileWindow.tryOpen(wal.disk(), file, 2 * WalEntryIndex.RUN_BYTES_MAX, false);
        if (window == null) {
            return intact;
        }
        for (WalRecordHeader header : WalRunReader.intactEntries(window, run, wal.storageId())) {
            // The window may have moved on, so the payload is verified again before it is copied.
            RepairFiles.Entry entry = RepairFiles.Entry.read(window, header);
            if (entry != null) {
                intact.put(header.index(), entry);
            }
        }
        return intact;
    }

    /** Whether the last read hit the end of the file. */
    private boolean isAtEndOfFile() {
        return chunk.limit() < requestedBytes;
    }

    private enum StopReason {
        ENOUGH,
        END_OF_BUFFER,
        /** The record stands for an entry of a corrupt last batch. */
        PLACEHOLDER,
        CORRUPT
    }

    /** Where parsing stopped, and how many bytes must be read from there to continue. */
    private record ParseStop(StopReason reason, int offset, int bytes) {}

    private ParseStop parse(Request request, List<WalEntryIndex.Run> runs, int start) {
        long number = runs.getFirst().number();
        for (WalEntryIndex.Run run : runs) {
            if (run.number() != number) {
                break;
            }
            int offset = Math.max(run.offset(), start);
            WalRecordHeader header;
            do {
                if (offset - start + WalRecordHeader.BYTES > chunk.limit()) {
                    return new ParseStop(StopReason.END_OF_BUFFER, offset, READ_BYTES);
                }
                header =
                        WalRecordHeader.read(
                                chunk, offset - start, offset, wal.storageId(), number);
                if (header == null) {
                    return new ParseStop(StopReason.CORRUPT, offset, 0);
                }
                ParseStop stop = collect(request, header, start);
                if (stop != null) {
                    return stop;
                }
                offset = header.end();
            } while (header.index() < run.last());
        }
        return new ParseStop(StopReason.ENOUGH, start, 0);
    }

    /**
     * Adds the record to the request if it belongs there; returns null if parsing should continue.
     */
    private @Nullable ParseStop collect(Request request, WalRecordHeader header, int start) {
        if (header.index() < request.first) {
            return null;
        }
        if (header.index() != request.next()) {
            return new ParseStop(StopReason.CORRUPT, header.offset(), 0);
        }
        Payload.Kind kind = header.type().kind();
        if (kind == null) {
            return new ParseStop(StopReason.PLACEHOLDER, header.offset(), 0);
        }
        if (!request.wants(header.length())) {
            return new ParseStop(StopReason.ENOUGH, header.offset(), 0);
        }
        int total = WalRecordHeader.recordBytes(header.length());
        int at = header.payloadOffset() - start;
        if (at - WalRecordHeader.BYTES + total > chunk.limit()) {
            return new ParseStop(
                    StopReason.END_OF_BUFFER, header.offset(), Math.max(total, READ_BYTES));
        }
        if (FileLayout.crc(chunk, at, header.length()) != chunk.getInt(at + header.length())) {
            return new ParseStop(StopReason.CORRUPT, header.offset(), 0);
        }
        Bytes bytes = Bytes.copyOf(chunk.slice(at, header.length()));
        request.add(header.term(), new Payload(kind, bytes));
        return null;
    }
}
