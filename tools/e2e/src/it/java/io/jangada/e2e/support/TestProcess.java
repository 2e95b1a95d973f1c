package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;
import io.jangada.testing.cluster.LoggedProcess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process started by a test, with its output in a file. Its standard input is a pipe from this
 * JVM, so a member that stops at the end of its input also stops when this JVM dies.
 */
public final class TestProcess extends LoggedProcess {
    /** The date format of jcmd. */
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSxx");

    private static final int LINES_SHOWN = 60;
    private static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

    /** JVM options for a short life, in which neither C2 nor the cache's profiles pay off. */
    private static final String QUICK_START =
            C1_ONLY + " -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining";

    private TestProcess(Path log, ProcessBuilder builder) {
        super(log, builder);
    }

    /** The output and exit status of a finished program. */
    public record ExitResult(String out, int status) {}

    /** Starts a process without the environment variables that configure etcd's programs. */
    public static TestProcess start(Path log, List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        // The launcher's JVMs, and the demo's members, end before C2 would pay off.
        builder.environment()
                .put("JANGADA_JAVA_OPTS", QUICK_START + " -Djangada.memberFlags=" + C1_ONLY);
        return new TestProcess(log, builder);
    }

    /** Runs a program to its end. */
    public static ExitResult run(Path folder, List<String> command) {
        try {
            Path log = Files.createTempFile(folder, "run", ".log");
            try (TestProcess program = start(log, command)) {
                program.closeInput();
                int status = program.awaitExit();
                return new ExitResult(program.log(), status);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Sends a signal by its name, such as {@code STOP}. */
    public void signal(String name) {
        try {
            String kill = "kill -" + name + " " + pid();
            int status = new ProcessBuilder("sh", "-c", kill).start().waitFor();
            assertThat(status).as("%s", kill).isZero();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }

    /** Closes the process's standard input. */
    public void closeInput() {
        try {
            process.getOutputStream().close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Returns the operating system's ID of the member's thread with the role {@code threadName}.
     */
    public long threadId(String threadName) {
        String threads = jcmd("Thread.print");
        Matcher line =
                Pattern.compile(
                                "(?m)^\"jangada-(?:\\w+-)?"
                                        + threadName
                                        + "[-0-9a-f]*\".* nid=([0-9]+) ")
                        .matcher(threads);
        assertThat(line.find()).as("%s", threads).isTrue();
        return Long.parseLong(line.group(1));
    }

    /** Returns the id of a thread that native code has started, and that the JVM does not list. */
    public long nativeThreadId(String name) {
        Path threads = Path.of("/proc", Long.toString(pid()), "task");
        String found =
                run(
                                log.resolveSibling(""),
                                List.of("grep", "-rlx", "--include=comm", name, threads.toString()))
                        .out();
        Matcher id = Pattern.compile("/task/([0-9]+)/comm").matcher(found);
        assertThat(id.find()).as("a thread %s in %s", name, found).isTrue();
        return Long.parseLong(id.group(1));
    }

    /** Returns the time on the member's wall clock. */
    Instant clock() {
        String uptime = jcmd("VM.uptime", "-date");
        Matcher date = Pattern.compile("(?m)^([0-9-]+T[0-9:.]+[+-][0-9]+): ").matcher(uptime);
        assertThat(date.find()).as("%s", uptime).isTrue();
        return OffsetDateTime.parse(date.group(1), DATE).toInstant();
    }

    /** Runs a jcmd command on the process and returns its output. */
    private String jcmd(String... command) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        List<String> all = new ArrayList<>(List.of(jcmd, Long.toString(pid())));
        all.addAll(List.of(command));
        return run(log.resolveSibling(""), all).out();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Returns the output so far, including that of earlier processes with the same log file. */
    public String log() {
        try {
            return Files.readString(log);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the last lines of the log. */
    public String logTail() {
        List<String> lines = log().lines().toList();
        return String.join(
                "\n", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()));
    }

    public void awaitLine(String text) {
        Await.until("\"" + text + "\" in " + log, () -> log().contains(text) || !process.isAlive());
        assertThat(log()).contains(text);
    }

    /** Also kills the children, which could otherwise still write while their files are deleted. */
    public void closeWithChildren() {
        List<ProcessHandle> children = process.children().toList();
        close();
        children.forEach(ProcessHandle::destroyForcibly);
        Await.until(
                "the children of process " + pid() + " end",
                () -> children.stream().noneMatch(ProcessHandle::isAlive));
    }
}
