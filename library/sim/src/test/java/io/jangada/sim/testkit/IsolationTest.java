package io.jangada.sim.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.member.Member;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A simulation needs no third-party library, and leaves no trace. */
@Tag("long")
final class IsolationTest {
    /** Runs a simulation that passes and one that fails, and prints only its own last line. */
    public static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            int threads = Thread.getAllStackTraces().size();
            Simulation<Ledger> simulation =
                    Simulation.of(Ledger::new).commands(Ledger::command).seeds(1);
            simulation.run();
            try {
                simulation.invariant(ledger -> ledger.total < 20).run();
            } catch (SimulationFailure expected) {
                System.out.print("new threads: " + (Thread.getAllStackTraces().size() - threads));
            }
        }
    }

    @Test
    void printsNothingWritesNothingAndLoadsOnlyJangada(@TempDir Path directory) throws Exception {
        List<String> classPath = new ArrayList<>();
        for (Class<?> type : List.of(Program.class, Simulation.class, Member.class, Bytes.class)) {
            classPath.add(location(type));
        }
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:-UsePerfData",
                                "-Djava.io.tmpdir=" + directory,
                                "-cp",
                                String.join(File.pathSeparator, classPath),
                                Program.class.getName())
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        try {
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(output.replaceAll("(?m)^(NOTE: )?Picked up .*\\R", ""))
                    .isEqualTo("new threads: 0");
            assertThat(directory).isEmptyDirectory();
        } finally {
            process.destroyForcibly();
        }
    }

    private static String location(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    }
}
