package io.jangada.server.it.support;

import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The JVM's ahead-of-time class cache for members, created by one training run. It halves the work
 * of a start, and the tests start hundreds of members.
 */
final class MemberAotCache {
    private static final Path CACHE = Path.of("target", "members.aot").toAbsolutePath();

    /** The cache is created again for each test JVM, because the build may have changed. */
    private static final List<String> FLAGS = train();

    private MemberAotCache() {}

    /** Returns the JVM flags that use the cache, or none if the training run produced no cache. */
    static List<String> flags() {
        return FLAGS;
    }

    private static List<String> train() {
        try {
            Files.deleteIfExists(CACHE);
            Path folder = Files.createTempDirectory(Path.of("target"), "training");
            String url = "http://127.0.0.1:" + FreePorts.free(1).getFirst();
            List<String> command =
                    new ArrayList<>(JangadaCommand.server(List.of("-XX:AOTCacheOutput=" + CACHE)));
            command.addAll(List.of("--data-dir", folder.resolve("data").toString()));
            command.addAll(List.of("--listen-client-urls", url, "--advertise-client-urls", url));
            command.addAll(List.of("--listen-peer-urls", "http://127.0.0.1:0"));
            command.addAll(List.of("--initial-advertise-peer-urls", "http://127.0.0.1:1"));
            command.addAll(List.of("--initial-cluster", "default=http://127.0.0.1:1"));
            try (TestProcess member = TestProcess.start(folder.resolve("log"), command)) {
                member.awaitLine("ready to serve");
                member.closeInput();
                member.awaitExit();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return Files.exists(CACHE)
                ? List.of("-XX:AOTCache=" + CACHE, "-Xlog:aot*=off", "-Xlog:cds*=off")
                : List.of();
    }
}
