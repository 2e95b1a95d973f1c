package io.jangada.backup.archive.targets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Predicate;

/** Reads a file of a target, and after a transient failure opens it again at the same offset. */
public final class ResumingStream extends BulkInputStream {
    /**
     * The rest of a file.
     *
     * @param version differs if the file was replaced; null if the target does not tell
     */
    public record Remainder(InputStream bytes, @Nullable Object version) {}

    public interface Opener {
        Remainder openAt(long offset) throws IOException;
    }

    private final String location;
    private final Opener opener;
    private final TargetRetries retries;
    private final Predicate<IOException> isTransient;
    private final @Nullable Object version;
    private Remainder rest;
    private boolean isBroken;
    private long position;

    public ResumingStream(
            String location,
            Opener opener,
            TargetRetries retries,
            Predicate<IOException> isTransient)
            throws IOException {
        this.location = location;
        this.opener = opener;
        this.retries = retries;
        this.isTransient = isTransient;
        this.rest = retries.run(() -> opener.openAt(0), isTransient);
        this.version = rest.version();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = retries.run(() -> readOnce(into, offset, length), isTransient);
        // Two encryptions of the same contents differ, and their mixture would look damaged.
        if (!Objects.equals(rest.version(), version)) {
            throw new IOException(location + " was replaced while it was read; try again");
        }
        position += Math.max(count, 0);
        return count;
    }

    private int readOnce(byte[] into, int offset, int length) throws IOException {
        if (isBroken) {
            close();
            rest = opener.openAt(position);
            isBroken = false;
        }
        try {
            return rest.bytes().read(into, offset, length);
        } catch (IOException failed) {
            isBroken = true;
            throw failed;
        }
    }

    @Override
    public void close() {
        try {
            rest.bytes().close();
        } catch (IOException _) {
            // The bytes that were read are still right.
        }
    }
}
