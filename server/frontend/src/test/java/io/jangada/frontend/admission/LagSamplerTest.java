package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Two event loops and an observer, which share a clock and run only when the test lets them. */
final class LagSamplerTest {
    private final MockTicker clock = Ticker.newMockTicker();
    private final EmbeddedChannel observer = newLoop();
    private final EmbeddedChannel first = newLoop();
    private final EmbeddedChannel second = newLoop();
    private final List<Long> lagMillis = new ArrayList<>();
    private int samplesWanted;
    private final LagSampler sampler =
            new LagSampler(
                    List.of(first.eventLoop(), second.eventLoop()),
                    observer.eventLoop(),
                    nanos -> {
                        lagMillis.add(TimeUnit.NANOSECONDS.toMillis(nanos));
                        return lagMillis.size() < samplesWanted;
                    });

    private EmbeddedChannel newLoop() {
        return EmbeddedChannel.builder().ticker(clock).build();
    }

    private void run(int millis, EmbeddedChannel... loops) {
        for (int i = 0; i < millis; i++) {
            clock.advanceMillis(1);
            List.of(loops).forEach(EmbeddedChannel::runPendingTasks);
            observer.runPendingTasks();
        }
    }

    @Test
    void samplesAfterACallAndThenOnlyWhileTheListenerAsks() {
        samplesWanted = 3;
        sampler.markBusy();
        sampler.markBusy();
        run(250, first, second);
        assertThat(lagMillis).hasSize(2);
        run(1000, first, second);
        assertThat(lagMillis).hasSize(3);
        assertThat(List.of(observer, first, second))
                .as("no loop has a timer")
                .allMatch(loop -> loop.runScheduledPendingTasks() < 0);

        sampler.markBusy();
        run(1000, first, second);
        assertThat(lagMillis).containsExactly(0L, 0L, 0L, 0L, 0L);
    }

    @Test
    void reportsTheLagOfAStuckLoopInEachSampleAndThenForgetsIt() {
        samplesWanted = 5;
        sampler.markBusy();
        run(350, first);
        assertThat(lagMillis).containsExactly(80L, 180L, 280L);
        run(1000, first, second);
        assertThat(lagMillis).containsExactly(80L, 180L, 280L, 331L, 0L);
    }

    @Test
    void goesOnWithoutCallsWhileALoopIsStuck() {
        sampler.markBusy();
        run(1000, first);
        assertThat(lagMillis).hasSize(10);
    }
}
