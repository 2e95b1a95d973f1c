package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Tools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs a test's scripts as root and undoes their effects. The undo script runs in a process that
 * waits for the end of its input, so it runs on {@link #close} and also if this JVM dies.
 */
public final class RootShell implements AutoCloseable {
    private final Path directory;
    private final TestProcess undoProcess;

    private RootShell(Path directory, TestProcess undoProcess) {
        this.directory = directory;
        this.undoProcess = undoProcess;
    }

    /**
     * @param undo a script that tolerates having nothing to undo, and fails if something remains
     * @param tools programs that must be on the path
     */
    public static RootShell open(Path directory, String undo, String... tools) {
        for (String tool : tools) {
            Tools.require(tool);
        }
        requireRoot();
        String script = "trap '' HUP INT TERM\ncat >/dev/null\n" + undo;
        List<String> command = List.of("sh", "-c", script);
        return new RootShell(directory, TestProcess.start(directory.resolve("undo.log"), command));
    }

    @SuppressWarnings("SystemOut")
    private static void requireRoot() {
        boolean root;
        try {
            root = Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException noProc) {
            throw new UncheckedIOException(noProc);
        }
        Tools.require(root, "only root can do this");
    }

    /** Runs a script, asserts success and returns its output. */
    public String run(String script) {
        TestProcess.ExitResult run = tryRun(script);
        assertThat(run.status()).as("%s%n%s", script, run.out()).isZero();
        return run.out();
    }

    TestProcess.ExitResult tryRun(String script) {
        return TestProcess.run(directory, List.of("sh", "-c", script));
    }

    /**
     * Runs a script that needs privileges which most containers lack. If it fails, the test is
     * skipped, unless {@code JANGADA_REQUIRE_TOOLS} is set.
     */
    @SuppressWarnings("SystemOut")
    public void runIfAllowed(String script) {
        TestProcess.ExitResult run = tryRun(script);
        Tools.require(run.status() == 0, script + ": " + run.out());
    }

    @Override
    public void close() {
        undoProcess.closeInput();
        assertThat(undoProcess.awaitExit()).as("%s", undoProcess.log()).isZero();
    }
}
