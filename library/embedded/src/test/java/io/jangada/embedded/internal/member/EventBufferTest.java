package io.jangada.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.embedded.RaftPosition;
import io.jangada.node.RaftCodec;

import org.junit.jupiter.api.Test;

class EventBufferTest {
    private final EventBuffer<String> buffer = new EventBuffer<>("t", RaftCodec.ofString(), 1024);

    @Test
    void lossWithinOneIndexNamesTheOrdinals() {
        for (int i = 0; i < 10; i++) {
            buffer.add(7, "event");
        }
        assertThatThrownBy(() -> buffer.read(new RaftPosition(1, 7, 0), 0, 7, _ -> 1))
                .hasMessageContaining("is at ordinal 0 of index 7")
                .hasMessageContaining("only after ordinal 2 of index 7");
        assertThatThrownBy(() -> buffer.read(new RaftPosition(1, 7, 9), 7, 7, _ -> 1))
                .hasMessageContaining("is at ordinal 9 of index 7")
                .hasMessageContaining("only after the end of index 7");
    }
}
