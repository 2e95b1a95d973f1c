package io.jangada.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.testing.Fuzz;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Fuzzes the configuration: every file and every list of flags is accepted, or rejected with one
 * sentence. Parsing may allocate only a multiple of the input's length.
 */
final class ConfigFuzzTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The fixed allocation budget, which covers class loading in the first run. */
    private static final long BYTES_MAX = 32 << 20;

    private static final long BYTES_PER_BYTE_MAX = 1000;

    private static final List<String> TOKENS =
            List.of(
                    "&a ",
                    "*a",
                    "<<: ",
                    "[",
                    "]",
                    "{",
                    "}",
                    ": ",
                    "- ",
                    "? ",
                    "| ",
                    "> ",
                    "\n  ",
                    "\"",
                    "'",
                    "\\0",
                    "\\uD800",
                    "\u0000",
                    "\uFEFF",
                    "!!binary ",
                    "!!set ",
                    "~",
                    "=",
                    ",",
                    "%",
                    "http://[::1%a]:1",
                    "http://a:99999",
                    "-1",
                    "99999999999999999999",
                    "1e9",
                    "h",
                    "999999999h",
                    "--",
                    "data-dir",
                    "name",
                    "initial-cluster",
                    "\t",
                    "\r",
                    "#");

    @TempDir private Path folder;

    @Test
    void corpusIsAcceptedOrRejected() throws IOException {
        for (byte[] file : InputMutator.corpus("/hostile/configuration.txt")) {
            parseEveryWay(file);
        }
    }

    @Test
    @Tag("fuzz")
    void mutatedFileIsAcceptedOrRejected() throws IOException {
        Fuzz fuzz = new Fuzz();
        InputMutator mutations = new InputMutator(fuzz.random(), TOKENS);
        List<byte[]> corpus = InputMutator.corpus("/hostile/configuration.txt");
        while (fuzz.nextRound()) {
            parseEveryWay(mutations.mutate(corpus));
        }
    }

    /** Parses the input as a file, as flags, and as environment variables. */
    private void parseEveryWay(byte[] bytes) throws IOException {
        Path file = Files.write(folder.resolve("file"), bytes);
        assertBoundedParse(bytes, List.of("--config-file=" + file), Map.of());
        String text = new String(bytes, StandardCharsets.UTF_8);
        List<String> flags = new ArrayList<>();
        text.lines().forEach(line -> flags.add("--" + line.replaceFirst(": *", "=")));
        assertBoundedParse(bytes, flags, Map.of());
        String value = text.substring(text.indexOf(':') + 1);
        assertBoundedParse(
                bytes, List.of(), Map.of("ETCD_DATA_DIR", value, "ETCD_INITIAL_CLUSTER", value));
    }

    private static void assertBoundedParse(
            byte[] bytes, List<String> flags, Map<String, String> variables) {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        try {
            assertThat(ConfigLoader.load(Flags.read(flags, variables)).name()).isNotNull();
        } catch (StartupException refused) {
            assertThat(refused.userMessage()).isNotBlank();
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError fault) {
            throw new AssertionError("by " + new String(bytes, StandardCharsets.UTF_8), fault);
        }
        assertThat(THREADS.getCurrentThreadAllocatedBytes() - allocated)
                .as(() -> "bytes for " + new String(bytes, StandardCharsets.UTF_8))
                .isLessThan(BYTES_MAX + BYTES_PER_BYTE_MAX * bytes.length);
    }
}
