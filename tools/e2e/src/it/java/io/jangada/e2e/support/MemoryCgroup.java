package io.jangada.e2e.support;

import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A control group with a memory limit. It lies below the group of this process, so the limits of
 * that one still apply. Where the system allows no such group, commands run without the limit.
 */
public final class MemoryCgroup implements AutoCloseable {
    private final @Nullable Path directory;

    private MemoryCgroup(@Nullable Path directory) {
        this.directory = directory;
    }

    public static MemoryCgroup create(long limitBytes) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            boolean version2 = fields[1].isEmpty();
            Path parent = Path.of("/sys/fs/cgroup", fields[1], fields[2]);
            if ((version2 || fields[1].equals("memory"))
                    && Files.isWritable(parent.resolve("cgroup.procs"))) {
                Path group =
                        Files.createDirectory(
                                parent.resolve("jangada-" + ProcessHandle.current().pid()));
                Path limit = group.resolve(version2 ? "memory.max" : "memory.limit_in_bytes");
                if (Files.exists(limit)) {
                    Files.writeString(limit, Long.toString(limitBytes));
                    Path swap = group.resolve(version2 ? "memory.swap.max" : "memory.swappiness");
                    if (Files.exists(swap)) {
                        Files.writeString(swap, "0");
                    }
                    return new MemoryCgroup(group);
                }
                Files.delete(group);
            }
        }
        return new MemoryCgroup(null);
    }

    public boolean isEnforced() {
        return directory != null;
    }

    /** Returns the command prefix that runs a program in this group. */
    public List<String> commandPrefix() {
        return directory == null
                ? List.of()
                : List.of(
                        "sh",
                        "-c",
                        "echo $$ >\"$0\" && exec \"$@\"",
                        directory.resolve("cgroup.procs").toString());
    }

    /** Removes the group, whose programs must have been ended. */
    @Override
    public void close() {
        if (directory != null) {
            Await.until(directory + " is removed", directory.toFile()::delete);
        }
    }
}
