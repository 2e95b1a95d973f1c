package io.jangada.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Makes the disk of a running process hang or fail, by attaching strace to it. */
final class DiskFaults {
    private DiskFaults() {}

    static Fault.Injection hangFsync(long pid, Path directory) throws IOException {
        return inject(pid, directory, "fsync,fdatasync", "delay_enter=600s");
    }

    /**
     * Fails positional writes and allocations, as a full copy-on-write file system does. On a full
     * ext4, both products would go on writing into their preallocated logs for the whole run.
     */
    static Fault.Injection denySpace(long pid, Path directory) throws IOException {
        return inject(pid, directory, "pwrite64,pwritev,fallocate", "error=ENOSPC");
    }

    private static Fault.Injection inject(long pid, Path directory, String calls, String effect)
            throws IOException {
        Path trace = directory.resolve("strace.log");
        Process strace =
                new ProcessBuilder(
                                "strace",
                                "--follow-forks",
                                "--attach=" + pid,
                                "--trace=" + calls,
                                "--inject=" + calls + ":" + effect)
                        .redirectError(trace.toFile())
                        .start();
        return () -> {
            strace.destroyForcibly().waitFor();
            String traced = Files.readString(trace);
            return Stream.of(calls.split(",")).anyMatch(call -> traced.contains(call + "("));
        };
    }
}
