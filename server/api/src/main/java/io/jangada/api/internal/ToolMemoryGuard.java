package io.jangada.api.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Ends a command-line tool that lacks memory, with the cause and the remedy.
 *
 * <p>When a cgroup is full, the kernel kills its largest process, and under Kubernetes all of them.
 * The launcher sizes a tool by what the other processes leave, but those may grow, and no JVM
 * option bounds native memory or files in a tmpfs. So the tool also watches the cgroup, and gives
 * way first.
 */
public final class ToolMemoryGuard implements Thread.UncaughtExceptionHandler {
    /** The launcher sets the properties with this prefix. */
    private static final String PROPERTY = "jangada.tool.";

    /** The guard looks again before the cgroup can be full at this rate, which is 2 GB/s. */
    private static final long GROWTH_BYTES_PER_NANO = 2;

    private static final long PAUSE_NANOS_MIN = 2_000_000;
    private static final long PAUSE_NANOS_MAX = 1_000_000_000;

    private static final String REMEDY =
            "run it outside this container, or raise the memory limit above the member's"
                    + " --memory-budget-bytes\n";

    private final int exitStatus = Integer.getInteger(PROPERTY + "exitStatus", 1);

    /** Encoded in advance, because the heap may still be full. */
    private final byte[] outOfMemory;

    private ToolMemoryGuard(String remedy) {
        long heapMib = Runtime.getRuntime().maxMemory() >> 20;
        outOfMemory =
                ("jangada: out of memory: this command needs more than a heap of "
                                + heapMib
                                + " MiB; "
                                + remedy)
                        .getBytes(UTF_8);
    }

    /** Guards this process. Only a tool's main method may call it. */
    public static void install() {
        String statFile = System.getProperty(PROPERTY + "statFile");
        ToolMemoryGuard guard =
                new ToolMemoryGuard(
                        statFile != null
                                ? REMEDY
                                : "enlarge the heap with -Xmx in JANGADA_JAVA_OPTS\n");
        Thread.setDefaultUncaughtExceptionHandler(guard);
        if (statFile != null) {
            Thread.ofPlatform()
                    .daemon()
                    .name("jangada-memory-guard")
                    .start(() -> guard.watch(Path.of(statFile)));
        }
    }

    private void watch(Path statFile) {
        List<String> fields = List.of(System.getProperty(PROPERTY + "statFields", "").split(" "));
        long usedBytesMax = Long.getLong(PROPERTY + "usedBytesMax", Long.MAX_VALUE);
        byte[] message =
                ("jangada: out of memory: this command stopped because its container is nearly"
                                + " full; "
                                + REMEDY)
                        .getBytes(UTF_8);
        try {
            while (true) {
                long freeBytes = usedBytesMax - sum(statFile, fields);
                if (freeBytes < 0) {
                    halt(message);
                }
                LockSupport.parkNanos(
                        Math.clamp(
                                freeBytes / GROWTH_BYTES_PER_NANO,
                                PAUSE_NANOS_MIN,
                                PAUSE_NANOS_MAX));
            }
        } catch (IOException removed) {
            // The process was moved to another cgroup, so this limit no longer applies.
        }
    }

    private static long sum(Path statFile, List<String> fields) throws IOException {
        String lines = "\n".concat(Files.readString(statFile));
        long bytes = 0;
        for (String field : fields) {
            int start = lines.indexOf("\n" + field + " ");
            if (start >= 0) {
                int number = lines.indexOf(' ', start) + 1;
                bytes += Long.parseLong(lines.substring(number, lines.indexOf('\n', number)));
            }
        }
        return bytes;
    }

    @Override
    @SuppressWarnings("SystemOut")
    public void uncaughtException(Thread thread, Throwable failure) {
        if (failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError) {
            halt(outOfMemory);
        }
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        failure.printStackTrace(System.err);
    }

    /** Runs no shutdown hooks, during which the command would go on taking memory. */
    @SuppressWarnings("SystemOut")
    private synchronized void halt(byte[] message) {
        System.err.write(message, 0, message.length);
        Runtime.getRuntime().halt(exitStatus);
    }
}
