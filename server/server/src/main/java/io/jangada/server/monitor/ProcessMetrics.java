package io.jangada.server.monitor;

import io.jangada.server.metrics.PrometheusWriter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Exports the standard {@code process_*} metrics. Those that come from {@code /proc/self} are
 * omitted where it is not available.
 */
final class ProcessMetrics {
    private static final Path SELF = Path.of("/proc/self");
    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+(\\d+) kB");
    private static final Pattern VIRTUAL = Pattern.compile("VmSize:\\s+(\\d+) kB");
    private static final Pattern FILES = Pattern.compile("Max open files\\s+(\\d+)");

    private ProcessMetrics() {}

    static void write(PrometheusWriter out) {
        ProcessHandle.Info info = ProcessHandle.current().info();
        out.gauge(
                "process_start_time_seconds",
                "Start time of the process since unix epoch in seconds.",
                info.startInstant().map(Instant::toEpochMilli).orElse(0L) / 1e3);
        out.counter(
                "process_cpu_seconds_total",
                "Total user and system CPU time spent in seconds.",
                info.totalCpuDuration().map(Duration::toMillis).orElse(0L) / 1e3);
        if (!Files.isDirectory(SELF)) {
            return;
        }
        try (Stream<Path> open = Files.list(SELF.resolve("fd"))) {
            long used = open.count();
            out.gauge("process_open_fds", "Number of open file descriptors.", used);
            out.gauge("os_fd_used", "The number of used file descriptors.", used);
            String status = Files.readString(SELF.resolve("status"));
            writeSize(RESIDENT.matcher(status), "process_resident_memory_bytes", "Resident", out);
            writeSize(VIRTUAL.matcher(status), "process_virtual_memory_bytes", "Virtual", out);
            Matcher files = FILES.matcher(Files.readString(SELF.resolve("limits")));
            if (files.find()) {
                double limit = Double.parseDouble(files.group(1));
                out.gauge("process_max_fds", "Maximum number of open file descriptors.", limit);
                out.gauge("os_fd_limit", "The file descriptor limit.", limit);
            }
        } catch (IOException unreadable) {
            System.getLogger(ProcessMetrics.class.getName())
                    .log(System.Logger.Level.DEBUG, "cannot read /proc/self: " + unreadable);
        }
    }

    private static void writeSize(Matcher kib, String name, String kind, PrometheusWriter out) {
        if (kib.find()) {
            out.gauge(name, kind + " memory size in bytes.", 1024 * Long.parseLong(kib.group(1)));
        }
    }
}
