package io.jangada.bench.cluster;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;

/** The {@code --etcd} option: the peer's program. A property holds it, for child JVMs too. */
public final class EtcdOption {
    public static final String PROPERTY = "jangada.bench.etcd";

    @Option(
            names = "--etcd",
            paramLabel = "FILE",
            description = "The etcd server to compare with (default: etcd on the PATH).")
    private @Nullable Path file;

    /** Makes the option's program the peer of this process; throws if it is none. */
    public void apply() {
        if (file == null) {
            return;
        }
        if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
            throw new IllegalArgumentException("--etcd must be an executable file, was " + file);
        }
        System.setProperty(PROPERTY, file.toAbsolutePath().toString());
    }

    public static String program() {
        return System.getProperty(PROPERTY, "etcd");
    }
}
