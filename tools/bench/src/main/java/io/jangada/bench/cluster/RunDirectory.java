package io.jangada.bench.cluster;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import io.jangada.bench.report.Paired;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The {@code --dir} option: creates the data directory of a run, on a disk with a real fsync. */
public final class RunDirectory {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory for the members' data; must not be on a tmpfs (default:"
                            + " .jangada/bench).")
    private @Nullable Path directory;

    /** Creates a new directory under {@code --dir}. */
    public Path create() throws IOException {
        return createUnder(directory != null ? directory : Path.of(".jangada", "bench"));
    }

    /** Runs {@code benchmark} in a new directory, which stays only if it fails, for its logs. */
    public <T> T use(Paired.Measurement<Path, T> benchmark)
            throws IOException, InterruptedException {
        Path run = create();
        T result;
        try {
            result = benchmark.take(run);
        } catch (IOException | RuntimeException failed) {
            throw new IOException(failed.getMessage() + "; the logs are in " + run, failed);
        }
        delete(run);
        return result;
    }

    /** Throws, with {@code advice} in the message, unless the disk has {@code bytes} free. */
    public void requireFreeBytes(double bytes, String advice) throws IOException {
        Path run = create();
        long free = Files.getFileStore(run).getUsableSpace();
        delete(run);
        if (bytes > free) {
            throw new IOException(
                    "the run needs %.0f MiB of disk, but %d MiB are free; %s or choose --dir"
                            .formatted(bytes / (1 << 20), free >> 20, advice));
        }
    }

    public static Path createUnder(Path parent) throws IOException {
        Files.createDirectories(parent);
        if (Files.getFileStore(parent).type().equals("tmpfs")) {
            throw new IOException(
                    parent
                            + " is on a tmpfs, where fsync costs nothing; choose another directory"
                            + " with --dir");
        }
        return Files.createTempDirectory(parent.toAbsolutePath(), "run");
    }

    public static void delete(Path run) throws IOException {
        MoreFiles.deleteRecursively(run, RecursiveDeleteOption.ALLOW_INSECURE);
    }
}
