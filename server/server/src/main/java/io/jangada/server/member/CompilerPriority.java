package io.jangada.server.member;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Lets requests run before the JVM's optimizing compiler, on a Linux machine with few cores. Under
 * full load a new member then serves with the quick compiler's code, and optimizes in the gaps. The
 * JVM's own option would also slow the quick compiler, and so keep the member in the interpreter.
 */
public final class CompilerPriority {
    private static final System.Logger LOG = System.getLogger(CompilerPriority.class.getName());

    /**
     * A tenth of another thread's share. A collection may have to wait for the compiler's thread,
     * so with a much smaller share, other busy processes could pause the member for seconds.
     */
    private static final int NICENESS = 10;

    /** With more cores, compiler threads start further ones, which would inherit the priority. */
    private static final int CORES_MAX = 3;

    private static final Path THREADS = Path.of("/proc/self/task");
    private static final int PRIO_PROCESS = 0;

    /** The position of the nice value among the fields that follow the name in a stat file. */
    private static final int NICE_FIELD = 16;

    private CompilerPriority() {}

    /** Lowers the compiler's priority for the life of the process. A failure only costs speed. */
    public static void lower() {
        if (Runtime.getRuntime().availableProcessors() > CORES_MAX || !Files.isDirectory(THREADS)) {
            return;
        }
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                String stat = statOf(thread);
                if (stat.contains("(C2 Compiler")) {
                    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                    setNiceness(
                            Integer.parseInt(String.valueOf(thread.getFileName())),
                            Integer.parseInt(fields[NICE_FIELD]) + NICENESS);
                }
            }
        } catch (Throwable failed) { // method handles declare Throwable
            LOG.log(
                    System.Logger.Level.DEBUG,
                    "lowering the compiler's priority failed: " + failed);
        }
    }

    private static String statOf(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"), ISO_8859_1);
        } catch (IOException _) {
            return ""; // The thread has ended.
        }
    }

    @SuppressWarnings("restricted")
    private static void setNiceness(int thread, int niceness) throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle setPriority =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("setpriority"),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        if ((int) setPriority.invokeExact(PRIO_PROCESS, thread, niceness) != 0) {
            throw new IOException("setpriority was refused for thread " + thread);
        }
    }
}
