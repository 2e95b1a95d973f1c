package io.jangada.transport.internal.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

final class RateLimitedLogTest {
    private final Logger output = Logger.getLogger(RateLimitedLogTest.class.getName());
    private long seconds;
    private final RateLimitedLog log =
            new RateLimitedLog(
                    System.getLogger(output.getName()),
                    Level.WARNING,
                    Duration.ofSeconds(1),
                    () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void repeatsEachConditionEveryTenSeconds() {
        List<String> lines = new ArrayList<>();
        output.setFilter(line -> lines.add(line.getMessage().split(" ", -1)[0]));
        for (; seconds < 20; seconds++) {
            log.warn("a", "a" + seconds);
            log.warn("b", "b" + seconds);
        }
        assertThat(lines).containsExactly("a0", "b1", "a10", "b11");
    }

    @Test
    void forgetsTheOldestConditionAtItsLimit() {
        for (int i = 0; i <= RateLimitedLog.CONDITIONS_MAX; i++) {
            assertThat(log.tryReport("c" + i)).isTrue();
        }
        assertThat(log.tryReport("c1")).isFalse();
        assertThat(log.tryReport("c0")).isTrue();
    }
}
