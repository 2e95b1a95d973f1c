package io.jangada.client.cli.revert;

import io.jangada.api.internal.PairStream;
import io.jangada.client.KeyValue;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandException;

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
final class BackupPairs implements PairSource, AutoCloseable {
    /** The launcher sets this to its own path. */
    private static final String LAUNCHER_VARIABLE = "JANGADA_LAUNCHER";

    private final String from;
    private final Process child;
    private PairStream.@Nullable Reader reader;

    private BackupPairs(String from, Process child) {
        this.from = from;
        this.child = child;
    }

    static BackupPairs start(String from, RevertOptions options, Map<String, String> environment) {
        String launcher = environment.get(LAUNCHER_VARIABLE);
        if (launcher == null) {
            throw new CommandException(
                    "--from needs the server's program; run revert with the jangada launcher");
        }
        List<String> command = new ArrayList<>(List.of(launcher, "backup", "pairs"));
        command.add("--from=" + ByteText.decode(from));
        if (options.keyFile() != null) {
            command.add("--backup-key-file=" + ByteText.decode(options.keyFile()));
        }
        if (!options.prefix().isEmpty()) {
            command.add("--prefix-hex=" + HexFormat.of().formatHex(options.prefix().toByteArray()));
        }
        if (options.toRevision() != 0) {
            command.add("--to-revision=" + options.toRevision());
        }
        if (options.toTime() != null) {
            command.add("--to-time=" + ByteText.decode(options.toTime()));
        }
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // A build would replace the jars of this process.
        builder.environment().put("JANGADA_NO_BUILD", "1");
        try {
            return new BackupPairs(from, builder.start());
        } catch (IOException failed) {
            throw new CommandException(ByteText.of(String.valueOf(failed.getMessage())));
        }
    }

    /** Waits until the child has verified the backup and reached the moment. */
    PairStream.Header header() throws InterruptedException {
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
                "cannot read the backup %s, and nothing was changed: %s"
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
