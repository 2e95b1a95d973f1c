package io.jangada.bench.library;

import io.jangada.bench.cluster.ChildJvm;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs one {@link BenchHost} in a JVM of its own. */
final class HostProcess extends ChildJvm {
    /**
     * @param threads Java's, without those of the collector and the compilers
     * @param heapBytes after a full collection
     */
    record JvmUsage(int threads, long heapBytes) {}

    private final Path directory;

    /** Starts the host behind the command prefix {@code wrapper}, if any. */
    HostProcess(Path parent, int index, List<String> addresses, int groups, String... wrapper)
            throws IOException {
        String label = "host" + index;
        Path data = parent.resolve(label);
        String[] arguments = {data.toString(), addresses.get(index), Integer.toString(groups)};
        super(label, parent, List.of(wrapper), List.of(), HostProcess.class, arguments);
        directory = data;
    }

    void createGroups(List<String> addresses) throws IOException {
        ask("create " + String.join(" ", addresses), Long.class);
    }

    /** Waits until each replica has caught up, and returns how many of them lead. */
    long awaitReady() throws IOException {
        return ask("ready", Long.class);
    }

    /** Writes to every group, and returns the fewest commands that one has applied by then. */
    long writeToAll() throws IOException {
        return ask("write", Long.class);
    }

    JvmUsage usage() throws IOException {
        return ask("usage", JvmUsage.class);
    }

    /** The allocated blocks, which Java cannot tell for sparse files. */
    long diskBytes() throws IOException {
        Process du = new ProcessBuilder("du", "-sk", directory.toString()).start();
        try (BufferedReader output = du.inputReader()) {
            String line = output.readLine();
            if (line == null) {
                throw new IOException("du could not measure " + directory);
            }
            return Long.parseLong(line.split("\t", 2)[0]) << 10;
        }
    }

    /** Whether the shared log has taken no write for so long, and a checkpoint has emptied it. */
    boolean hasEmptyLogFor(Duration time) {
        long writtenMillis = directory.resolve("log/redo").toFile().lastModified();
        return directory.resolve("log/checkpoint").toFile().lastModified() >= writtenMillis
                && System.currentTimeMillis() - writtenMillis >= time.toMillis();
    }

    /** The entry point of the child process, whose data is of no use once its input has ended. */
    public static void main(String[] arguments) {
        System.setOut(System.err);
        int groups = Integer.parseInt(arguments[2]);
        try {
            BenchHost host = new BenchHost(Path.of(arguments[0]), arguments[1], groups);
            ChildJvm.serve(words -> respond(host, groups, List.of(words)));
        } catch (IOException | InterruptedException | RuntimeException failed) {
            ChildJvm.fail(failed);
        }
        System.exit(0);
    }

    private static Object respond(BenchHost host, int groups, List<String> words) {
        return switch (words.getFirst()) {
            case "create" -> {
                host.createGroups(groups, words.subList(1, words.size()));
                yield groups;
            }
            case "ready" -> host.awaitReady();
            case "write" -> {
                host.writeToAll();
                yield host.appliedMin();
            }
            case "usage" -> {
                System.gc();
                yield new JvmUsage(
                        ManagementFactory.getThreadMXBean().getThreadCount(),
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
            }
            default -> throw new IllegalArgumentException("unknown command " + words);
        };
    }
}
