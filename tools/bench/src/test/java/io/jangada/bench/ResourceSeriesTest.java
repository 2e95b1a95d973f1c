package io.jangada.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ResourceSeriesTest {
    @Test
    void reportsALeakButNotAWarmUpOrASawtooth() {
        var series = new ResourceSeries();
        for (int i = 0; i < 30; i++) {
            series.add("leak", 100 + 3 * i);
            series.add("warm-up", 50L * Math.min(i, 10));
            series.add("sawtooth", 100 + 50 * (i % 6));
        }

        assertThat(series.growing()).containsOnlyKeys("leak");
    }
}
