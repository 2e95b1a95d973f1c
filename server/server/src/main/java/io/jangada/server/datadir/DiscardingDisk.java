package io.jangada.server.datadir;

import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Keeps the names, sizes and headers of files, which recovery reads back, and drops the rest. No
 * entry of the log can be read.
 */
final class DiscardingDisk implements Disk {
    private static final int HEADER_BYTES = 16 << 10;

    private record File(long size, ByteBuffer header) {}

    private final Map<String, File> files = new ConcurrentSkipListMap<>();

    private File find(String name) throws IOException {
        File file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return file;
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public long size(String file) throws IOException {
        return find(file).size;
    }

    @Override
    public int read(String file, long position, ByteBuffer target) throws IOException {
        int count = (int) Math.clamp(size(file) - position, 0L, target.remaining());
        int start = (int) Math.min(position, HEADER_BYTES);
        byte[] bytes = new byte[count];
        find(file).header.get(start, bytes, 0, Math.min(count, HEADER_BYTES - start));
        target.put(bytes);
        return count;
    }

    @Override
    public void create(String file, long bytes) {
        files.put(file, new File(bytes, ByteBuffer.allocate(HEADER_BYTES)));
    }

    @Override
    public void write(String file, long position, ByteBuffer bytes) throws IOException {
        long end = position + bytes.remaining();
        truncate(file, Math.max(size(file), end));
        if (end <= HEADER_BYTES) {
            find(file).header.put((int) position, bytes, bytes.position(), bytes.remaining());
        }
        bytes.position(bytes.limit());
    }

    @Override
    public void submit(Operation operation, Completion done) {
        if (operation instanceof Operation.Write(String _, List<Piece> pieces)) {
            for (Piece piece : pieces) {
                piece.bytes().position(piece.bytes().limit());
            }
            done.done(null);
        } else {
            done.done(new IOException(operation.file() + " has no contents"));
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.put(to, find(from));
        files.remove(from);
    }

    @Override
    public void truncate(String file, long bytes) throws IOException {
        files.put(file, new File(bytes, find(file).header));
    }

    @Override
    public void delete(String file) {
        files.remove(file);
    }

    @Override
    public void force(String file) {}

    @Override
    public void forceDirectory() {}

    @Override
    public void lock(String owner) {}

    @Override
    public void requireLock() {}

    @Override
    public void close() {}
}
