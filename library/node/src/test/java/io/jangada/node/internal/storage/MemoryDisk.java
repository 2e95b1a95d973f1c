package io.jangada.node.internal.storage;

import io.jangada.node.internal.disk.DualCopyFile;
import io.jangada.node.internal.recovery.WalSegmentScan;
import io.jangada.node.internal.snapshotfile.SnapshotFiles;
import io.jangada.node.internal.wal.IdentityFile;
import io.jangada.node.internal.wal.VoteFile;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An in-memory {@link Disk} that tracks what was fsynced. It can simulate a power failure after any
 * operation: unsynced data then survives or not in sectors of 512 bytes, and unsynced directory
 * changes one by one.
 */
final class MemoryDisk implements Disk {
    static final int SECTOR = 512;

    /** Thrown by the operation after which the power fails. */
    static final class PowerFailure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** What an unsynced sector holds after the power failure. */
    enum SectorState {
        OLD,
        NEW,
        ZEROS,
        GARBAGE
    }

    /** Decides the state of each unsynced sector or directory change, by its number. */
    @FunctionalInterface
    interface CrashOutcome {
        SectorState of(int unit);

        static CrashOutcome of(IntPredicate lands) {
            return unit -> lands.test(unit) ? SectorState.NEW : SectorState.OLD;
        }
    }

    private static final class Inode {
        byte[] now = new byte[0];
        byte[] forced = new byte[0];

        /**
         * The data that the page cache treats as clean after a failed fsync, although it is not on
         * disk.
         */
        byte @Nullable [] clean;

        void force() {
            byte[] before = forced;
            forced = now.clone();
            for (int i = 0; clean != null && i < forced.length && i < clean.length; i++) {
                if (now[i] == clean[i]) {
                    forced[i] = i < before.length ? before[i] : 0;
                }
            }
        }
    }

    private record Change(@Nullable String removed, @Nullable String put, @Nullable Inode inode) {
        List<String> names() {
            return Stream.of(removed, put).filter(Objects::nonNull).toList();
        }
    }

    private final TreeMap<String, Inode> names = new TreeMap<>();
    private final TreeMap<String, Inode> forcedNames = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();

    /**
     * The names that count as clean after a failed directory fsync, although they are not on disk.
     */
    private final TreeSet<String> cleanNames = new TreeSet<>();

    private final List<Inode> inodes = new ArrayList<>();

    /** The number of operations so far, and the one after which the power fails. */
    int operations;

    int powerFailsAfter = Integer.MAX_VALUE;

    /** The fsyncs, by label, that report success and do nothing. */
    Predicate<String> skippedFsyncs = label -> false;

    /** The operations that fail, by label. A failed fsync loses the data it should have written. */
    Predicate<String> failing = label -> false;

    /** The capacity of the disk in bytes. */
    long capacity = Long.MAX_VALUE;

    /** The free space that the disk reports. */
    long usableBytes = Long.MAX_VALUE;

    /** Operations that find the disk full, by label. An fsync then loses data too. */
    Predicate<String> full = label -> false;

    /** Whether a process that ignores file locks has written itself into the lock file. */
    boolean lockStolen;

    /** Whether submitted operations are neither run nor completed. */
    boolean stuck;

    /** Runs once, just before the next read. */
    @Nullable Runnable beforeRead;

    final List<String> labels = new ArrayList<>();

    /** All reads, writes and fsyncs, in order. */
    final List<Access> accesses = new ArrayList<>();

    /** The byte ranges that cannot be read, by file. */
    final Map<String, List<Access>> unreadable = new TreeMap<>();

    record Access(String kind, String file, long from, long to) {
        boolean overlaps(Access other) {
            return file.equals(other.file) && from < other.to && other.from < to;
        }
    }

    private boolean locked;

    private void step(String label) throws IOException {
        step(label, () -> {});
    }

    private void step(String label, Runnable onFailure) throws IOException {
        boolean fails = failing.test(label);
        labels.add(label);
        if (fails) {
            onFailure.run();
            throw new IOException("injected into " + label);
        }
        if (full.test(label)) {
            onFailure.run();
            throw new NoSpace("no space left", null);
        }
    }

