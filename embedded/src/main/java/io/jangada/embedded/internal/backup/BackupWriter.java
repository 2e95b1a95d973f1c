package io.jangada.embedded.internal.backup;

import io.jangada.node.Image;
import io.jangada.node.storage.DurableText;
import io.jangada.raft.Bytes;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Writes a backup in one pass, and holds only one piece of the snapshot at a time. */
public final class BackupWriter {
    private final MessageDigest digest = BackupLayout.newDigest();
    private final OutputStream target;
    private final DataOutputStream hashed;
    private final ByteBuffer block = ByteBuffer.allocate(BackupLayout.BLOCK_BYTES_MAX);
    private long blockNumber;

    private BackupWriter(OutputStream out) {
        this.target = new BufferedOutputStream(out, 2 * BackupLayout.BLOCK_BYTES_MAX);
        this.hashed = new DataOutputStream(new DigestOutputStream(target, digest));
    }

    /** Writes the backup and flushes {@code out}. The caller closes it and {@code state}. */
    public static BackupSummary write(BackupHeader header, Image state, OutputStream out)
            throws IOException {
        return new BackupWriter(out).writeAll(header, state);
    }

    /**
     * Replaces {@code file} with the backup, atomically and durably. On POSIX file systems only its
     * owner can read it. The caller closes {@code state}.
     */
    public static BackupSummary write(BackupHeader header, Image state, Path file)
            throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || Files.isDirectory(file)) {
            throw new IOException(file + " is a directory; give the name of the backup file");
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            // The rename would replace the device or pipe itself.
            throw new IOException(file + " is not a regular file; pass an OutputStream instead");
        }
        if (!Files.isDirectory(directory)) {
            throw new IOException("cannot write " + file + ": its directory does not exist");
        }
        Path partial = Files.createTempFile(directory, file.getFileName() + ".", ".part");
        try {
            BackupSummary summary;
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                summary = write(header, state, Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            DurableText.force(directory);
            return summary;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private BackupSummary writeAll(BackupHeader header, Image state) throws IOException {
        hashed.writeLong(BackupLayout.MAGIC);
        hashed.writeInt(BackupLayout.FORMAT);
        header.encode().writeTo(block);
        writeBlock();
        long stateBytes = 0;
        for (Bytes piece = state.next(); piece != null; piece = state.next()) {
            append(piece);
            stateBytes += piece.size();
        }
        if (block.position() > 0) {
            writeBlock();
        }
        writeBlock(); // The empty block marks the end.
        byte[] hash = digest.digest();
        target.write(hash);
        target.flush();
        return new BackupSummary(header, stateBytes, HexFormat.of().formatHex(hash));
    }

    private void append(Bytes piece) throws IOException {
        int done = 0;
        while (done < piece.size()) {
            int part = Math.min(piece.size() - done, block.remaining());
            piece.slice(done, done + part).writeTo(block);
            done += part;
            if (!block.hasRemaining()) {
                writeBlock();
            }
        }
    }

    private void writeBlock() throws IOException {
        int length = block.position();
        hashed.writeInt(length);
        hashed.write(block.array(), 0, length);
        hashed.writeInt(BackupLayout.blockCrc(blockNumber++, block.array(), length));
        block.clear();
    }
}
