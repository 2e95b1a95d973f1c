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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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

    private static final int CLOSE_RANGE_UNSHARE = 2;
    private static final int CLOSE_RANGE_CLOEXEC = 4;

    private static final int STANDARD_STREAMS = 3;

    private JvmRestart() {}

    /**
     * Does not return, unless it throws. The JVM must have been started with {@link
     * HeapSizing#options}.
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

    /**
     * Returns only if the system call fails. It runs on a thread of its own, which gets a private
     * table of descriptors.
     */
    private static void exec(MemorySegment argv, Path descriptors) throws IOException {
        Linker linker = Linker.nativeLinker();
        MethodHandle execv =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("execv"),
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
        CompletableFuture<Void> returned = new CompletableFuture<>();
        Runnable replace =
                () -> {
                    try {
                        StopSignalFence fence = new StopSignalFence(linker);
                        try {
                            fence.enter();
                            markCloseOnExec(linker, descriptors);
                            int _ = (int) execv.invokeExact(argv.getAtIndex(ADDRESS, 0), argv);
                        } finally {
                            fence.leave();
                        }
                        returned.complete(null);
                    } catch (Throwable thrown) {
                        returned.completeExceptionally(thrown);
                    }
                };
        Thread.ofPlatform().name("jangada-exec").start(replace);
        try {
            returned.join();
        } catch (CompletionException failed) {
            throw new IOException(failed.getCause());
        }
    }

    /** The new JVM would otherwise inherit the ports and the data directory. */
    private static void markCloseOnExec(Linker linker, Path descriptors) throws Throwable {
        if (!markAllCloseOnExec(linker)) {
            markEachCloseOnExec(linker, descriptors);
        }
    }

    /**
     * Also keeps out what other threads open until the exec. Returns false before Linux 5.11 or
     * glibc 2.34, and on other systems.
     */
    private static boolean markAllCloseOnExec(Linker linker) throws Throwable {
        Optional<MemorySegment> function = linker.defaultLookup().find("close_range");
        if (function.isEmpty() || !"Linux".equals(System.getProperty("os.name"))) {
            return false;
        }
        MethodHandle closeRange =
                linker.downcallHandle(
                        function.get(),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        int flags = CLOSE_RANGE_UNSHARE | CLOSE_RANGE_CLOEXEC;
        return (int) closeRange.invokeExact(STANDARD_STREAMS, Integer.MAX_VALUE, flags) == 0;
    }

    private static void markEachCloseOnExec(Linker linker, Path descriptors) throws Throwable {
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
