package io.jangada.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A target on the heap, whose calls fail on demand. */
final class MemoryTarget implements BackupTarget {
    final TreeMap<String, byte[]> files = new TreeMap<>();

    /** Decides by a call's name whether it fails. A write asks again after it has succeeded. */
    Predicate<String> fails = _ -> false;

    /** Whether every folder looks empty, as on an S3 server that is shutting down. */
    boolean listsNothing;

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
        assertThat(out.size()).isEqualTo(bytes);
        byte[] previous = files.put(name, out.toByteArray());
        assertThat(previous).as("an earlier %s", name).isIn(null, out.toByteArray());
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
        return new ByteArrayInputStream(contents);
    }

    @Override
    public void list(String folder, Consumer<String> visitor) throws IOException {
        if (listsNothing) {
            return;
        }
        check(folder);
        files.descendingKeySet().stream()
                .filter(name -> name.startsWith(folder))
                .map(name -> name.substring(folder.length()).split("/", 2)[0])
                .distinct()
                .forEach(visitor);
    }

    @Override
    public void delete(String name) throws IOException {
        check(name);
        files.remove(name);
    }

    @Override
    public void discardAbandonedWrites() {}

    @Override
    public String toString() {
        return "memory";
    }
}
