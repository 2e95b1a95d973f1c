package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code --memory-budget-bytes} against its minimum and the memory that the member can get. */
final class MemoryBudgetFlagTest {
    private final List<String> warnings = new ArrayList<>();

    private long budget(long value, long limitMiB, boolean isHeapDerived) throws StartupException {
        Flags flags = Flags.read(List.of(), Map.of("ETCD_MEMORY_BUDGET_BYTES", "" + value));
        return new ResourceFlags(flags, warnings).memoryBudgetBytes(limitMiB << 20, isHeapDerived);
    }

    @Test
    void acceptsTheMinimumAndZeroForTheDefault() throws StartupException {
        assertThat(budget(256 << 20, 256, true)).isEqualTo(256 << 20);
        assertThat(budget(0, 0, true)).isZero();
        assertThat(warnings).isEmpty();
    }

    @Test
    void refusesABudgetOrALimitBelowTheMinimum() throws StartupException {
        assertThatThrownBy(() -> budget(512, 0, true))
                .hasMessage(
                        "--memory-budget-bytes 512 is too small: a member needs at least 268435456"
                                + " bytes (256 MiB)");
        assertThatThrownBy(() -> budget(0, 128, true))
                .hasMessageContainingAll("the memory limit of 134217728 bytes", "256 MiB");
        assertThat(budget(0, 128, false)).as("with an explicit heap").isZero();
    }

    @Test
    void lowersToTheLimitOrTheHostsMemory() throws StartupException {
        assertThat(budget(2L << 30, 1024, true)).isEqualTo(1 << 30);
        assertThat(warnings).singleElement().asString().endsWith("memory limit; using 1073741824");
        assertThat(budget(Long.MAX_VALUE, 0, true)).isLessThan(1L << 50);
        assertThat(warnings).hasSize(2);
    }

    @Test
    void settingsFromAPipeOrADescriptorAreNotRepeatable(@TempDir Path folder)
            throws StartupException, IOException {
        Path file = Files.writeString(folder.resolve("member.yaml"), "name: a");
        assertThat(Flags.read(List.of("--config-file=" + file), Map.of()).isRepeatable()).isTrue();
        Flags device = new Flags(new TreeMap<>(Map.of("config-file", "/dev/null")), List.of());
        assertThat(device.isRepeatable()).isFalse();
        List<String> log = List.of("--log-outputs=stderr,/dev/fd/3");
        assertThat(Flags.read(log, Map.of()).isRepeatable()).isFalse();
    }
}
