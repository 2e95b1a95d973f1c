package io.jangada.client.cli.pairs;

import io.jangada.api.internal.PairStream;
import io.jangada.client.KeyValue;
import io.jangada.client.Range;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandException;
import io.jangada.client.cli.text.ServerProgram;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Reads the keys of a backup from a child process, {@code jangada backup pairs}, which has the
 * storage code. The child reports its own errors and progress on standard error.
 */
public final class BackupPairs implements PairSource, AutoCloseable {

    private final String from;
    private final Process child;
    private PairStream.@Nullable Reader reader;

    private BackupPairs(String from, Process child) {
        this.from = from;
        this.child = child;
    }

    /**
     * A backup or a stopped member's directory, and a moment of it. Strings are {@link ByteText}.
     *
     * @param revision 0 if not given
     */
    public record Origin(
            String from, @Nullable String keyFile, long revision, @Nullable String time) {}

    public static BackupPairs start(Origin origin, Range range, Map<String, String> environment) {
        List<String> command = new ArrayList<>(List.of("backup", "pairs"));
        command.add("--from=" + ByteText.decode(origin.from()));
        command.add("--key-hex=" + HexFormat.of().formatHex(range.key().toByteArray()));
        command.add("--end-hex=" + HexFormat.of().formatHex(range.end().toByteArray()));
        if (origin.keyFile() != null) {
            command.add("--backup-key-file=" + ByteText.decode(origin.keyFile()));
        }
        if (origin.revision() != 0) {
            command.add("--to-revision=" + origin.revision());
        }
        if (origin.time() != null) {
            command.add("--to-time=" + ByteText.decode(origin.time()));
        }
        return new BackupPairs(origin.from(), ServerProgram.start(command, environment));
    }

    /** Waits until the child has verified the backup and reached the moment. */
    public PairStream.Header header() throws InterruptedException {
        try {
            return reader().header();
        } catch (IOException failed) {
            throw explain(failed);
        }
    }

    @Override
    public @Nullable KeyValue next() throws InterruptedException {
        try {
            PairStream.Pair pair = reader().next();
            if (pair == null) {
                child.waitFor(); // It deletes its temporary files.
                return null;
            }
            return new KeyValue(pair.key(), pair.value(), 0, 0, 0, pair.lease());
        } catch (IOException failed) {
            throw explain(failed);
        }
    }

    private PairStream.Reader reader() throws IOException {
        if (reader == null) {
            reader = new PairStream.Reader(child.getInputStream());
        }
        return reader;
    }

    private CommandException explain(IOException failed) throws InterruptedException {
        String cause =
                failed instanceof EOFException
                        ? describeExit(child.waitFor())
                        : ByteText.of(String.valueOf(failed.getMessage()))
                                + "; check that no JVM option logs to standard output";
        return new CommandException(
                "cannot read %s, and nothing was changed: %s"
                        .formatted(ByteText.quote(from), cause));
    }

    private static String describeExit(int status) {
        return status == 1
                ? "see the error above"
                : "its reader stopped early, with status " + status;
    }

    @Override
    public void close() {
        child.destroy();
    }
}
