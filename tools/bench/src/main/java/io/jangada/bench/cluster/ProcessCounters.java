package io.jangada.bench.cluster;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reads the resource counters of a process on Linux. */
public final class ProcessCounters {
    private static final MethodHandle GET_CPU_CLOCK = bind("clock_getcpuclockid");
    private static final MethodHandle GET_TIME = bind("clock_gettime");

    private ProcessCounters() {}

    /** Returns the number in the line {@code name} of {@code /proc/PID/file}. */
    public static long counter(Process process, String file, String name) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + process.pid() + "/" + file))) {
            String found =
                    lines.filter(line -> line.startsWith(name + ":")).findFirst().orElseThrow();
            return Long.parseLong(found.replaceAll("\\D", ""));
        } catch (IOException gone) {
            throw new UncheckedIOException("process " + process.pid() + " has exited", gone);
        }
    }

    /**
     * Returns the user and system time of a process, including its threads that have ended. It
     * reads the process's CPU clock, because the 10 ms ticks in {@code /proc} are too coarse for an
     * idle member.
     */
    public static long cpuNanos(long pid) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment clock = arena.allocate(JAVA_INT);
            MemorySegment time = arena.allocate(JAVA_LONG, 2);
            if (call(GET_CPU_CLOCK, Math.toIntExact(pid), clock) != 0
                    || call(GET_TIME, clock.get(JAVA_INT, 0), time) != 0) {
                throw new IllegalStateException("process " + pid + " has exited");
            }
            return TimeUnit.SECONDS.toNanos(time.getAtIndex(JAVA_LONG, 0))
                    + time.getAtIndex(JAVA_LONG, 1);
        }
    }

    /**
     * Returns the CPU time of this process's children that have exited, in steps of 10 ms: fields
     * 16 and 17 of {@code /proc/self/stat}.
     */
    public static long exitedChildrenCpuMillis() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return 10 * (Long.parseLong(fields[13]) + Long.parseLong(fields[14]));
    }

    /** Returns the highest number of a CPU on which this process may run. */
    public static String lastAllowedCpu() throws IOException {
        return Files.readString(Path.of("/proc/self/status"))
                .replaceFirst("(?s).*Cpus_allowed_list:[^\n]*?(\\d+)\n.*", "$1");
    }

    /** Binds a C function of the form {@code int f(int, void *)}. */
    @SuppressWarnings("restricted")
    private static MethodHandle bind(String name) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
    }

    private static int call(MethodHandle function, int argument, MemorySegment result) {
        try {
            return (int) function.invokeExact(argument, result);
        } catch (Throwable failed) {
            throw new IllegalStateException("cannot read a CPU clock", failed);
        }
    }
}