    private void stepped() {
        operations++;
        if (operations >= powerFailsAfter) {
            throw new PowerFailure();
        }
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override
    public long size(String file) throws IOException {
        return inode(file).now.length;
    }

    @Override
    public int read(String file, long position, ByteBuffer target) throws IOException {
        Runnable before = beforeRead;
        beforeRead = null;
        if (before != null) {
            before.run();
        }
        byte[] bytes = inode(file).now;
        Access access = note("read", file, position, target.remaining());
        if (unreadable.getOrDefault(file, List.of()).stream().anyMatch(access::overlaps)) {
            throw new IOException("input/output error");
        }
        int count = Math.clamp(bytes.length - position, 0, target.remaining());
        target.put(bytes, (int) Math.min(position, bytes.length), count);
        return count;
    }

    @Override
    public void create(String file, long bytes) throws IOException {
        step("create " + file);
        long used = 0;
        for (var each : names.entrySet()) {
            used += each.getKey().equals(file) ? 0 : each.getValue().now.length;
        }
        if (used + bytes > capacity) {
            throw new NoSpace("no space left", null);
        }
        Inode inode = new Inode();
        inode.now = new byte[(int) bytes];
        inodes.add(inode);
        names.put(file, inode);
        change(null, file, inode);
        stepped();
    }

    @Override
    public void write(String file, long position, ByteBuffer bytes) throws IOException {
        step("write " + file);
        put(file, position, bytes);
        stepped();
    }

    private Access note(String kind, String file, long from, long bytes) {
        Access access = new Access(kind, file, from, from + bytes);
        accesses.add(access);
        return access;
    }

    /** Makes {@code bytes} bytes of {@code file} unreadable, starting at {@code from}. */
    void makeUnreadable(String file, int from, int bytes) {
        unreadable
                .computeIfAbsent(file, _ -> new ArrayList<>())
                .add(new Access("hidden", file, from, from + bytes));
    }

    private void put(String file, long position, ByteBuffer bytes) throws IOException {
        note("write", file, position, bytes.remaining());
        Inode inode = inode(file);
        long end = position + bytes.remaining();
        boolean mayGrow =
                SnapshotFiles.ofData(file) != null
                        || (List.of(IdentityFile.FILE, VoteFile.FILE).contains(file)
                                && end <= DualCopyFile.BYTES);
        if (mayGrow && end > inode.now.length) {
            long used = names.values().stream().mapToLong(each -> each.now.length).sum();
            if (used + end - inode.now.length > capacity) {
                throw new NoSpace("no space left", null);
            }
            inode.now = Arrays.copyOf(inode.now, (int) end);
        }
        byte[] now = inode.now;
        if (end > now.length) {
            throw new IOException("a write behind the end of " + file);
        }
        bytes.get(now, (int) position, bytes.remaining());
        byte[] clean = inode.clean;
        for (int i = (int) position; clean != null && i < end && i < clean.length; i++) {
            clean[i] = (byte) ~now[i]; // Dirty again, even if the value is the same.
        }
    }

    @Override
    public void force(String file) throws IOException {
        forced("force " + file, file);
    }

    private void forced(String label, String file) throws IOException {
        Inode inode = inode(file);
        step(label, () -> inode.clean = inode.now.clone());
        note("force", file, 0, inode(file).now.length);
        if (!skippedFsyncs.test(label)) {
            inode(file).force();
        }
        stepped();
    }

    @Override
    public void forceDirectory() throws IOException {
        String before = labels.isEmpty() ? "start" : labels.getLast();
        step("directory", () -> changes.forEach(change -> cleanNames.addAll(change.names())));
        if (!skippedFsyncs.test("directory after " + before)) {
            forceNames();
        }
        stepped();
    }

    private void forceNames() {
        forcedNames.keySet().removeIf(name -> !cleanNames.contains(name));
        names.forEach((name, inode) -> {
            if (!cleanNames.contains(name)) {
                forcedNames.put(name, inode);
            }
        });
        changes.removeIf(change -> change.names().stream().noneMatch(cleanNames::contains));
        // A change that a failed fsync dropped cannot undo a later, durable one of the same name.
        changes.replaceAll(
                change -> new Change(ifClean(change.removed), ifClean(change.put), change.inode));
    }

    private @Nullable String ifClean(@Nullable String name) {
        return name != null && cleanNames.contains(name) ? name : null;
    }

    /** Records a directory change, which makes its names dirty again. */
    private void change(@Nullable String removed, @Nullable String put, @Nullable Inode inode) {
        Change change = new Change(removed, put, inode);
        changes.add(change);
        change.names().forEach(cleanNames::remove);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        step("rename " + from);
        Inode inode = inode(from);
        names.remove(from);
        names.put(to, inode);
        change(from, to, inode);
        stepped();
    }

    @Override
    public void truncate(String file, long bytes) throws IOException {
        step("truncate " + file);
        Inode inode = inode(file);
        inode.now = Arrays.copyOf(inode.now, (int) bytes);
        stepped();
    }

    @Override
    public void delete(String file) throws IOException {
        step("delete " + file);
        inode(file);
        names.remove(file);
        change(file, null, null);
        stepped();
    }

    @Override
    public long usableBytes() {
        return usableBytes;
    }

    @Override
    public void lock(String owner) throws IOException {
        if (locked) {
            throw new InUse("the directory is in use by another");
        }
        locked = true;
    }

    @Override
    public void requireLock() throws IOException {
        if (!locked || lockStolen) {
            throw new InUse("the directory is in use by another");
        }
    }

    @Override
    public void submit(Operation operation, Completion done) {
        if (stuck) {
            return;
        }
        IOException failure = null;
        try {
            switch (operation) {
                case Operation.Write(String file, List<Piece> pieces) -> {
                    for (Piece piece : pieces) {
                        write(file, piece.position(), piece.bytes());
                    }
                    forced("submit " + file + " at " + pieces.getFirst().position(), file);
                }
                case Operation.Read(String file, long position, ByteBuffer target) ->
                        read(file, position, target);
            }
        } catch (IOException thrown) {
            failure = thrown;
        }
        done.done(failure);
    }

    @Override
    public void close() {
        locked = false;
    }

    private Inode inode(String file) throws IOException {
        Inode inode = names.get(file);
        if (inode == null) {
            throw new NoSuchFileException(file);
        }
        return inode;
    }

    /** The number of unsynced sectors, size changes and directory changes. */
    int unsyncedCount() {
        int count = changes.size();
        for (Inode inode : inodes) {
            count += inode.now.length != inode.forced.length ? 1 : 0;
            for (int at = 0; at < inode.now.length; at += SECTOR) {
                count += differs(inode, at) ? 1 : 0;
            }
        }
        return count;
    }

    private static boolean differs(Inode inode, int at) {
        int end = Math.min(at + SECTOR, inode.now.length);
        return at >= inode.forced.length
                ? WalSegmentScan.firstNonZero(ByteBuffer.wrap(inode.now), at, end) < end
                : !Arrays.equals(
                        inode.now,
                        at,
                        end,
                        inode.forced,
                        at,
                        Math.min(at + SECTOR, inode.forced.length));
    }

    /** The directory as it is after a power failure. */
    MemoryDisk afterPowerFailure(CrashOutcome fate) {
        MemoryDisk next = new MemoryDisk();
        int unit = 0;
        TreeMap<Integer, Inode> copies = new TreeMap<>();
        for (int i = 0; i < inodes.size(); i++) {
            Inode inode = inodes.get(i);
            Inode copy = new Inode();
            boolean sized =
                    inode.now.length == inode.forced.length || fate.of(unit++) == SectorState.NEW;
            copy.now = Arrays.copyOf(inode.forced, sized ? inode.now.length : inode.forced.length);
            for (int at = 0; at < inode.now.length; at += SECTOR) {
                if (differs(inode, at)) {
                    land(inode, copy, at, fate.of(unit++));
                }
            }
            copy.forced = copy.now.clone();
            copies.put(i, copy);
            next.inodes.add(copy);
        }
        forcedNames.forEach((name, inode) -> next.names.put(name, copy(copies, inode)));
        for (Change change : changes) {
            if (fate.of(unit++) == SectorState.NEW) {
                if (change.removed != null) {
                    next.names.remove(change.removed);
                }
                if (change.put != null && change.inode != null) {
                    next.names.put(change.put, copy(copies, change.inode));
                }
            }
        }
        next.forcedNames.putAll(next.names);
        return next;
    }

    private Inode copy(Map<Integer, Inode> copies, Inode inode) {
        Inode copy = copies.get(inodes.indexOf(inode));
        return Objects.requireNonNull(copy);
    }

    private static void land(Inode inode, Inode copy, int at, SectorState landing) {
        int end = Math.min(at + SECTOR, copy.now.length);
        for (int i = at; i < end; i++) {
            copy.now[i] =
                    switch (landing) {
                        case OLD -> copy.now[i];
                        case NEW -> inode.now[i];
                        case ZEROS -> 0;
                        case GARBAGE -> (byte) (i * 31 + 7);
                    };
        }
    }

    /** The directory after the process was killed: unsynced data is still in the page cache. */
    MemoryDisk killed() {
        MemoryDisk next = new MemoryDisk();
        next.names.putAll(names);
        next.forcedNames.putAll(forcedNames);
        next.changes.addAll(changes);
        next.cleanNames.addAll(cleanNames);
        next.inodes.addAll(inodes);
        return next;
    }

    /** A copy of the files, with everything fsynced. */
    MemoryDisk copy() {
        MemoryDisk next = new MemoryDisk();
        names.forEach((name, inode) -> {
            Inode copy = new Inode();
            copy.now = inode.now.clone();
            copy.forced = inode.now.clone();
            next.names.put(name, copy);
            next.inodes.add(copy);
        });
        next.forcedNames.putAll(next.names);
        return next;
    }

    byte[] bytes(String file) {
        return Objects.requireNonNull(names.get(file)).now;
    }

    void truncateOnDisk(String file, int bytes) {
        replace(file, Arrays.copyOf(bytes(file), bytes));
    }

    /** Replaces a file's contents on disk without counting as an operation. */
    void replace(String file, byte[] bytes) {
        Inode inode = Objects.requireNonNull(names.get(file));
        inode.now = bytes;
        inode.forced = bytes.clone();
    }

    void remove(String file) {
        names.remove(file);
        forcedNames.remove(file);
    }
}
