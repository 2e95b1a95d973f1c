package io.jangada.simtools.backup;

import io.jangada.backup.archive.spool.SpoolDisk;
import io.jangada.sim.chance.Choice;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A spool's folder on the heap, which can fill up and lose power. */
public final class MemorySpoolDisk implements SpoolDisk {
    public boolean isFull;

    private final Map<String, ByteArrayOutputStream> files = new TreeMap<>();
    private final Map<String, ByteArrayOutputStream> deletedSinceSync = new TreeMap<>();
    private final Set<String> durable = new TreeSet<>();

    /** Any file that was not made durable may lose its end, and any deleted one may return. */
    public void cutPower(Choice choice) {
        deletedSinceSync.forEach((name, file) -> {
            if (choice.happens(0.5)) {
                files.put(name, file);
            }
        });
        sync();
        files.forEach((name, file) -> {
            if (!durable.contains(name) && choice.happens(0.3)) {
                byte[] contents = file.toByteArray();
                file.reset();
                file.write(contents, 0, choice.below(contents.length + 1));
            }
        });
    }

    MemorySpoolDisk copy() {
        MemorySpoolDisk copy = new MemorySpoolDisk();
        files.forEach((name, file) -> copy.newFile(name).writeBytes(file.toByteArray()));
        copy.durable.addAll(durable);
        return copy;
    }

    private ByteArrayOutputStream newFile(String name) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        files.put(name, file);
        return file;
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public InputStream read(String name) throws IOException {
        ByteArrayOutputStream file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(file.toByteArray());
    }

    @Override
    public OutputStream create(String name) throws IOException {
        if (isFull) {
            throw new IOException("the disk is full");
        }
        return newFile(name);
    }

    @Override
    public void replace(String name, byte[] contents) throws IOException {
        create(name).write(contents);
        durable.add(name);
    }

    @Override
    public void delete(String name) {
        ByteArrayOutputStream file = files.remove(name);
        if (file != null) {
            deletedSinceSync.putIfAbsent(name, file);
        }
    }

    @Override
    public void sync() {
        deletedSinceSync.clear();
    }

    @Override
    public long size(String name) {
        ByteArrayOutputStream file = files.get(name);
        return file == null ? 0 : file.size();
    }

    @Override
    public long usableBytes() {
        return 1L << 40;
    }
}
