package io.jangada.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The programs and privileges that a test needs from the machine. */
public final class Tools {
    private Tools() {}

    public static Optional<Path> find(String program) {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(folder -> Path.of(folder, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Skips the test if the program is missing, even in continuous integration. */
    public static void assume(String program) {
        assumeTrue(find(program).isPresent(), program + " is not on the PATH");
    }

    public static void require(String program) {
        require(find(program).isPresent(), program + " is not on the PATH");
    }

    /** Unless {@code met}, skips the test, or fails it if {@code JANGADA_REQUIRE_TOOLS} is set. */
    public static void require(boolean met, String obstacle) {
        if (!met && System.getenv("JANGADA_REQUIRE_TOOLS") != null) {
            throw new AssertionError(obstacle);
        }
        assumeTrue(met, obstacle);
    }
}
