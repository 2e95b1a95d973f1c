package io.jangada.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class ProcessCountersTest {
    @Test
    void cpuClockAgreesWithJdk() {
        ProcessHandle self = ProcessHandle.current();

        long before = ProcessCounters.cpuNanos(self.pid());
        long reported = self.info().totalCpuDuration().orElseThrow().toNanos();
        long after = ProcessCounters.cpuNanos(self.pid());

        // The JDK adds user and system time, each rounded down to 10 ms.
        assertThat(reported).isBetween(before - 100_000_000, after + 100_000_000);
    }

    @Test
    void reportsExitedProcess() throws Exception {
        Process process = new ProcessBuilder("true").start();
        process.waitFor();

        assertThatThrownBy(() -> ProcessCounters.cpuNanos(process.pid()))
                .hasMessageContaining("has exited");
    }
}
