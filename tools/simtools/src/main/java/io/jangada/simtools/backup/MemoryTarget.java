package io.jangada.simtools.backup;

import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.sim.internal.check.ViolationError;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A target on the heap, whose calls fail on demand. */
public final class MemoryTarget implements BackupTarget {
    final TreeMap<String, byte[]> files = new TreeMap<>();

    /** Decides by a call's name whether it fails. A write asks again after it has succeeded. */
    public Predicate<String> fails = name -> false;

    /** Whether every folder looks empty, as on an S3 server that is shutting down. */
    public boolean listsNothing;

    /** Whether reads fail as they do with the wrong key. */
    boolean refusesReads;

    boolean refusesUploadListing;
    long bytesRead;
    Consumer<String> onWrite = name -> {};
    Consumer<String> onDelete = name -> {};

    /** The files that {@link #damage} has changed, and no write has replaced since. */
    final Set<String> damaged = new TreeSet<>();

    void damage(String name, int offset) {
        byte[] contents = Objects.requireNonNull(files.get(name));
        if (damaged.add(name)) {
            contents[offset % contents.length] ^= 1;
        }
    }

    public void heal() {
        fails = name -> false;
        listsNothing = refusesReads = false;
    }

    private void check(String name) throws IOException {
        if (fails.test(name)) {
            throw new IOException("the target is down");
        }
    }

    List<String> names(String suffix) {
        return files.keySet().stream().filter(name -> name.endsWith(suffix)).toList();
    }

    @Override
    public void write(String name, long bytes, Contents contents) throws IOException {
        check(name);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        contents.writeTo(out);
        byte[] previous = files.put(name, out.toByteArray());
        boolean isNew = damaged.remove(name) || previous == null;
        ViolationError.require(out.size() == bytes, "BK1", name + " has another size than stated");
        ViolationError.require(
                isNew || name.contains("/writers/") || Arrays.equals(previous, out.toByteArray()),
                "BK3",
                name + " is overwritten");
        onWrite.accept(name);
        check(name);
    }

    @Override
    public long writeBufferBytes(long bytes) {
        return 1;
    }

    @Override
    public InputStream read(String name) throws IOException {
        check(name);
        byte[] contents = files.get(name);
        if (contents == null) {
            throw new NoSuchFileException(name);
        }
        if (refusesReads) {
            throw new IOException(name + " needs another key");
        }
        return new ByteArrayInputStream(contents) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                int bytes = super.read(into, offset, length);
                bytesRead += Math.max(0, bytes);
                return bytes;
            }
        };
    }

    @Override
    public void list(String folder, Consumer<String> visitor) throws IOException {
        if (listsNothing) {
            return;
        }
        check(folder);
        String name = files.lowerKey(folder + Character.MAX_VALUE);
        while (name != null && name.startsWith(folder)) {
            String child = name.substring(folder.length()).split("/", 2)[0];
            visitor.accept(child);
            name = files.lowerKey(folder + child);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        check(name);
        files.remove(name);
        onDelete.accept(name);
    }

    @Override
    public void discardAbandonedWrites() throws IOException {
        if (refusesUploadListing) {
            throw new IOException("the target cannot list unfinished uploads");
        }
    }

    @Override
    public String toString() {
        return "memory";
    }
}
