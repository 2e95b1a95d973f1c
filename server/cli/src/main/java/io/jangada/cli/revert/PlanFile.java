package io.jangada.cli.revert;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;
import io.jangada.cli.tool.BackupReader.Action;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Holds the writes on disk until the whole difference is known, so that a failed read changes no
 * key. Only the user can read the file, and it loses its name as soon as it is open.
 */
final class PlanFile implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Path directory;
    private final FileChannel file;
    private final CodedOutputStream out;

    PlanFile(Path directory) {
        this.directory = directory;
        try {
            Path path = Files.createTempFile(directory, "jangada-revert-", null);
            file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
        } catch (IOException failed) {
            throw explain(failed);
        }
        out = CodedOutputStream.newInstance(Channels.newOutputStream(file), BUFFER_BYTES);
    }

    void addTransaction(List<KeyWrite> writes) {
        try {
            out.writeInt32NoTag(writes.size());
            for (KeyWrite write : writes) {
                out.writeBytesNoTag(write.key());
                out.writeInt64NoTag(write.baseModRevision());
                out.writeBoolNoTag(write.value() != null);
                out.writeBytesNoTag(Objects.requireNonNullElse(write.value(), ByteString.EMPTY));
                out.writeInt64NoTag(write.lease());
            }
        } catch (IOException failed) {
            throw explain(failed);
        }
    }

    void forEachTransaction(Action<List<KeyWrite>> action) throws InterruptedException {
        try {
            out.flush();
            var in =
                    CodedInputStream.newInstance(
                            Channels.newInputStream(file.position(0)), BUFFER_BYTES);
            while (!in.isAtEnd()) {
                in.resetSizeCounter(); // Otherwise the stream ends at 2 GiB.
                List<KeyWrite> writes = new ArrayList<>();
                for (int left = in.readInt32(); left > 0; left--) {
                    writes.add(read(in));
                }
                action.accept(writes);
            }
        } catch (IOException failed) {
            throw explain(failed);
        }
    }

    private static KeyWrite read(CodedInputStream in) throws IOException {
        ByteString key = in.readBytes();
        long baseModRevision = in.readInt64();
        boolean isPut = in.readBool();
        ByteString value = in.readBytes();
        return new KeyWrite(key, baseModRevision, isPut ? value : null, in.readInt64());
    }

    private CommandException explain(IOException failed) {
        String cause =
                failed instanceof FileSystemException refused && refused.getReason() == null
                        ? "it is missing or not writable"
                        : String.valueOf(failed.getMessage());
        return new CommandException(
                ByteText.of(
                        "cannot keep the difference in %s: %s; set TMPDIR to another directory"
                                .formatted(directory, cause)));
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException failed) {
            throw explain(failed);
        }
    }
}
