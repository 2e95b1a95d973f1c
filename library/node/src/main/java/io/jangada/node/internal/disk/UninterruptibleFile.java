package io.jangada.node.internal.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * An open file whose operations ignore an interrupt and leave the thread's flag as it is.
 * Thread-safe.
 *
 * <p>An interrupt closes a {@code FileChannel} for all threads and drops its lock, and every later
 * read then looks like a bad sector. An {@link AsynchronousFileChannel} is not interruptible. On
 * POSIX systems it makes the same blocking system calls in its executor, here the calling thread.
 */
public final class UninterruptibleFile implements Closeable {
    private static final ExecutorService CALLING_THREAD = new CallingThread();

    private final AsynchronousFileChannel channel;

    private UninterruptibleFile(AsynchronousFileChannel channel) {
        this.channel = channel;
    }

    public static UninterruptibleFile open(
            Path file, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        // On Windows the executor has to run an event loop, so the JDK's own is used.
        boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        return new UninterruptibleFile(
                AsynchronousFileChannel.open(
                        file, options, posix ? CALLING_THREAD : null, attributes));
    }

    /** Like {@link #open}, but a file that this creates is accessible only to its owner. */
    public static UninterruptibleFile openPrivate(Path file, Set<? extends OpenOption> options)
            throws IOException {

        return open(file, options, FilePermissions.ownerOnly(file, "rw-------"));
    }

    public static UninterruptibleFile openToRead(Path file) throws IOException {
        return open(file, Set.of(StandardOpenOption.READ));
    }

    /** Reads until {@code target} is full or the file ends; returns the number of bytes read. */
    public int readFully(long position, ByteBuffer target) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            int count = await(channel.read(target, position + total));
            if (count < 0) {
                break;
            }
            total += count;
        }
        return total;
    }

    public void writeFully(long position, ByteBuffer bytes) throws IOException {
        long at = position;
        while (bytes.hasRemaining()) {
            at += await(channel.write(bytes, at));
        }
    }

    private static int await(Future<Integer> transfer) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return transfer.get();
                } catch (InterruptedException interruption) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    public long size() throws IOException {
        return channel.size();
    }

    public void truncate(long bytes) throws IOException {
        channel.truncate(bytes);
    }

    public void force(boolean metadata) throws IOException {
        channel.force(metadata);
    }

    /** Locks the whole file until it is closed, or returns false if another process has. */
    public boolean tryLock(boolean shared) throws IOException {
        return channel.tryLock(0, Long.MAX_VALUE, shared) != null;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private static final class CallingThread extends AbstractExecutorService {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
