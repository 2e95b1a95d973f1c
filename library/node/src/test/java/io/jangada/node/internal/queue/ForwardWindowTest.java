package io.jangada.node.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ForwardWindowTest {
    private static ForwardWindow full() {
        ForwardWindow window = new ForwardWindow(8 << 20);
        window.add(3, 1 << 20, 100);
        assertThat(window.isFull()).isFalse();
        window.add(4, 1 << 20, 200);
        window.advance(2, 99);
        assertThat(window.isFull()).isTrue();
        return window;
    }

    @Test
    void opensWhenABatchIsApplied() {
        ForwardWindow window = full();
        window.advance(3, 99);
        assertThat(window.isFull()).isFalse();
    }

    @Test
    void opensWhenABatchExpires() {
        ForwardWindow window = full();
        window.advance(2, 100);
        assertThat(window.isFull()).isFalse();
    }

    @Test
    void opensForAResend() {
        ForwardWindow window = full();
        window.clear();
        assertThat(window.isFull()).isFalse();
    }
}
