package io.jangada.server.etcd.watch;

import static io.jangada.server.etcd.watch.UnreadableWatches.PATIENCE_NANOS;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class UnreadableWatchesTest {
    private final UnreadableWatches watches = new UnreadableWatches();
    private final UnreadableWatches.Id watch = new UnreadableWatches.Id(2, 7, false);

    @Test
    void refusesOnlyAWatchThatKeepsFailingAndThenTriesItAgain() {
        for (long now = 0; now <= PATIENCE_NANOS; now += PATIENCE_NANOS / 2) {
            assertThat(watches.isRefused(watch, now)).isFalse();
            watches.onFailure(watch, now);
        }
        assertThat(watches.isRefused(watch, PATIENCE_NANOS)).isTrue();
        assertThat(watches.isRefused(new UnreadableWatches.Id(3, 7, false), PATIENCE_NANOS))
                .isFalse();
        assertThat(watches.isRefused(watch, 2 * PATIENCE_NANOS)).isFalse();

        watches.onFailure(watch, 2 * PATIENCE_NANOS);
        assertThat(watches.isRefused(watch, 2 * PATIENCE_NANOS)).isFalse();
    }
}
