package io.jangada.transport.internal.rpc;

import io.jangada.node.internal.disk.UninterruptibleFile;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.UUID;

/**
 * A temporary file for the responses of one call, which the first append creates. On POSIX systems
 * it loses its name at once, so a crash leaves nothing behind. Thread-safe.
 */
final class ResponseFile {
    private static final System.Logger LOG = System.getLogger(ResponseFile.class.getName());

    private static final Set<StandardOpenOption> OPTIONS =
            Set.of(
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.DELETE_ON_CLOSE);

    private final ResponseSpace space;

    // Guarded by this, which no read or write holds.
    private @Nullable UninterruptibleFile file;
    private long size;
    private boolean closed;

    ResponseFile(ResponseSpace space) {
        this.space = space;
    }

    /** Returns the position of the message. */
    long append(Bytes message) throws IOException {
        long position = reserve(message.size());
        open().writeFully(position, message.buffer());
        return position;
    }

    private synchronized long reserve(int bytes) throws IOException {
        open();
        if (!space.tryAcquireDisk(bytes)) {
            throw new IOException(
                    "they would exceed 8 GiB, or half of the free space in " + space.directory());
        }
        size += bytes;
        return size - bytes;
    }

    private synchronized UninterruptibleFile open() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (file == null) {
            file =
                    UninterruptibleFile.openPrivate(
                            space.directory().resolve("results-" + UUID.randomUUID() + ".tmp"),
                            OPTIONS);
        }
        return file;
    }

    Bytes read(long position, int bytes) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(bytes);
        if (open().readFully(position, target) < bytes) {
            throw new EOFException("the temporary file ends before position " + (position + bytes));
        }
        return Bytes.owned(target.array());
    }

    synchronized void close() {
        if (!closed && file != null) {
            space.releaseDisk(size);
            try {
                file.close();
            } catch (IOException failure) {
                LOG.log(Level.WARNING, "cannot close a temporary file of the client port", failure);
            }
        }
        closed = true;
    }
}
