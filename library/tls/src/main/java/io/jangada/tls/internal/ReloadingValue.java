package io.jangada.tls.internal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A value that is loaded from files and reloaded when any of them changes. It is thread-safe.
 *
 * <p>Every handshake asks for the value. Checking the files' attributes is cheap, and a change then
 * applies from the next connection on. If a reload fails, the last good value stays in use, because
 * a certificate and its key are replaced one after the other and do not match in between. A failed
 * reload is tried again, since its cause may be an owner or a mode, and is logged once.
 */
public final class ReloadingValue<T> {
    private static final Logger LOG = System.getLogger(ReloadingValue.class.getName());
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Loads the value from the files. */
    @FunctionalInterface
    public interface FileLoader<T> {
        T load() throws IOException;
    }

    /**
     * A file's identity, size and modification time. Replacing the file changes at least one of
     * them.
     */
    private record FileStamp(Object key, long size, long modified) {
        private static final FileStamp MISSING = new FileStamp("", -1, 0);

        static FileStamp of(Path file) {
            try {
                BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                Object key = now.fileKey();
                return new FileStamp(
                        key == null ? "" : key,
                        now.size(),
                        now.lastModifiedTime().to(TimeUnit.NANOSECONDS));
            } catch (IOException missing) {
                return MISSING;
            }
        }
    }

    /**
     * @param failure why the files with these stamps could not be loaded; null if they were
     */
    private record State<T>(
            List<FileStamp> stamps, T value, @Nullable String failure, long readNanos) {
        boolean isCurrent(List<FileStamp> now) {
            return stamps.equals(now)
                    && (failure == null || System.nanoTime() - readNanos < RETRY_NANOS);
        }
    }

    private final List<Path> files;
    private final FileLoader<T> loader;
    private volatile State<T> state;

    public ReloadingValue(List<Path> files, FileLoader<T> loader) throws IOException {
        this.files = List.copyOf(files);
        this.loader = loader;
        List<FileStamp> stamps = readStamps();
        this.state = new State<>(stamps, loader.load(), null, 0);
    }

    private List<FileStamp> readStamps() {
        return files.stream().map(FileStamp::of).toList();
    }

    public T get() {
        State<T> last = state;
        return last.isCurrent(readStamps()) ? last.value : reload();
    }

    /** Synchronized so that concurrent handshakes reload only once. */
    private synchronized T reload() {
        State<T> last = state;
        List<FileStamp> stamps = readStamps();
        if (last.isCurrent(stamps)) {
            return last.value;
        }
        try {
            state = new State<>(stamps, loader.load(), null, 0);
            LOG.log(Level.INFO, "reloaded the changed TLS files " + files);
        } catch (IOException | RuntimeException unusable) {
            String failure = String.valueOf(unusable.getMessage());
            state = new State<>(stamps, last.value, failure, System.nanoTime());
            if (!failure.equals(last.failure)) {
                LOG.log(
                        Level.WARNING,
                        "TLS reload failed, still using the previous certificate files: "
                                + failure);
            }
        }
        return state.value;
    }
}
