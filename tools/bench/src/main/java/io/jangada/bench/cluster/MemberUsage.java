package io.jangada.bench.cluster;

import io.jangada.testing.cluster.LoggedProcess;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the CPU time, memory and disk space that the members of a cluster use. */
public record MemberUsage(BenchCluster cluster) {
    /** Returns the total user and system CPU time of the running members, in microseconds. */
    public long cpuMicros() {
        return IntStream.range(0, cluster.members().size())
                        .filter(i -> !cluster.isStopped(i))
                        .mapToLong(i -> ProcessCounters.cpuNanos(cluster.member(i).pid()))
                        .sum()
                / 1000;
    }

    /** Returns a member's number from {@code /proc/PID/status}, where sizes are in KiB. */
    public long statusCounter(int member, String name) {
        return ProcessCounters.counter(cluster.member(member).process, "status", name);
    }

    /** Returns the highest value that any member has for a size in {@code /proc/PID/status}. */
    public long statusBytesMax(String name) {
        return IntStream.range(0, cluster.members().size())
                .mapToLong(i -> statusCounter(i, name) << 10)
                .reduce(0, Math::max);
    }

    /** Returns the highest peak resident memory of any member. */
    public long residentBytesMax() {
        return statusBytesMax("VmHWM");
    }

    /** Returns whether every member has mapped an AOT cache. A JVM silently ignores a stale one. */
    public boolean hasAotCache() throws IOException {
        for (LoggedProcess member : cluster.members()) {
            if (!Files.readString(Path.of("/proc/" + member.pid() + "/maps")).contains(".aot\n")) {
                return false;
            }
        }
        return true;
    }

    /** Returns the total size of a member's files. */
    public long diskBytes(int member) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.data(member))) {
            // The length of a file that the member has just deleted is 0.
            return files.map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
        } catch (UncheckedIOException unreadable) {
            if (unreadable.getCause() instanceof NoSuchFileException) {
                return diskBytes(member);
            }
            throw unreadable.getCause();
        }
    }
}
