package io.jangada.frontend.memory;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replaces this JVM with one that has the same command line and another heap. The process keeps its
 * id, its environment and its standard streams, so a supervisor notices nothing. All else ends as
 * in a crash.
 */
@SuppressWarnings("restricted")
public final class JvmRestart {
    /** Both have these values on Linux and on macOS. */
    private static final int F_SETFD = 2;

    private static final int FD_CLOEXEC = 1;

    private static final int STANDARD_STREAMS = 3;

    private JvmRestart() {}

    /**
     * Does not return, unless it throws. The JVM must have been started with {@link
     * HeapSizing#options}, and no other thread may be opening a port or locking a file.
     */
    public static void withBudget(long budgetBytes) throws IOException {
        Path procfs = Path.of("/proc/self/cmdline");
        boolean hasProcfs = Files.exists(procfs);
        // Latin-1 keeps every byte. ProcessHandle would cut a Linux command line at one page.
        Charset charset = hasProcfs ? ISO_8859_1 : Charset.defaultCharset();
        List<String> words = hasProcfs ? split(Files.readString(procfs, charset)) : commandLine();
        List<String> command = replaceHeap(words, budgetBytes);
        try (Arena arena = Arena.ofShared()) {
            MemorySegment argv = arena.allocate(ADDRESS, command.size() + 1L);
            for (int i = 0; i < command.size(); i++) {
                argv.setAtIndex(ADDRESS, i, arena.allocateFrom(command.get(i), charset));
            }
            exec(argv, Path.of(hasProcfs ? "/proc/self/fd" : "/dev/fd"));
        } catch (Throwable failed) { // Method handles declare Throwable.
            throw new IOException(failed);
        }
        throw new IOException(command.getFirst() + " cannot be executed");
    }

    private static List<String> split(String terminatedWords) {
        List<String> words = List.of(terminatedWords.split("\0", -1));
        return words.subList(0, words.size() - 1);
    }

    private static List<String> commandLine() {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of(ProcessHandle.current().info().arguments().orElse(new String[0])));
        return words;
    }

    /** Returns {@code command} with other values in the words of {@link HeapSizing#options}. */
    static List<String> replaceHeap(List<String> command, long budgetBytes) throws IOException {
        List<String> words = new ArrayList<>(command);
        for (int i = 2; i < words.size(); i++) {
            if (words.get(i - 2).startsWith("-Xms")
                    && words.get(i - 1).startsWith("-Xmx")
                    && words.get(i).startsWith("-D" + HeapSizing.HEAP_PROPERTY + "=")) {
                List<String> options = words.subList(i - 2, i + 1);
                options.clear();
                options.addAll(HeapSizing.options(budgetBytes));
                // Only beside a cache, because the JVM rejects this option beside a user's -Xshare.
                if (HeapSizing.isSmall(budgetBytes)
                        && command.stream().anyMatch(word -> word.startsWith("-XX:AOTCache="))) {
                    options.add("-XX:AOTMode=off");
                }

                return words;
            }
        }
        throw new IOException("the JVM's command line does not have the launcher's heap options");
    }

    /** Returns only if the system call fails. */
    private static void exec(MemorySegment argv, Path descriptors) throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle execv =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("execv"),
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
        StopSignalFence fence = new StopSignalFence(linker);
        try {
            fence.enter();
            markCloseOnExec(linker, descriptors);
            int _ = (int) execv.invokeExact(argv.getAtIndex(ADDRESS, 0), argv);
        } finally {
            fence.leave();
        }
    }

    /** The new JVM would otherwise inherit the open jars. */
    private static void markCloseOnExec(Linker linker, Path descriptors) throws Throwable {
        MethodHandle fcntl =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("fcntl"),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                        Linker.Option.firstVariadicArg(2));
        try (Stream<Path> open = Files.list(descriptors)) {
            for (Path file : open.toList()) {
                int descriptor = Integer.parseInt(String.valueOf(file.getFileName()));
                if (descriptor >= STANDARD_STREAMS) {
                    int _ = (int) fcntl.invokeExact(descriptor, F_SETFD, FD_CLOEXEC);
                }
            }
        }
    }
}
