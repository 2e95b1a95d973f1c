package io.jangada.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** The archives of files that earlier releases wrote, in a module's test resources. */
public final class Fixtures {
    private Fixtures() {}

    /**
     * Unpacks a zip or tar.gz file into an existing directory. Prefer {@code tar -S} for a new
     * fixture: it keeps links and permissions, and unpacks the zeros of a log segment as holes.
     */
    public static void unpack(String name, Path directory) throws IOException {
        String archive = Path.of("src/test/resources", name).toAbsolutePath().toString();
        if (name.endsWith(".zip")) {
            ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
            assertThat(jar.run(System.out, System.err, "-xf", archive, "-C", directory.toString()))
                    .isZero();
            return;
        }
        Process tar =
                new ProcessBuilder("tar", "-xzf", archive, "-C", directory.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tar.onExit().join().exitValue()).as(output).isZero();
    }
}
