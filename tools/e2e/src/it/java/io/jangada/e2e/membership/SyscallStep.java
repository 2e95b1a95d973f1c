package io.jangada.e2e.membership;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One point at which a fault can be injected: the n-th system call of one kind on one file. Calls
 * are counted per thread, as strace does.
 *
 * @param call the name of the system call
 * @param file the path below the data directory, empty for the directory itself, with {@link
 *     #SNAPSHOT_ID} in place of a snapshot's index and term; {@link #PEERS} for a send
 * @param nth the number of the call, from 1
 */
public record SyscallStep(String call, String file, int nth) {
    /** Stands for the index and the term of a snapshot. */
    static final String SNAPSHOT_ID = "N";

    /** Stands for all connections. */
    static final String PEERS = "a connection";

    private static final String SEND = "writev";
    private static final String CALLS =
            "mkdir,openat,write,pwrite64,fsync,fdatasync,rename,unlink,ftruncate," + SEND;

    private static final Set<String> DISK_CALLS = Set.of("write", "pwrite64", "fsync", "fdatasync");

    /**
     * How many calls of one kind become steps: the first few and, for temporary files, the last
     * few.
     */
    private static final int FIRST = 4;

    private static final int FIRST_SENT = 12;
    private static final int LAST = 3;

    private static final Pattern LINE = Pattern.compile("(\\d+) +(\\w+)\\((.*)");
    private static final Pattern SOCKET = Pattern.compile("\\d+<socket:.*");
    private static final Pattern SUFFIX = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}");

    /** Returns the command prefix that records a process's steps in {@code trace}. */
    static String[] recordingPrefix(Path trace) {
        String file = trace.toString();
        return new String[] {
            "strace", "-f", "--seccomp-bpf", "-y", "-s", "0", "-o", file, "-e", "trace=" + CALLS
        };
    }

    /** The fault that replaces the system call. */
    public enum InjectedFault {
        KILLED("signal=KILL"),
        /** The call fails with EIO, and the process has to handle that. */
        IO_ERROR("error=EIO");

        private final String injected;

        InjectedFault(String injected) {
            this.injected = injected;
        }
    }

    /**
     * Returns whether this step writes or syncs data. The store's reserve holds only padding, so a
     * member warns and keeps running if it cannot write it.
     */
    public boolean isDiskIo() {
        return !file.equals(PEERS) && !file.equals("store/reserve") && DISK_CALLS.contains(call);
    }

    /**
     * Returns the command prefix that injects {@code fault} at this step.
     *
     * @param snapshotIds the indexes and terms that the member's snapshot may have
     * @param trace the file for strace's output
     */
    String[] injectingPrefix(InjectedFault fault, Path data, List<String> snapshotIds, Path trace) {
        List<String> command = new ArrayList<>(List.of("strace", "-f", "-ttt"));
        if (fault != InjectedFault.KILLED) {
            // The filter avoids stopping at every call, but strace cannot inject signals with it.
            command.add("--seccomp-bpf");
        }
        command.addAll(List.of("-o", trace.toString(), "-e", "trace=" + call));
        if (!file.equals(PEERS)) {
            snapshotIds.stream()
                    .map(id -> file.replace("-" + SNAPSHOT_ID, "-" + id))
                    // A call names the store through its link, and a descriptor by its real path.
                    .flatMap(name -> Stream.of(name, name.replaceFirst("^store", "member/store")))
                    .map(data::resolve)
                    .distinct()
                    .forEach(path -> command.addAll(List.of("-P", path.toString())));
        }
        command.addAll(List.of("-e", "inject=" + call + ":" + fault.injected + ":when=" + nth));
        return command.toArray(String[]::new);
    }

    /** Returns the steps in a recorded trace, grouped by kind. */
    static List<SyscallStep> parse(List<String> trace, Path data) {
        Map<SyscallStep, Integer> counts = new LinkedHashMap<>();
        Map<String, Integer> countsPerThread = new LinkedHashMap<>();
        for (String line : trace) {
            Matcher parts = LINE.matcher(line);
            if (parts.lookingAt()) {
                String file = file(parts.group(2), parts.group(3), data.toString());
                // The flight recorder is not part of the member's state, and the files within an
                // engine have other numbers in each join.
                if (!file.equals("?")
                        && !file.endsWith("blackbox")
                        && !file.endsWith("/commit")
                        && !file.matches("store/[^/]+/.+")) {
                    SyscallStep kind = new SyscallStep(parts.group(2), file, 0);
                    int count = countsPerThread.merge(parts.group(1) + kind, 1, Integer::sum);
                    counts.merge(kind, count, Math::max);
                }
            }
        }
        List<SyscallStep> steps = new ArrayList<>();
        counts.forEach((kind, count) -> {
            int first = kind.file.equals(PEERS) ? FIRST_SENT : FIRST;
            for (int n = 1; n <= count; n++) {
                if (n <= first || (kind.file.endsWith(".tmp") && n > count - LAST)) {
                    steps.add(new SyscallStep(kind.call, kind.file, n));
                }
            }
        });
        return steps;
    }

    /** Returns the file that a call touches, or "?" if the call is not a step. */
    private static String file(String call, String arguments, String data) {
        if (call.equals(SEND)) {
            return SOCKET.matcher(arguments).lookingAt() ? PEERS : "?";
        }
        if (call.equals("openat") && !arguments.contains("O_CREAT")) {
            return "?";
        }
        Matcher path = Pattern.compile(Pattern.quote(data) + "(/[^\">]+)?[\">]").matcher(arguments);
        if (!path.find()) {
            return "?";
        }
        String below = path.group(1) == null ? "" : path.group(1).substring(1);
        if (below.startsWith("member/store/reserve-")) {
            return "?"; // Written at no fixed time, and never needed.
        }
        return SUFFIX.matcher(below.replaceFirst("^member/store", "store"))
                .replaceFirst(SNAPSHOT_ID);
    }

    @Override
    public String toString() {
        return "%-9s %2d %s".formatted(call, nth, file.isEmpty() ? "." : file);
    }
}
