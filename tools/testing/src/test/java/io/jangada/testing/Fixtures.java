package io.jangada.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The archives of files that earlier releases wrote, in a module's test resources. */
public final class Fixtures {
    private Fixtures() {}

    /**
     * Unpacks a tar.gz file into an existing directory. Use {@code tar -S} for a new fixture: it
     * keeps links and permissions, and unpacks the zeros of a log segment as holes.
     */
    public static void unpack(String name, Path directory) throws IOException {
        String archive = Path.of("src/test/resources", name).toAbsolutePath().toString();

        Process tar =
                new ProcessBuilder("tar", "-xzf", archive, "-C", directory.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tar.onExit().join().exitValue()).as(output).isZero();
    }
}
