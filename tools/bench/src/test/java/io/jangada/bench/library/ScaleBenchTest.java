package io.jangada.bench.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
            TimerBench.TimerCost cost = bench.measure(2500, 0.1);

            assertThat(cost.latenessMillis()).isNotNegative();
            assertThat(cost.fireSeconds()).isNotNegative();
        }
    }

    @Test
    @Tag("slow")
    void everySubscriberGetsTheEvents(@TempDir Path directory) throws Exception {
        try (var bench = new SubscriberBench(directory)) {
            assertThat(bench.measure(100, 0.1).steady().p50Millis()).isPositive();
        }
    }
}
