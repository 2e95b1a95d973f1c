package io.jangada.embedded.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicLong;

final class SendWindowTest {
    @Test
    void shrinksBesideAFullWindowAndSkipsRequestsThatHaveEnded() {
        AtomicLong clientBytes = new AtomicLong();
        var largest = new SendWindow(clientBytes).enqueue(4 << 20);
        SendWindow window = new SendWindow(clientBytes);
        var first = window.enqueue(64 << 10);
        var ended = window.enqueue(1);
        var last = window.enqueue(2);
        assertThat(largest.granted()).isDone();
        assertThat(first.granted()).isDone();
        assertThat(last.granted()).isNotDone();

        ended.release();
        first.release();
        largest.release();
        assertThat(ended.granted()).isNotDone();
        assertThat(last.granted()).isDone();
        assertThat(clientBytes).hasValue(2);
    }
}
