package io.jangada.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.HeapSizing;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;

/** The launcher repeats the heap formula, so that a member in a container starts only one JVM. */
final class LauncherHeapTest {
    private static final String SCRIPT =
            """
            source ../../jangada
            limit=$1 flags=(-XX:AOTCache=server.aot)
            find_memory_limit() { limit_mib=$limit free_mib=$limit; }
            add_memory_flags "$0"
            printf '%s\\n' "${flags[@]}"
            """;

    @ParameterizedTest
    @ValueSource(longs = {256, 300, 384, 511, 512, 1000, 1024, 8192, 65_536})
    void launcherComputesTheSameHeap(long limitMib) throws IOException {
        long limit = limitMib << 20;
        assertThat(options("server", limitMib)).containsAll(HeapSizing.options(limit));
        assertThat(options("server", limitMib).contains("-XX:AOTMode=off"))
                .isEqualTo(limitMib < 320);
    }

    private static List<String> options(String command, long limitMib) throws IOException {
        ProcessBuilder bash = new ProcessBuilder("/bin/bash", "-c", SCRIPT, command, "" + limitMib);
        bash.environment().clear();
        try (BufferedReader output = bash.redirectErrorStream(true).start().inputReader()) {
            return output.lines().toList();
        }
    }
}
