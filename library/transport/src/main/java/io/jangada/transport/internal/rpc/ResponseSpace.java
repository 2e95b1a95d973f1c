package io.jangada.transport.internal.rpc;

import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The room of one client port for partial responses that its clients have not read yet. It is apart
 * from the port's budget, because pending requests must not keep their results from leaving.
 * Thread-safe.
 *
 * @param memory the free bytes of memory
 * @param directory holds the temporary files
 * @param spilledBytes the size of all temporary files
 */
record ResponseSpace(Semaphore memory, Path directory, AtomicLong spilledBytes) {
    /** One of the largest messages is written while the next is made. */
    private static final int MEMORY_BYTES = 2 * ChunkedMessage.BYTES_MAX + (64 << 10);

    /** The results of two calls with 1,024 commands, if all are of the largest size. */
    private static final long SPILLED_BYTES_MAX = 2048L * ChunkedMessage.BYTES_MAX;

    ResponseSpace(Path directory) {
        this(new Semaphore(MEMORY_BYTES), directory, new AtomicLong());
    }

    /** The log has the same disk, so the files never take more than they leave free. */
    boolean tryAcquireDisk(int bytes) {
        long bytesMax = Math.min(SPILLED_BYTES_MAX, directory.toFile().getUsableSpace());
        if (spilledBytes.addAndGet(bytes) > bytesMax) {
            releaseDisk(bytes);
            return false;
        }
        return true;
    }

    void releaseDisk(long bytes) {
        spilledBytes.addAndGet(-bytes);
    }
}
