package io.jangada.bench.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.bench.report.Figure;
import io.jangada.embedded.Positioned;
import io.jangada.embedded.RaftPosition;
import io.jangada.raft.Bytes;

import org.HdrHistogram.Recorder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

final class ScaleBenchTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aRepeatedOrSkippedEventFailsTheRun(long second) {
        var subscriber = new SequenceSubscriber(7, 1, new Recorder(3));
        for (long number : new long[] {1, second}) {
            Bytes event = Bytes.owned(ByteBuffer.allocate(16).putLong(number).array());
            subscriber.onNext(new Positioned<>(event, new RaftPosition(1, number, 0)));
        }
        assertThatThrownBy(() -> subscriber.hasReached(second + 1))
                .hasMessage("subscriber 7 got event " + second + " instead of 2");
    }

    @Test
    @Tag("slow")
    void noTimerFiresBeforeItsDeadline(@TempDir Path directory) throws Exception {
        try (var bench = new TimerBench(directory)) {
            List<Figure> cost = bench.measure(2500, 0.1);

            assertThat(valueOf("lateness of one timer", cost)).isNotNegative();
            assertThat(valueOf("all fire at once", cost)).isNotNegative();
        }
    }

    @Test
    @Tag("slow")
    void everySubscriberGetsTheEvents(@TempDir Path directory) throws Exception {
        try (var bench = new SubscriberBench(directory)) {
            assertThat(valueOf("event p50 without it", bench.measure(100, 0.1))).isPositive();
        }
    }

    private static double valueOf(String metric, List<Figure> figures) {
        return figures.stream()
                .filter(figure -> figure.metric().name().equals(metric))
                .findFirst()
                .orElseThrow()
                .ourMedian();
    }
}
