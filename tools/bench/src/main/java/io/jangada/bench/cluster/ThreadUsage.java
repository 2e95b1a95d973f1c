package io.jangada.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The state and the CPU time of one thread of a member, from Linux's {@code /proc}. */
public record ThreadUsage(String id, Stage stage, boolean isAsleep, long cpuNanos) {
    /** The stages of a request, by the names of their threads, which Linux cuts to 15 bytes. */
    @SuppressWarnings("ImmutableEnumChecker")
    public enum Stage {
        CLIENTS("the clients' loops", "jangada-client.*"),
        RAFT("Raft and peers", "jangada-(peer|raft).*"),
        LOG("the log", "jangada-append.*"),
        APPLY("apply", "jangada-apply.*"),
        READERS("readers and watches", "jangada-(read-|scan-|watch$).*"),
        ENGINE("the engine's own threads", "rocksdb.*|jangada-store.*"),
        COMPILERS("the compilers", "C[12] Compiler.*"),
        COLLECTOR("the collector and the JVM", "(G1|GC|VM) .*|Monitor Deflati|Service Thread"),
        OTHER("other threads", ".*");

        public final String label;
        private final Pattern threadName;

        Stage(String label, String threadName) {
            this.label = label;
            this.threadName = Pattern.compile(threadName);
        }

        public static Stage of(String threadName) {
            for (Stage stage : values()) {
                if (stage.threadName.matcher(threadName).matches()) {
                    return stage;
                }
            }
            return OTHER;
        }

        /** Whether requests pass through these threads. The others work by time or by volume. */
        public boolean isOnRequestPath() {
            return compareTo(READERS) <= 0;
        }
    }

    /** Returns the live threads of a process. */
    public static List<ThreadUsage> of(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            return threads.flatMap(ThreadUsage::read).toList();
        } catch (IOException gone) {
            throw new UncheckedIOException("process " + pid + " has exited", gone);
        }
    }

    private static Stream<ThreadUsage> read(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            int nameEnd = stat.lastIndexOf(')');
            return Stream.of(
                    new ThreadUsage(
                            String.valueOf(thread.getFileName()),
                            Stage.of(stat.substring(stat.indexOf('(') + 1, nameEnd)),
                            stat.startsWith(") S", nameEnd),
                            Long.parseLong(
                                    Files.readString(thread.resolve("schedstat"))
                                            .split(" ", 2)[0])));
        } catch (IOException ended) {
            return Stream.empty();
        }
    }
}
