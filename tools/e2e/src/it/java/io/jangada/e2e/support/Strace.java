package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** An strace process that is attached to a process or to one of its threads. */
public final class Strace {
    /** The mark that strace prints after a call in which it injected a failure. */
    public static final String INJECTED = "(INJECTED)";

    private final TestProcess program;

    private Strace(TestProcess program) {
        this.program = program;
    }

    public static void require() {
        Tools.require("strace");
    }

    /**
     * Attaches strace. Without the privilege the test is skipped, unless {@code
     * JANGADA_REQUIRE_TOOLS} is set.
     */
    @SuppressWarnings("SystemOut")
    public static Strace attach(Path log, String... arguments) {
        List<String> command = new ArrayList<>(List.of("strace"));
        command.addAll(List.of(arguments));
        TestProcess program = TestProcess.start(log, command);
        Await.until("strace is attached", () -> isAttachedOrExited(program));
        Tools.require(
                program.log().contains("attached"), "strace may not attach: " + program.log());
        return new Strace(program);
    }

    /**
     * Makes system calls of one thread of a member fail or take longer. {@code injection} has the
     * syntax of strace's {@code inject}, and calls are counted from now on.
     */
    public static Strace inject(
            EndToEndCluster cluster,
            int member,
            String threadName,
            String calls,
            String injection) {
        return inject(cluster, cluster.member(member).threadId(threadName), calls, injection);
    }

    /** The same for the thread with the operating system's id {@code thread}. */
    public static Strace inject(
            EndToEndCluster cluster, long thread, String calls, String injection) {
        return attach(
                cluster.directory().resolve("strace" + System.nanoTime()),
                "-ttt",
                "-p",
                Long.toString(thread),
                "-e",
                "trace=" + calls,
                "-e",
                "inject=" + calls + ":" + injection);
    }

    /**
     * Returns the time from the first injected failure until the process exits with an error, from
     * a trace with {@code -ttt}. The exit kills all threads at once, so the first one to report the
     * status marks it. A thread that ends by itself reports 0.
     */
    public static long millisToExit(String trace) {
        return millisToThreadExits(trace).getFirst();
    }

    /**
     * Like {@link #millisToExit}, until the last traced thread is gone. That includes the kernel's
     * wait for a thread in an fsync, which cannot be interrupted, and the freeing of memory.
     */
    public static long millisToLastThreadExit(String trace) {
        return millisToThreadExits(trace).getLast();
    }

    private static List<Long> millisToThreadExits(String trace) {
        double failed = times(trace, ".*\\(INJECTED\\).*").getFirst();
        String afterFailure = trace.substring(trace.indexOf(INJECTED));
        return times(afterFailure, "\\+\\+\\+ exited with [1-9].*").stream()
                .map(exited -> Math.round(1000 * (exited - failed)))
                .toList();
    }

    /**
     * Returns the timestamps of the lines whose text after the process ID and time matches {@code
     * line}.
     */
    private static List<Double> times(String trace, String line) {
        List<Double> times =
                Pattern.compile(
                                "(?m)^(?:[0-9]+ +|\\[pid +[0-9]+\\] )?([0-9]+\\.[0-9]+) "
                                        + line
                                        + "$")
                        .matcher(trace)
                        .results()
                        .map(found -> Double.valueOf(found.group(1)))
                        .toList();
        assertThat(times).as("%s in %s", line, trace).isNotEmpty();
        return times;
    }

    private static boolean isAttachedOrExited(TestProcess program) {
        return program.log().contains("attached") || !program.isAlive();
    }

    /** The trace so far. */
    public String trace() {
        return program.log();
    }

    /** Waits until the traced process exits and returns the trace. */
    public String awaitEnd() {
        program.awaitExit();
        return program.log();
    }

    /** Detaches from the process, if it still runs, and returns the trace. */
    public String detach() {
        program.handle().destroy();
        program.awaitExit();
        return program.log();
    }
}
