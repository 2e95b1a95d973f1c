package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryBudget;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code --max-request-bytes} against its maximum and the heap. */
final class RequestSizeFlagTest {
    private final List<String> warnings = new ArrayList<>();

    private int limit(String value, long heapMiB) throws StartupException {
        Flags flags = Flags.read(List.of("--max-request-bytes=" + value), Map.of());
        return new ResourceFlags(flags, warnings).requestBytesMax(heapMiB << 20);
    }

    @Test
    void honoursWhatTheHeapCanServe() throws StartupException {
        assertThat(limit("33554432", 640)).isEqualTo(32 << 20);
        assertThat(limit("67108864", 1280)).isEqualTo(64 << 20);
        assertThat(limit("10485760", MemoryBudget.heapShare(MemoryBudget.DEFAULT_BYTES) >> 20))
                .isEqualTo(10 << 20);
        assertThat(limit("4000000", 32)).isEqualTo(4_000_000);
        assertThat(warnings).isEmpty();
    }

    @Test
    void lowersToTheMaximum() throws StartupException {
        assertThat(limit("18446744073709551615", 8192)).isEqualTo(64 << 20);
        assertThat(warnings).singleElement().asString().endsWith("maximum; using 67108864");
    }

    @Test
    void lowersToWhatTheHeapCanServeAndNamesTheHeapThatIsNeeded() throws StartupException {
        assertThat(limit("33554432", 320)).isEqualTo(16 << 20);
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains(
                        "needs a heap of 640 MiB",
                        "has 320 MiB; using 16777216",
                        "-Xmx640m",
                        "--memory-budget-bytes=" + (1344 << 20));
    }
}
