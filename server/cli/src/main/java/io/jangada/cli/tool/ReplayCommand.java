package io.jangada.cli.tool;

import io.jangada.node.internal.recorder.Recording;
import io.jangada.node.internal.recorder.Replay;
import io.jangada.raft.Bytes;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ServerDirectory;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * {@code jangada replay FILE}: runs the Raft core again on the inputs in a member's flight recorder
 * (black box).
 */
@SuppressWarnings("SystemOut")
final class ReplayCommand {
    private static final int EXIT_MISMATCH = 1;

    private final Path file;
    private final boolean verbose;

    ReplayCommand(ToolArguments arguments) {
        file = arguments.path();
        verbose = arguments.isOn("--verbose");
    }

    int run() throws StartupException {
        Path box = Files.isDirectory(file) ? file.resolve(ServerDirectory.BLACK_BOX) : file;
        return switch (Recording.read(box)) {
            case Recording.Unusable(String reason) ->
                    throw new StartupException(box + " cannot be replayed: " + reason);
            case Recording.Found recording -> replay(recording);
        };
    }

    private int replay(Recording.Found recording) {
        // There is a line per input and up to 100,000 inputs, so flush only at the end.
        PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        Printer printer = new Printer(out, verbose);
        Replay.End end = Replay.run(recording, printer);
        if (end == null) {
            out.println("end: the recording has no initial state to replay from");
        } else {
            printer.end(end);
        }
        out.flush();
        recording
                .damages()
                .forEach(damage ->
                        System.err.println("jangada: the recording is corrupt: " + damage));
        return recording.damages().isEmpty() && printer.differences == 0 ? 0 : EXIT_MISMATCH;
    }

    /**
     * Prints each step. Recorded times have an arbitrary origin, so it prints the seconds since the
     * first step.
     */
    private static final class Printer implements Replay.Listener {
        private static final double NANOS_PER_SECOND = 1e9;

        private final PrintStream out;
        private final boolean verbose;
        private long steps;
        private long originNanos;
        private int differences;

        Printer(PrintStream out, boolean verbose) {
            this.out = out;
            this.verbose = verbose;
        }

        @Override
        public void half(Recording.Half half) {
            out.printf(
                    "member %s, part %d at offset %d: %d steps from a log of %d entries%s%s%n",
                    half.self(),
                    half.sequence(),
                    half.offset(),
                    half.steps().size(),
                    half.entries(),
                    half.before() < 0 ? ", does not continue the previous part" : "",
                    half.state().isEmpty()
                            ? ", inputs only because the state was too large to record"
                            : "");
            if (half.before() < 0) {
                originNanos = 0;
            }
        }

        @Override
        public void step(long now, Recording.Step step, List<Output> outputs) {
            originNanos = originNanos == 0 ? now : originNanos;
            steps++;
            out.printf(
                    Locale.ROOT,
                    "%+.6f %s %d outputs%s%n",
                    (now - originNanos) / NANOS_PER_SECOND,
                    step.input(),
                    step.outputs(),
                    step.broken() ? ", an invariant was broken" : "");
            if (verbose) {
                outputs.forEach(output -> out.println("    " + output));
            }
        }

        @Override
        public void differs(String what) {
            differences++;
            out.println("DIFFERS at " + what);
        }

        void end(Replay.End end) {
            Status status = end.status();
            out.printf(
                    "end: %s term %d leader %s last %d durable %d commit %d applied %d%n",
                    status.role(),
                    status.currentTerm(),
                    status.leader() == null ? "unknown" : status.leader(),
                    status.lastLogIndex(),
                    status.durableIndex(),
                    status.commitIndex(),
                    status.lastApplied());
            for (PeerStatus peer : end.peers()) {
                out.println("end: " + peer);
            }
            Bytes state = end.state();
            out.printf(
                    "end: %d steps, %d differences, state of %d bytes with hash %08x%n",
                    steps, differences, state.size(), state.hashCode());
        }
    }
}
