package io.jangada.embedded.internal.group;

import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** A disk in memory that fails from a chosen change on, and then loses what was not fsynced. */
final class CrashingDisk implements Disk {
    private static final class File {
        byte[] cached = {};
        byte[] durable = {};
    }

    private TreeMap<String, File> names = new TreeMap<>();
    private TreeMap<String, File> durableNames = new TreeMap<>();
    int changesLeft = Integer.MAX_VALUE;

    void cutPower(boolean keepsNames) {
        names = new TreeMap<>(keepsNames ? names : durableNames);
        durableNames = new TreeMap<>(names);
        names.values().forEach(file -> file.cached = file.durable);
        changesLeft = Integer.MAX_VALUE;
    }

    byte[] content(String name) {
        return file(name).cached;
    }

    private File file(String name) {
        return Objects.requireNonNull(names.get(name), name);
    }

    private void change() throws IOException {
        if (changesLeft-- <= 0) {
            throw new IOException("crashed");
        }
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override
    public long size(String name) {
        return content(name).length;
    }

    @Override
    public int read(String name, long position, ByteBuffer target) {
        int count = (int) Math.min(target.remaining(), size(name) - position);
        target.put(content(name), (int) position, count);
        return count;
    }

    @Override
    public void create(String name, long bytes) throws IOException {
        change();
        names.put(name, new File());
        truncate(name, bytes);
    }

    @Override
    public void write(String name, long position, ByteBuffer bytes) throws IOException {
        truncate(name, Math.max(size(name), position + bytes.remaining()));
        bytes.get(content(name), (int) position, bytes.remaining());
    }

    @Override
    public void force(String name) throws IOException {
        change();
        file(name).durable = content(name);
    }

    @Override
    public void forceDirectory() throws IOException {
        change();
        durableNames = new TreeMap<>(names);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change();
        names.put(to, file(from));
        names.remove(from);
    }

    @Override
    public void truncate(String name, long bytes) throws IOException {
        change();
        file(name).cached = Arrays.copyOf(content(name), (int) bytes);
    }

    @Override
    public void delete(String name) throws IOException {
        change();
        names.remove(name);
    }

    @Override
    public void lock(String owner) {}

    @Override
    public void requireLock() {}

    @Override
    public void submit(Operation operation, Completion done) {
        done.done(new IOException("the catalog submits nothing"));
    }

    @Override
    public void close() {}
}
