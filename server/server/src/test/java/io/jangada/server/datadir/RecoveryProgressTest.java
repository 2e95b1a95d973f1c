package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

final class RecoveryProgressTest {
    private Duration now = Duration.ZERO;

    @Test
    void reportsEveryFiveSeconds() {
        List<String> lines = new ArrayList<>();
        RecoveryProgress progress = new RecoveryProgress(() -> now.toNanos(), lines::add);
        for (int second = 1; second <= 12; second++) {
            now = Duration.ofSeconds(second);
            progress.onRead("snapshot-1", 2 << 20);
        }
        assertThat(lines)
                .containsExactly(
                        "checking the data directory: read 10 MiB, now in snapshot-1",
                        "checking the data directory: read 20 MiB, now in snapshot-1");
    }
}
